package io.quorate.benchmarks.jmh;

import io.quorate.raft.core.Message;
import io.quorate.raft.internal.codec.BatchCodec;
import io.quorate.raft.internal.codec.MessageCodec;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.LogIndex;
import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.quorum.JointQuorum;
import io.quorate.raft.quorum.NodeIds;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * The cost of Raft's algorithm and codecs, without disk or network. Each thread has its own state.
 */
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 3, time = 1)
public class RaftBenchmark {
  private static final int BATCH_SIZE = 64;
  private static final int COMMAND_BYTES = 16;
  private static final int LOG_BATCHES = 10_000;

  /** Three in-memory Raft nodes that have elected a leader. */
  @State(Scope.Thread)
  public static class Trio {
    final CoreTrio cores = new CoreTrio();
    final ByteBuffer one = ByteBuffer.allocate(COMMAND_BYTES);
    final ByteBuffer many = ByteBuffer.allocate(BATCH_SIZE * COMMAND_BYTES);
  }

  /** A quorum whose voters have different match indexes. */
  @State(Scope.Thread)
  public static class Quorum {
    @Param({"3", "5"})
    int voters;

    private JointQuorum quorum = JointQuorum.of(NodeIds.none());
    private long index;

    @Setup
    public void assemble() {
      quorum = JointQuorum.of(NodeIds.of(LongStream.rangeClosed(1, voters).toArray()));
    }

    long committed() {
      index++;
      return quorum.committed(node -> index + node % 3);
    }
  }

  /** A typical message from a leader under load, and its encoded form. */
  @State(Scope.Thread)
  public static class Wire {
    final EntryBatch batch =
        new EntryBatch(
            7,
            1_000,
            new Payload.Commands(BATCH_SIZE, ByteBuffer.allocate(BATCH_SIZE * COMMAND_BYTES)));
    final Message message = new Message.Append(7, 999, 7, List.of(batch), 990, 1);
    final ByteBuffer target = ByteBuffer.allocate(8 << 10);
    final ByteBuffer encoded = encoded(message);

    private static ByteBuffer encoded(Message message) {
      ByteBuffer bytes = ByteBuffer.allocate(8 << 10);
      MessageCodec.encode(message, bytes);
      return bytes.flip();
    }
  }

  /** Commits one command on three in-memory nodes. */
  @Benchmark
  public long commit1(Trio trio) {
    return trio.cores.commit(1, trio.one);
  }

  /** Commits a batch of {@value #BATCH_SIZE} commands on three nodes; the score is per command. */
  @Benchmark
  @OperationsPerInvocation(BATCH_SIZE)
  public long commit64(Trio trio) {
    return trio.cores.commit(BATCH_SIZE, trio.many);
  }

  /** Computes the commit index, as the leader does after each acknowledgement. */
  @Benchmark
  public long quorumIndex(Quorum quorum) {
    return quorum.committed();
  }

  /** Appends batches to a log's index, and then compacts it; the score is per batch. */
  @Benchmark
  @OperationsPerInvocation(LOG_BATCHES)
  public long logAppend(Wire wire) {
    LogIndex log = new LogIndex(0, 0, SnapshotMark.beginning(Membership.of(1, 2, 3)));
    for (int i = 0; i < LOG_BATCHES; i++) {
      log.append(new EntryBatch(7, log.lastIndex() + 1, wire.batch.payload()));
    }
    return log.compactTo(log.lastIndex());
  }

  /** Encodes a message with a batch of {@value #BATCH_SIZE} commands. */
  @Benchmark
  public ByteBuffer encodeAppend(Wire wire) {
    MessageCodec.encode(wire.message, wire.target.clear());
    return wire.target;
  }

  /** Decodes the message of {@link #encodeAppend}. */
  @Benchmark
  public Message decodeAppend(Wire wire) {
    return MessageCodec.decode(wire.encoded.duplicate());
  }

  /** Encodes a batch in the log's format. */
  @Benchmark
  public ByteBuffer encodeBatch(Wire wire) {
    BatchCodec.encode(wire.batch, wire.target.clear());
    return wire.target;
  }
}
