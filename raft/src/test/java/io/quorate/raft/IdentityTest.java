package io.quorate.raft;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.harness.WorkDirectory;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.RoleChange;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.storage.OtherNodeException;
import io.quorate.raft.transport.Transport;
import io.quorate.raft.transport.grpc.GrpcTransport;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import io.quorate.raft.transport.grpc.PeerAddress;
import io.quorate.raft.transport.local.LocalNetwork;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests servers whose data directory belongs to another node, was wiped, or was restored from a
 * backup.
 */
@Timeout(300)
final class IdentityTest {
  @TempDir Path root;

  private static Transport grpc(String cluster, long node) {
    return new GrpcTransport(
        GrpcTransportConfig.builder(cluster, node, new PeerAddress("127.0.0.1", 0)).build());
  }

  private static void openAndClose(long node, Path directory, Transport transport) {
    RaftServer.open(ServerConfig.of(node, directory), Group.STORAGE, transport).close();
  }

  @Test
  void a_directory_of_another_node_or_cluster_is_rejected_and_left_unchanged() throws Exception {
    openAndClose(41, root, grpc("green", 41));
    byte[] identity = Files.readAllBytes(root.resolve("log/identity"));

    for (Transport other : List.of(grpc("blue", 41), grpc("green", 42))) {
      long node = other.cluster().equals("blue") ? 41 : 42;
      assertThatThrownBy(() -> openAndClose(node, root, other))
          .isInstanceOf(OtherNodeException.class)
          .hasMessageContaining("node 41 of cluster 'green'")
          .hasMessageContaining("node " + node + " of cluster '" + other.cluster() + "'");
      other.close();
    }
    assertThat(root.resolve("log/identity")).hasBinaryContent(identity);
    openAndClose(41, root, grpc("green", 41));
  }

  @Test
  void a_directory_without_an_identity_gets_one_and_later_the_name_of_its_cluster()
      throws Exception {
    openAndClose(1, root, new LocalNetwork().transport(1));
    Path identity = root.resolve("log/identity");
    assertThat(identity).content().contains("cluster=\n", "node=1\n");
    Files.delete(identity);
    openAndClose(1, root, new LocalNetwork().transport(1));
    String named = Files.readString(identity);

    openAndClose(1, root, grpc("green", 1));
    assertThat(identity).content().isEqualTo(named.replace("cluster=\n", "cluster=green\n"));
    openAndClose(1, root, new LocalNetwork().transport(1));
    assertThat(identity).content().contains("cluster=green\n");
  }

  @Test
  @Tag("integration")
  void a_voter_with_a_wiped_directory_is_readmitted_and_votes() throws Exception {
    try (Group group = Group.of(root, 1, 2, 3)) {
      group.put("a");
      long lost = group.leader().self() % 3 + 1;
      long third = lost % 3 + 1;
      group.stop(lost);
      WorkDirectory.delete(root.resolve("node-" + lost));

      group.start(lost);
      group.put("b");
      assertThat(group.settled(2).get(lost)).containsExactly("a", "b");
      await("a voter again")
          .until(() -> {
            var status = Group.get(group.node(lost).status());
            return !status.inDoubt() && status.membership().equals(Membership.of(1, 2, 3));
          });
      group.stop(third);
      group.put("c");
      assertThat(group.words(lost).words()).startsWith("a", "b");
    }
  }

  @Test
  @Tag("integration")
  void empty_nodes_become_voters_after_a_forced_recovery() throws Exception {
    try (Group group = Group.of(root, 1, 2, 3)) {
      group.put("a");
      group.settled(1);
      for (long node = 1; node <= 3; node++) {
        group.stop(node);
      }
      WorkDirectory.delete(root.resolve("node-2"));
      WorkDirectory.delete(root.resolve("node-3"));
      String directory = root.resolve("node-1").toString();
      assertThat(
              RecoverTool.run(
                  new String[] {directory, "--group", "0", "--force-members", "1,2,3"},
                  System.out,
                  System.err))
          .isZero();

      group.start(2, Membership.NONE);
      group.start(3, Membership.NONE);
      group.start(1);
      group.put("b");
      assertThat(group.settled(2).get(3L)).containsExactly("a", "b");
      await("three voters")
          .until(
              () -> Group.get(group.leader().status()).membership().equals(Membership.of(1, 2, 3)));
    }
  }

  @Test
  @Tag("integration")
  void all_voters_may_start_from_copies_of_one_snapshot() throws Exception {
    try (Group group = Group.of(root, 1, 2, 3)) {
      group.put("a");
      group.settled(1);
      group.node(1).snapshot();
      Path snapshots = root.resolve("node-1/snapshots-0");
      await("a snapshot")
          .until(() -> {
            String[] files = snapshots.toFile().list();
            return files != null && Stream.of(files).anyMatch(name -> name.endsWith(".snapshot"));
          });
      for (long node = 1; node <= 3; node++) {
        group.stop(node);
      }
      for (long node = 1; node <= 3; node++) {
        WorkDirectory.delete(root.resolve("node-" + node).resolve("log"));
        if (node > 1) {
          WorkDirectory.delete(root.resolve("node-" + node));
          Path to = Files.createDirectories(root.resolve("node-" + node + "/snapshots-0"));
          try (Stream<Path> files = Files.list(snapshots)) {
            for (Path file : files.toList()) {
              Files.copy(file, to.resolve(file.getFileName()));
            }
          }
        }
      }
      for (long node = 1; node <= 3; node++) {
        group.start(node, Membership.NONE);
      }
      group.put("b");
      assertThat(group.settled(2).get(2L)).containsExactly("a", "b");
    }
  }

  /** Remembers the term of the last command. */
  private static final class Terms implements StateMachine {
    final AtomicLong latest = new AtomicLong();

    @Override
    public byte[] apply(long index, ByteBuffer command) {
      throw new AssertionError("called without the term");
    }

    @Override
    public byte[] apply(long index, long term, ByteBuffer command) {
      latest.set(term);
      return ByteBuffer.allocate(Long.BYTES).putLong(term).array();
    }

    @Override
    public View snapshot() {
      return out -> {};
    }

    @Override
    public void restore(java.io.InputStream in) {}
  }

  @Tag("repeat")
  @Test
  void listeners_receive_role_changes_and_apply_receives_the_term() throws Exception {
    Terms machine = new Terms();
    List<RoleChange> seen = new CopyOnWriteArrayList<>();
    // Prevents an election until the listeners are registered.
    ReplicaConfig config = Group.steady(ReplicaConfig.of(CoreConfig.defaults(1), 0));
    try (RaftServer server =
        RaftServer.open(ServerConfig.of(1, root), Group.STORAGE, new LocalNetwork().transport(1))) {
      RaftNode node = server.join(config, Membership.of(1), machine);
      node.onRoleChange(change -> {
        throw new IllegalStateException("a listener that fails");
      });
      node.onRoleChange(seen::add);
      node.campaign();
      Group.get(node.read(() -> 0));
      long term = ByteBuffer.wrap(Group.get(node.propose(new byte[0]))).getLong();
      assertThat(seen.getLast()).isEqualTo(new RoleChange(Role.LEADER, term, 1));
      assertThat(seen.getFirst().role()).isEqualTo(Role.FOLLOWER);
      assertThat(machine.latest).hasValue(term);
    }
    assertThat(seen.getLast()).as("after close").returns(Role.FOLLOWER, RoleChange::role);
  }

  @Test
  @Tag("integration")
  void a_new_voter_that_never_starts_does_not_stop_the_group() throws Exception {
    try (Group group = Group.of(root, 1)) {
      group.put("a");
      var change = group.node(1).changeMembership(List.of(new MembershipChange.AddVoter(2)));
      group.put("b");
      assertThat(change).isNotDone();
      group.start(2, Membership.NONE);
      assertThat(Group.get(change)).isEqualTo(Membership.of(1, 2));
    }
  }
}
