package io.quorate.benchmarks;

import io.quorate.benchmarks.kit.Load;
import io.quorate.benchmarks.run.Benchmark;
import io.quorate.benchmarks.run.Benchmark.Comparison;
import io.quorate.benchmarks.run.Schedule;
import io.quorate.benchmarks.run.SubjectSpec;
import io.quorate.benchmarks.subjects.QuorateRaft;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The {@code raft} benchmark. Each library replicates a counter as its state machine. JRaft and
 * Ratis run in several configurations, because the fastest one depends on the load.
 */
final class RaftGroups {
  private static final SubjectSpec OURS =
      SubjectSpec.ours("Quorate raft", QuorateRaft.class, Map.of());
  private static final SubjectSpec FOLLOWER =
      SubjectSpec.ours(
          "on a follower: Quorate raft", QuorateRaft.class, Map.of(QuorateRaft.FORWARDS, "true"));
  private static final List<SubjectSpec> PEERS =
      List.of(
          jraft("", 32),
          jraft(", applyBatch 8", 8),
          jraft(", applyBatch 128", 128),
          ratis(0),
          ratis(1));

  private static final List<String> CAVEATS =
      List.of(
          "All three nodes and the proposing thread share one process, heap, garbage"
              + " collector and disk, so CPU time and allocation are their totals. Single-node"
              + " failures and slow networks are not measured.",
          "Quorate writes its log in its own format, with fsync and checksums, and sends"
              + " serialized messages over gRPC. It takes a snapshot of the counter every 64"
              + " MiB of entries, which is its default.",
          "'on a follower' proposes on a node that forwards to the leader. The other subjects"
              + " propose on the leader.",
          "JRaft writes its log synchronously through RocksDB. By default it does not"
              + " verify checksums of log entries; RocksDB has its own checksums for its"
              + " blocks and its log.",
          "Ratis is tuned: force.sync.num is 4096, and log metadata and"
              + " append-entries.compose are disabled. In subject names, 'wait' is the log"
              + " appender's wait-time.min.",
          "Ratis gets a submitter thread for each concurrent request. Its retry cache stays on, and"
              + " replies are acknowledged as its client does; the others have no such cache.",
          "JRaft and Ratis take no snapshot while they are measured, and keep their whole log.");

  static final Benchmark BENCHMARK =
      new Benchmark(
          "raft",
          "proposals to the leader of three Raft nodes, each committed and counted",
          "commits",
          Stream.concat(Stream.of(OURS, FOLLOWER), PEERS.stream()).toList(),
          Stream.concat(
                  PEERS.stream().map(peer -> new Comparison(OURS.name(), peer.name())),
                  Stream.of(new Comparison(FOLLOWER.name(), OURS.name())))
              .toList(),
          Schedule.of(Load.window(1, 16), Load.window(64, 16), Load.window(64, 1024)),
          CAVEATS);

  private RaftGroups() {}

  private static SubjectSpec jraft(String variant, int applyBatch) {
    return SubjectSpec.peer(
        "JRaft 1.4.1" + variant,
        "jraft",
        "io.quorate.benchmarks.peers.jraft.JRaftGroup",
        Map.of("applyBatch", Integer.toString(applyBatch)));
  }

  private static SubjectSpec ratis(int waitMillis) {
    return SubjectSpec.peer(
        "Ratis 3.3.0, wait " + waitMillis + " ms",
        "ratis",
        "io.quorate.benchmarks.peers.ratis.RatisGroup",
        Map.of("waitMillis", Integer.toString(waitMillis)));
  }
}
