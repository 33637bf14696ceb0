package io.quorate.raft;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.core.Role;
import io.quorate.raft.core.Starts;
import io.quorate.raft.internal.storage.StoredReplica;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.quorum.NodeIds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests forced recovery after a permanent loss of quorum. */
@Tag("integration")
class RecoverToolTest {
  @TempDir Path directory;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  private int run(String... arguments) {
    return RecoverTool.run(
        arguments,
        new PrintStream(out, true, StandardCharsets.UTF_8),
        new PrintStream(err, true, StandardCharsets.UTF_8));
  }

  @Test
  void the_surviving_node_becomes_leader_and_accepts_new_members() {
    try (Group group = Group.of(directory, 1, 2, 3)) {
      for (int i = 0; i < 20; i++) {
        group.put("word " + i);
      }
      group.settled(20);
      group.stop(3);
      group.stop(2);
      group.stop(1);

      assertThat(
              run(directory.resolve("node-1").toString(), "--group", "0", "--force-members", "1"))
          .isZero();
      assertThat(out.toString(StandardCharsets.UTF_8))
          .contains("membership changed from voters=(1 2 3) to voters=(1)");

      group.start(1);
      group.put("alone");
      assertThat(group.words(1).words()).hasSize(21).endsWith("alone");
      group.start(4, Membership.NONE);
      group.change(new MembershipChange.Join(4));
      group.put("two");
      assertThat(group.settled(22).get(4L)).endsWith("alone", "two");
      assertThat(Group.get(group.leader().status()).membership().members())
          .isEqualTo(NodeIds.of(1, 4));
    }
  }

  /**
   * The node's log had not yet reached its non-voter index ({@link Starts#since}) when the other
   * nodes failed.
   */
  @Test
  void a_node_can_be_recovered_in_the_middle_of_its_readmission() {
    try (Group group = Group.of(directory, 1, 2, 3)) {
      group.put("a");
      group.settled(1);
      group.stop(3);
      group.stop(2);
      group.stop(1);
      Path left = directory.resolve("node-3");
      StoppedNode.change(left, 0, new NoVoteUntil(5_000), System.out, System.err);

      assertThat(run(left.toString(), "--group", "0", "--force-members", "3")).isZero();
      group.start(3);
      group.put("b");
      assertThat(group.words(3).words()).containsExactly("a", "b");
    }
  }

  @Test
  void a_node_that_wrongly_believes_it_lost_data_is_recovered_with_its_entries() {
    try (Group group = Group.of(directory, 1, 2, 3)) {
      group.put("a");
      group.settled(1);
      List.of(3L, 2L, 1L).forEach(group::stop);
      String node = directory.resolve("node-1").toString();
      assertThat(LostDataTool.run(new String[] {node, "--group", "0"}, System.out, System.err))
          .isZero();

      assertThat(run(node, "--group=0", "--force-members=1", "--term=1")).isEqualTo(1);
      assertThat(run(node, "--group=0", "--force-members=1", "--term=500")).isZero();
      group.start(1);
      assertThat(group.leader().role().term()).isEqualTo(501);
      group.put("b");
      assertThat(group.words(1).words()).containsExactly("a", "b");
    }
  }

  private record NoVoteUntil(long index) implements StoppedNode.Change {
    @Override
    public long write(StoredReplica replica) {
      Starts now = replica.restored().starts();
      replica.starts(1, new Starts(now.node(), false, index, now.own(), now.others(), false));
      return 1;
    }

    @Override
    public String done() {
      return "done";
    }
  }

  @Test
  void invalid_arguments_leave_the_directory_unchanged() {
    try (Group group = Group.of(directory, 1)) {
      group.put("a");
      group.stop(1);
      String node = directory.resolve("node-1").toString();
      List<String[]> wrong =
          List.of(
              new String[] {},
              new String[] {node, "--group", "0", "--force-members", "0"},
              new String[] {node, "--group", "x", "--force-members", "1"});
      for (String[] arguments : wrong) {
        assertThat(run(arguments)).isEqualTo(2);
      }
      assertThat(run(node, "--group", "5", "--force-members", "1")).isEqualTo(1);
      assertThat(
              run(directory.resolve("nothing").toString(), "--group", "0", "--force-members", "1"))
          .isEqualTo(1);
      assertThat(err.toString(StandardCharsets.UTF_8))
          .contains("group: 5 (expected: one of [0])", "holds no group", "non-zero node id");
      group.start(1);
      group.put("b");
      assertThat(group.settled(2).get(1L)).containsExactly("a", "b");
    }
  }

  @Test
  void a_recovery_on_two_nodes_elects_no_leader_until_one_of_them_is_emptied() throws IOException {
    try (Group group = Group.steady(directory)) {
      group.put("a");
      group.settled(1);
      List.of(3L, 2L, 1L).forEach(group::stop);
      for (String node : List.of("node-1", "node-2")) {
        assertThat(
                run(directory.resolve(node).toString(), "--group", "0", "--force-members", "1,2"))
            .isZero();
      }
      RaftNode first = group.start(1);
      group.start(2);
      await().until(() -> Group.get(first.health()).foreignPeers().contains(2L));
      first.campaign();
      assertThat(Group.get(first.status()).role()).isEqualTo(Role.PRE_CANDIDATE);

      group.stop(2);
      Files.move(directory.resolve("node-2"), directory.resolve("discarded"));
      group.start(2, Membership.NONE);
      await()
          .until(() -> {
            first.campaign();
            return Group.get(first.status()).role() != Role.PRE_CANDIDATE;
          });
      group.put("b");
      assertThat(group.settled(2).get(2L)).containsExactly("a", "b");
    }
  }

  @Test
  void a_node_that_could_not_lead_is_refused_and_stays_in_its_group() {
    try (Group group = Group.of(directory, 1)) {
      String node = directory.resolve("node-2").toString();
      group.start(2, Membership.NONE);
      group.stop(2);
      assertThat(run(node, "--group=0", "--force-members=2")).isEqualTo(1);
      group.start(2, Membership.NONE);
      group.change(new MembershipChange.Join(2));
      await()
          .until(
              () -> Group.get(group.node(2).status()),
              now -> now.membership().voters().contains(2) && !now.inDoubt());
      group.stop(2);

      assertThat(run(node, "--group=0", "--force-members=1")).isEqualTo(1);

      assertThat(err.toString(StandardCharsets.UTF_8))
          .contains(
              "the log is corrupt or incomplete",
              "do not include this node, 2",
              "quorate raft restore");
      group.start(2, Membership.NONE);
      group.put("a");
      assertThat(group.settled(1).get(2L)).containsExactly("a");
    }
  }
}
