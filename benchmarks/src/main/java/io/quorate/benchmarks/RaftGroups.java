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
 * The benchmark {@code raft}. Peers run in several variants, because the best depends on the load.
 */
final class RaftGroups {
  private static final SubjectSpec OURS =
      SubjectSpec.ours("Quorate raft", QuorateRaft.class, Map.of());
  private static final List<SubjectSpec> PEERS =
      List.of(
          jraft("", 32),
          jraft(", applyBatch 8", 8),
          jraft(", applyBatch 128", 128),
          ratis(0),
          ratis(1));
  private static final SubjectSpec MICRORAFT =
      SubjectSpec.peer(
          "MicroRaft 0.7, no disk, no network",
          "microraft",
          "io.quorate.benchmarks.peers.microraft.MicroRaftGroup",
          Map.of("store", "NONE"));

  private static final List<String> NOT_EQUAL =
      List.of(
          "All three nodes of a group and the thread that proposes share one process, its heap and"
              + " its garbage collector: CPU and allocation are those of all together, and three"
              + " disks are one. A node that fails alone, and a network that is slow, are not"
              + " measured.",
          "Ours writes its log in its own format, fsynced, with checksums, and sends bytes over"
              + " gRPC; it takes a snapshot of the counter every 64 MiB of entries, as it does by"
              + " default.",
          "Ours uses Linux's epoll directly (nativeSockets), which is not its default; JRaft and"
              + " Ratis do so by default.",
          "JRaft writes its log through RocksDB, each write synchronous. It checks no checksum of"
              + " log entries by default; RocksDB keeps its own for its blocks and its log.",
          "Ratis does not run with its defaults: force.sync.num is 4096, log metadata and"
              + " append-entries.compose are off, and wait is its appender's wait-time.min.",
          "Ratis gets a submitter thread for each concurrent request. Its retry cache stays on, and"
              + " replies are acknowledged as its client does; the others have no such cache.",
          "MicroRaft has no network here: a message is an object that the receiver is handed. All"
              + " others write and read bytes and send them over loopback TCP.",
          "MicroRaft keeps its log in memory and loses it in a crash: it shows what a protocol"
              + " costs without storage and transport.",
          "MicroRaft takes a snapshot of the counter every 50,000 commits, as it does by default;"
              + " JRaft and Ratis take none while they are measured, and keep their whole log.");

  static final Benchmark BENCHMARK =
      new Benchmark(
          "raft",
          "proposals to the leader of three Raft nodes, each committed and counted",
          "commits",
          Stream.of(List.of(OURS), PEERS, List.of(MICRORAFT.optional()))
              .flatMap(List::stream)
              .toList(),
          PEERS.stream().map(peer -> new Comparison(OURS.name(), peer.name())).toList(),
          Schedule.of(Load.window(1, 16), Load.window(64, 16), Load.window(64, 1024)),
          NOT_EQUAL);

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
