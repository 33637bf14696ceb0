package io.quorate.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.Ports;
import io.quorate.harness.ProcessGroup;
import io.quorate.raft.MemoryNode.Report;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the computed memory bound, and that an overloaded process stays within it. */
class MemoryCeilingTest {
  private static final long MIB = 1 << 20;

  @TempDir private Path directory;

  private Command node(long node, List<Integer> ports) {
    return Command.java(
            MemoryNode.class, Command.SHORT_LIVED, "-Xmx" + MemoryNode.HEAP_MIB_MAX + "m")
        .with(node, directory.resolve("node-" + node), ports)
        .logTo(directory.resolve("node-" + node + ".log"));
  }

  @Tag("long")
  @Test
  @Timeout(300)
  void an_overloaded_leader_stays_under_its_ceiling_while_a_follower_is_paused() throws Exception {
    List<Integer> ports = Ports.reserve(3);
    try (ProcessGroup nodes = ProcessGroup.guarded()) {
      ChildProcess leader = nodes.start(node(1, ports));
      nodes.start(node(2, ports));
      ChildProcess follower = nodes.start(node(3, ports));
      assertThat(leader.readLine()).hasValue("leads");
      follower.signal("STOP");
      leader.send("load");
      Report report = Report.parse(leader.readLine().orElseThrow());
      System.out.println(report);
      assertThat(report.refused())
          .as("rejections, which show that the leader was overloaded")
          .isPositive();
      assertThat(report.bytesMax() - report.bytesAtRest()).isLessThan(report.ceilingBytes());
      follower.signal("CONT");
      follower.send("await " + report.applied());
      assertThat(follower.readLine()).hasValue("there");
    }
  }

  @Test
  void the_ceiling_is_the_sum_of_the_queue_and_buffer_limits() {
    ReplicaConfig replica = ReplicaConfig.of(CoreConfig.defaults(1), 0);
    ServerConfig server = ServerConfig.of(1, directory);
    RaftStoreConfig store = RaftStoreConfig.defaults();
    GrpcTransportConfig transport =
        GrpcTransportConfig.builder("a", 1, new PeerAddress("localhost", 1)).build();

    assertThat(MemoryCeiling.ofLog(store)).isEqualTo(4 * (16 * MIB + 4096));
    assertThat(transport.memoryBytesMax(2)).isEqualTo(2 * (16 + 1 + 8 + 8 + 2) * MIB);
    assertThat(MemoryCeiling.ofGroup(server, replica, store, 3, MIB))
        .isEqualTo((64 + 16 + 64 + 64 + 16 + 2 + 2 * 8) * MIB + (64 + 256) * 56);
    assertThatThrownBy(() -> MemoryCeiling.ofGroup(server, replica, store, 0, 1))
        .hasMessage("nodes: 0 (expected: >= 1)");
    assertThatThrownBy(() -> MemoryCeiling.ofGroup(server, replica, store, 3, 0))
        .hasMessage("batchBytes: 0 (expected: >= 1)");
  }
}
