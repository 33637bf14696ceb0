package io.quorate.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.LogIndex;
import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Tests the recovery of a node that is in doubt, meaning that it may have lost acknowledged
 * entries.
 */
class InDoubtRecoveryTest {

  private static OneCore inDoubt() {
    return OneCore.withLog(config -> config, new HardState(2, 0), 3, true, 1, 2).clearEffects();
  }

  private static Message.Append append(long term, long commit, long boot, EntryBatch... batches) {
    return new Message.Append(term, 2, 2, List.of(batches), commit, boot);
  }

  @Test
  void a_node_in_doubt_neither_votes_nor_campaigns() {
    OneCore node = inDoubt();

    node.receive(2, new Message.PreVote(3, 9, 9));
    node.receive(2, new Message.RequestVote(3, 9, 9, true)).persistAll();
    assertThat(node.takeEffects())
        .containsExactly(
            "to 2: PreVoteReply[term=2, granted=false]",
            "FOLLOWER of term 2",
            "#1 term 3 vote 0",
            "FOLLOWER of term 3",
            "to 2: VoteReply[term=3, granted=false]");
    node.tick(Duration.ofSeconds(5)).step(new Input.Campaign());
    node.receive(2, new Message.Heartbeat(3, 1, 0)).clearEffects();
    node.receive(2, new Message.TimeoutNow(3));
    assertThat(node.takeEffects()).isEmpty();
  }

  @Test
  void a_node_recovers_once_it_has_persisted_a_commit_of_the_leaders_term() {
    OneCore node = inDoubt();

    node.receive(2, append(3, 3, 3, OneCore.batch(3, 3, 1)));
    assertThat(node.takeEffects())
        .containsExactly("#1 term 3 vote 0", "#2 append 3/3", "apply 2", "FOLLOWER of 2 in term 3");
    node.persist(1);
    assertThat(node.takeEffects()).isEmpty();
    node.persist(2);
    assertThat(node.takeEffects())
        .containsExactly(
            "to 2: AppendAck[term=3, matchIndex=3, commitIndex=0, boot=3]",
            "doubt over",
            "apply 3");
    assertThat(node.status().inDoubt()).isFalse();
    node.persistAll();
    assertThat(node.takeEffects())
        .as("the leader may rely on its vote, since it is not in doubt after a restart")
        .containsExactly("to 2: AppendAck[term=3, matchIndex=3, commitIndex=3, boot=3]");
    node.tick(Duration.ofSeconds(2));
    assertThat(node.takeEffects()).contains("PRE_CANDIDATE of term 3");
  }

  @Test
  void an_append_with_a_stale_boot_number_does_not_complete_recovery() {
    OneCore node = inDoubt();

    node.receive(2, append(3, 3, 0, OneCore.batch(3, 3, 1))).persistAll();
    node.receive(2, append(3, 3, 2)).persistAll();
    assertThat(node.takeEffects()).doesNotContain("doubt over");
    node.receive(2, new Message.Append(3, 3, 3, List.of(), 3, 3));
    assertThat(node.takeEffects()).contains("doubt over");
  }

  @Test
  void a_commit_index_from_an_earlier_term_does_not_complete_recovery() {
    OneCore node = inDoubt();

    node.receive(2, append(3, 2, 3)).persistAll();
    assertThat(node.takeEffects()).doesNotContain("doubt over");
    assertThat(node.status().inDoubt()).isTrue();
  }

  @Test
  void a_commit_index_beyond_the_received_entries_does_not_complete_recovery() {
    OneCore node = inDoubt();

    node.receive(2, append(3, 4, 3, OneCore.batch(3, 3, 1))).persistAll();
    assertThat(node.takeEffects()).doesNotContain("doubt over");
    node.receive(2, new Message.Append(3, 3, 3, List.of(OneCore.batch(3, 4, 1)), 4, 3))
        .persistAll();
    assertThat(node.takeEffects()).contains("doubt over");
  }

  @Test
  void a_snapshot_alone_does_not_complete_recovery() {
    OneCore node = inDoubt();

    node.receive(
            2, new Message.InstallSnapshot(3, new SnapshotMark(9, 2, Membership.of(1, 2, 3)), 3))
        .persistAll();
    assertThat(node.takeEffects()).doesNotContain("doubt over");
    node.receive(2, new Message.Append(3, 9, 2, List.of(OneCore.batch(3, 10, 1)), 10, 3))
        .persistAll();
    assertThat(node.takeEffects()).contains("doubt over");
  }

  @Test
  void a_leader_ignores_acknowledgements_from_before_a_restart() {
    OneCore leader = OneCore.of(1, 2, 3).ready();
    leader.propose(1).endTurn().persistAll().clearEffects();

    leader.receive(2, new Message.AppendReject(1, 2, 0, 0, 2));
    assertThat(leader.follower(2).match()).isZero();
    leader.receive(2, new Message.AppendAck(1, 2, 1, 1));
    assertThat(leader.follower(2).match()).isZero();
    assertThat(leader.status().commitIndex()).isEqualTo(1);
    leader.receive(2, new Message.AppendAck(1, 2, 1, 2));
    assertThat(leader.status().commitIndex()).isEqualTo(2);
  }

  @Test
  void a_node_recovers_despite_a_delayed_acknowledgement_of_an_entry_it_lost() {
    CoreCluster group = CoreCluster.of(3).elect(1);
    group.cut(envelope ->
        envelope.to() == 3
            || envelope.from() == 3
            || envelope.message() instanceof Message.AppendAck);
    group.propose(1, 1).settle();
    CoreCluster.Envelope late = new CoreCluster.Envelope(2, 1, new Message.AppendAck(1, 2, 1, 1));

    // Node 2 loses the entry while its acknowledgement is delayed, and restarts in doubt.
    group.node(2).crashLosing(1);
    group.node(2).start(true);
    group.cut(envelope -> envelope.to() == 3 || envelope.from() == 3);
    group.node(1).step(new Input.Unreachable(2));
    group.node(1).step(new Input.EndOfTurn());
    group.deliver(envelope -> envelope.to() == 2);
    group.deliver(
        envelope -> envelope.to() == 1 && !(envelope.message() instanceof Message.AppendAck));
    group.deliver(late);
    assertThat(group.node(2).status().inDoubt()).isTrue();
    group.heal();
    group.advance(Duration.ofSeconds(1));
    assertThat(group.node(2).log()).isEqualTo(group.node(1).log());
    assertThat(group.node(2).events).containsExactly("doubt over");
  }

  @Test
  void a_node_in_doubt_reports_its_restart_on_every_heartbeat() {
    OneCore node = inDoubt();

    node.receive(2, new Message.Heartbeat(2, 1, 0));
    assertThat(node.takeEffects())
        .containsExactly(
            "to 2: HeartbeatAck[term=2, round=1, priority=0]",
            "to 2: AppendReject[term=2, previousIndex=0, hintIndex=2, hintTerm=2, boot=3]",
            "FOLLOWER of 2 in term 2");
  }

  @Test
  void a_leader_probes_the_log_of_a_restarted_follower() {
    OneCore leader = OneCore.of(1, 2, 3).ready();
    leader.propose(1).endTurn().persistAll().ack(2, 2).clearEffects();

    leader.receive(2, new Message.AppendReject(1, 0, 1, 1, 2)).endTurn();
    assertThat(leader.takeEffects()).contains("to 2: nothing behind 1/2, term 1, commit 2, boot 2");
    leader.receive(2, new Message.AppendReject(1, 2, 1, 1, 2)).endTurn();
    assertThat(leader.takeEffects())
        .containsExactly("to 2: entries 2..2 behind 1/1, term 1, commit 2, boot 2");
  }

  @Test
  void a_leader_confirms_the_boot_number_of_an_up_to_date_follower() {
    OneCore leader = OneCore.of(1, 2, 3).ready();
    leader.receive(2, new Message.AppendAck(1, 1, 1, 2)).endTurn().clearEffects();

    leader.receive(2, new Message.AppendReject(1, 0, 1, 1, 2)).endTurn();
    assertThat(leader.takeEffects())
        .containsExactly("to 2: nothing behind 1/1, term 1, commit 1, boot 2");
  }

  @Test
  void no_leader_is_elected_while_a_majority_is_in_doubt() {
    CoreCluster group = CoreCluster.of(3).elect(1).propose(1, 3).settle();
    group
        .nodes
        .values()
        .forEach(node -> {
          node.crash();
          node.start(node.id() != 1);
        });

    group.advance(Duration.ofSeconds(10));
    assertThat(group.leader()).isNull();
  }

  @Test
  void the_leader_repairs_the_log_of_a_node_in_doubt() {
    CoreCluster group = CoreCluster.of(3).elect(1).propose(1, 3).settle();
    group.node(3).crashLosing(2);
    group.node(3).start(true);

    group.advance(Duration.ofSeconds(3));
    assertThat(group.node(3).status().inDoubt()).isFalse();
    assertThat(group.node(3).log()).isEqualTo(group.node(1).log());
  }

  /** Without its snapshot, a node assumes the members of that snapshot from the first entry on. */
  @Test
  void a_node_that_lost_its_snapshot_does_not_trust_its_initial_membership() {
    SnapshotMark assumed = SnapshotMark.beginning(Membership.of(1, 2));
    LogIndex log = new LogIndex(0, 0, assumed);
    log.append(new EntryBatch(1, 1, new Payload.NewTerm()));
    log.append(new EntryBatch(1, 2, new Payload.Configuration(Membership.of(1, 2, 3))));
    RaftCore core =
        new RaftCore(
            CoreConfig.defaults(1),
            new Restored(new HardState(1, 0), log, assumed, 2, true),
            new SplittableRandom(1),
            0);

    assertThat(core.knowsMembershipAt(1)).isFalse();
    assertThat(core.knowsMembershipAt(2)).isTrue();
  }
}
