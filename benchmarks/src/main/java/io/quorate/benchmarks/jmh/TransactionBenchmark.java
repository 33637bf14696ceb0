package io.quorate.benchmarks.jmh;

import static java.util.Objects.requireNonNull;

import io.quorate.benchmarks.subjects.IdlePair;
import io.quorate.core.tx.log.EpochHeldException;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.harness.WorkDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAException;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Threads;

/**
 * Two-phase commits of two resources that do nothing: the protocol alone, and the whole on a log in
 * files.
 */
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
public class TransactionBenchmark {

  /** The protocol, without a log. */
  @State(Scope.Thread)
  public static class Protocol {
    private final PureCommitment commitment = new PureCommitment();
  }

  /** An open coordinator. */
  @State(Scope.Benchmark)
  public static class Coordinator {
    private @Nullable TransactionLog log;
    private @Nullable IdlePair transactions;

    @Setup
    public void open() throws IOException, EpochHeldException {
      log = FileTransactionLog.open(WorkDirectory.emptied(directory()));
      transactions = IdlePair.open(log);
    }

    void commit() throws XAException {
      requireNonNull(transactions).commit();
    }

    @TearDown
    public void close() throws IOException {
      requireNonNull(transactions).close();
      requireNonNull(log).close();
      WorkDirectory.delete(directory());
    }

    private static Path directory() {
      return JmhRuns.work().resolve("transactions");
    }
  }

  @Benchmark
  public int steps(Protocol protocol) {
    return protocol.commitment.commit();
  }

  @Benchmark
  @Threads(1)
  public void commit1(Coordinator coordinator) throws XAException {
    coordinator.commit();
  }

  @Benchmark
  @Threads(16)
  public void commit16(Coordinator coordinator) throws XAException {
    coordinator.commit();
  }

  @Benchmark
  @Threads(64)
  public void commit64(Coordinator coordinator) throws XAException {
    coordinator.commit();
  }
}
