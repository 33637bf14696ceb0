package io.quorate.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests linearizable reads with ReadIndex and with leases (thesis §6.4).
 *
 * <p>A turn is one iteration of the event loop, whose reads are batched. A round is a numbered
 * heartbeat broadcast, which confirms leadership once a quorum has acknowledged it.
 *
 * <p>In the expected effects, {@code read 7 at 1} means that the read with ID 7 may be served once
 * index 1 is applied. {@code to 2: nothing behind 1/2} is an empty append to node 2, whose previous
 * entry has term 1 and index 2.
 */
class ReadTest {
  private static final Duration MS = Duration.ofMillis(1);

  private static OneCore withLeases() {
    return OneCore.with(Membership.of(1, 2, 3), config -> config.leases(CoreConfig.Leases.ON));
  }

  private static OneCore ackHeartbeat(OneCore leader, long from, long round) {
    return leader.receive(from, new Message.HeartbeatAck(leader.term(), round, 0));
  }

  @Test
  void batched_reads_share_one_heartbeat_round_sent_after_they_arrive() {
    OneCore leader = OneCore.of(1, 2, 3).ready();

    leader.read(7).read(8).endTurn();
    assertThat(leader.takeEffects())
        .containsExactly(
            "to 2: Heartbeat[term=1, round=2, priority=0]",
            "to 3: Heartbeat[term=1, round=2, priority=0]");
    leader.read(9).endTurn().clearEffects();
    ackHeartbeat(leader, 2, 2);
    assertThat(leader.takeEffects()).containsExactly("read 7 at 1", "read 8 at 1");
    ackHeartbeat(leader, 3, 3);
    assertThat(leader.takeEffects()).containsExactly("read 9 at 1");
  }

  @Test
  void a_response_to_an_earlier_heartbeat_does_not_confirm_a_read() {
    OneCore leader = OneCore.of(1, 2, 3).ready();
    leader.read(7).endTurn().clearEffects();

    ackHeartbeat(leader, 2, 1);
    ackHeartbeat(leader, 3, 1);
    leader.ack(2, 1).ack(3, 1).endTurn();
    assertThat(leader.takeEffects()).isEmpty();
  }

  @Test
  void duplicate_responses_from_one_follower_do_not_form_a_quorum() {
    OneCore leader = OneCore.of(1, 2, 3, 4, 5).ready();
    leader.read(7).endTurn().clearEffects();

    ackHeartbeat(leader, 2, 2);
    ackHeartbeat(leader, 2, 2);
    assertThat(leader.takeEffects()).isEmpty();
    ackHeartbeat(leader, 3, 2);
    assertThat(leader.takeEffects()).containsExactly("read 7 at 1");
  }

  @Test
  void a_read_sees_what_was_committed_when_its_round_began() {
    OneCore leader = OneCore.of(1, 2, 3).ready();
    leader.propose(1).persistAll().endTurn().ack(2, 2).clearEffects();

    leader.read(7).endTurn();
    leader.propose(1).persistAll().endTurn().ack(2, 3).clearEffects();
    ackHeartbeat(leader, 3, 2);
    assertThat(leader.takeEffects()).containsExactly("read 7 at 2");
  }

  @Test
  void reads_wait_until_an_entry_of_the_current_term_is_committed() {
    OneCore leader = OneCore.of(1, 2, 3).elected().endTurn();

    leader.read(7).endTurn().clearEffects();
    ackHeartbeat(leader, 2, 1);
    ackHeartbeat(leader, 3, 1);
    assertThat(leader.takeEffects()).isEmpty();
    leader.ack(2, 1).clearEffects().endTurn();
    assertThat(leader.takeEffects()).contains("to 2: Heartbeat[term=1, round=2, priority=0]");
    ackHeartbeat(leader, 2, 2);
    assertThat(leader.takeEffects()).containsExactly("read 7 at 1");
  }

  @Test
  void reads_start_over_when_their_leader_steps_down() {
    OneCore node = OneCore.of(1, 2, 3).ready();
    node.read(7).endTurn().read(8).clearEffects();

    node.receive(2, new Message.Heartbeat(2, 1, 0)).persistAll().clearEffects();
    ackHeartbeat(node, 2, 2);
    assertThat(node.takeEffects()).isEmpty();
    node.endTurn();
    assertThat(node.takeEffects()).containsExactly("to 2: ReadIndex[term=2, request=1]");
    node.receive(2, new Message.ReadIndexReply(2, 1, 5));
    assertThat(node.takeEffects()).containsExactly("read 7 at 5", "read 8 at 5");
  }

  @Test
  void a_follower_sends_one_read_index_request_per_batch_of_reads() {
    OneCore node = OneCore.of(1, 2, 3);
    node.receive(2, new Message.Heartbeat(1, 1, 0)).persistAll().clearEffects();

    node.read(7).read(8).endTurn();
    assertThat(node.takeEffects()).containsExactly("to 2: ReadIndex[term=1, request=1]");
    node.receive(2, new Message.ReadIndexReply(1, 1, 3));
    assertThat(node.takeEffects()).containsExactly("read 7 at 3", "read 8 at 3");
    node.receive(2, new Message.ReadIndexReply(1, 1, 4));
    assertThat(node.takeEffects()).isEmpty();
  }

  @Test
  void a_lost_read_index_request_is_resent() {
    OneCore node = OneCore.of(1, 2, 3);
    node.receive(2, new Message.Heartbeat(1, 1, 0)).persistAll();
    node.read(7).endTurn().clearEffects();

    node.advanceClock(OneCore.HEARTBEAT.minus(MS)).endTurn();
    assertThat(node.takeEffects()).isEmpty();
    node.advanceClock(MS).endTurn();
    assertThat(node.takeEffects()).containsExactly("to 2: ReadIndex[term=1, request=1]");
    node.receive(2, new Message.ReadIndexReply(1, 1, 3));
    assertThat(node.takeEffects()).containsExactly("read 7 at 3");
    node.receive(2, new Message.ReadIndexReply(1, 1, 3));
    assertThat(node.takeEffects()).isEmpty();
  }

  /** Each response arrives only after its request has been resent. */
  @Test
  void follower_reads_complete_when_latency_exceeds_the_retry_interval() {
    OneCore node = OneCore.of(1, 2, 3);
    node.receive(2, new Message.Heartbeat(1, 1, 0)).persistAll();
    node.read(7).endTurn().advanceClock(MS.multipliedBy(60)).read(8).endTurn().clearEffects();

    node.advanceClock(MS.multipliedBy(60)).endTurn();
    assertThat(node.takeEffects()).containsExactly("to 2: ReadIndex[term=1, request=1]");
    node.receive(2, new Message.ReadIndexReply(1, 1, 3));
    assertThat(node.takeEffects()).containsExactly("read 7 at 3");
    node.advanceClock(MS.multipliedBy(60)).endTurn().clearEffects();
    node.receive(2, new Message.ReadIndexReply(1, 2, 4));
    assertThat(node.takeEffects()).containsExactly("read 8 at 4");
  }

  @Test
  void a_read_index_from_an_earlier_term_is_ignored() {
    OneCore node = OneCore.of(1, 2, 3);
    node.receive(2, new Message.Heartbeat(1, 1, 0)).persistAll();
    node.read(7).endTurn();

    node.receive(3, new Message.Heartbeat(2, 1, 0)).persistAll().clearEffects();
    node.receive(2, new Message.ReadIndexReply(1, 1, 3));
    assertThat(node.takeEffects()).isEmpty();
  }

  @Test
  void a_follower_read_also_waits_for_a_heartbeat_quorum() {
    OneCore leader = OneCore.of(1, 2, 3).ready();

    leader.receive(2, new Message.ReadIndex(1, 41)).endTurn().clearEffects();
    ackHeartbeat(leader, 3, 2);
    assertThat(leader.takeEffects())
        .containsExactly("to 2: ReadIndexReply[term=1, request=41, index=1]");
  }

  @Test
  void a_follower_read_bypasses_the_commit_notice_delay() {
    OneCore leader =
        OneCore.with(Membership.of(1, 2, 3), config -> config.commitNoticeDelay(MS.multipliedBy(9)))
            .ready();
    leader.advanceClock(MS.multipliedBy(9)).endTurn().propose(1).persistAll().endTurn();
    leader.ack(2, 2).endTurn().clearEffects();

    leader.receive(2, new Message.ReadIndex(1, 41)).endTurn().clearEffects();
    ackHeartbeat(leader, 3, 2).endTurn();
    assertThat(leader.takeEffects())
        .containsExactly(
            "to 2: ReadIndexReply[term=1, request=41, index=2]",
            "to 2: nothing behind 1/2, term 1, commit 2, boot 1",
            "to 3: nothing behind 1/2, term 1, commit 2, boot 1");
  }

  @Test
  void a_single_node_reads_at_the_end_of_the_turn() {
    OneCore node = OneCore.of(1).tick(OneCore.ELECTION).persistAll().persistAll().clearEffects();

    node.read(7).endTurn();
    assertThat(node.takeEffects()).containsExactly("read 7 at 1");
  }

  @Test
  void reads_beyond_the_limit_are_rejected_until_earlier_ones_complete() {
    OneCore leader = OneCore.with(Membership.of(1, 2, 3), config -> config.readsMax(2)).ready();

    leader.read(1).read(2).read(3);
    assertThat(leader.takeEffects()).containsExactly("read 3 refused TOO_MANY_READS");
    leader.endTurn().read(4);
    assertThat(leader.takeEffects()).contains("read 4 refused TOO_MANY_READS");
    ackHeartbeat(leader, 2, 2);
    leader.clearEffects().read(5);
    assertThat(leader.takeEffects()).isEmpty();
  }

  @Test
  void a_lease_read_sends_no_messages() {
    OneCore leader = withLeases().ready();
    leader.tick(OneCore.HEARTBEAT);
    ackHeartbeat(leader, 2, 2).clearEffects();

    leader.read(7).endTurn();
    assertThat(leader.takeEffects()).containsExactly("read 7 at 1");
  }

  @Test
  void without_leases_a_read_needs_a_new_heartbeat_round() {
    OneCore leader = OneCore.of(1, 2, 3).ready();
    leader.tick(OneCore.HEARTBEAT);
    ackHeartbeat(leader, 2, 2).clearEffects();

    leader.read(7).endTurn();
    assertThat(leader.takeEffects()).contains("to 2: Heartbeat[term=1, round=3, priority=0]");
  }

  @Test
  void a_lease_starts_when_the_heartbeat_is_sent_and_allows_for_clock_drift() {
    OneCore leader = withLeases().ready();
    leader.tick(OneCore.HEARTBEAT);
    leader.advanceClock(Duration.ofMillis(300));
    ackHeartbeat(leader, 2, 2).clearEffects();

    // Advance to just before the lease expires. It starts when round 2 was sent, and lasts for the
    // election timeout of 1 s divided by 1.05 to allow for clock drift.
    leader.advanceClock(
        Duration.ofNanos(1_000_000_000L * 100 / 105 - 1).minus(Duration.ofMillis(300)));
    leader.read(7).endTurn();
    assertThat(leader.takeEffects()).containsExactly("read 7 at 1");
    leader.advanceClock(Duration.ofNanos(2)).read(8).endTurn();
    assertThat(leader.takeEffects()).contains("to 2: Heartbeat[term=1, round=3, priority=0]");
  }

  @Test
  void a_lease_expires_while_the_leader_is_paused() {
    OneCore leader = withLeases().ready();
    leader.tick(OneCore.HEARTBEAT);
    ackHeartbeat(leader, 2, 2);

    leader.advanceClock(Duration.ofSeconds(5));
    ackHeartbeat(leader, 3, 2).clearEffects();
    leader.read(7).endTurn();
    assertThat(leader.takeEffects())
        .contains("to 2: Heartbeat[term=1, round=3, priority=0]")
        .doesNotContain("read 7 at 1");
  }

  @Test
  void a_leadership_transfer_revokes_the_lease_for_the_rest_of_the_term() {
    OneCore leader = withLeases().ready();
    leader.tick(OneCore.HEARTBEAT);
    ackHeartbeat(leader, 2, 2);
    leader.transfer(2).clearEffects();

    leader.read(7).endTurn();
    assertThat(leader.takeEffects()).contains("to 2: Heartbeat[term=1, round=3, priority=0]");
    ackHeartbeat(leader, 2, 3);
    assertThat(leader.takeEffects()).containsExactly("read 7 at 1");
    for (int round = 4; round < 20; round++) {
      leader.tick(OneCore.HEARTBEAT);
      ackHeartbeat(leader, 2, round);
      ackHeartbeat(leader, 3, round);
    }
    leader.clearEffects().read(8).endTurn();
    assertThat(leader.takeEffects()).doesNotContain("read 8 at 1");
  }

  @Test
  void lease_reads_also_wait_for_a_commit_in_the_current_term() {
    OneCore leader = withLeases().elected().endTurn();
    ackHeartbeat(leader, 2, 1).clearEffects();

    leader.read(7).endTurn();
    assertThat(leader.takeEffects()).doesNotContain("read 7 at 0");
    leader.ack(2, 1).endTurn();
    assertThat(leader.takeEffects()).contains("read 7 at 1");
  }

  @Test
  void an_isolated_leader_steps_down_under_continuous_reads() {
    CoreCluster group = CoreCluster.of(3).elect(1);
    group.isolate(1);

    for (int i = 0; i < 60; i++) {
      group.node(1).step(new Input.Read(i));
      group.advance(Duration.ofMillis(50));
    }
    assertThat(group.node(1).core().isLeader()).isFalse();
    assertThat(group.node(1).events).isEmpty();
  }

  @Test
  void a_read_needs_a_quorum_of_the_current_configuration() {
    CoreCluster group = CoreCluster.of(3).elect(1);
    group.change(1, new MembershipChange.Remove(3)).settle();
    group.isolate(2);

    group.node(1).step(new Input.Read(7));
    group.settle();
    assertThat(group.node(1).events).isEmpty();
    group.heal();
    group.advance(Duration.ofMillis(200));
    assertThat(group.node(1).events).isEqualTo(List.of("read 7 at 3"));
  }

  @Test
  void a_response_from_before_a_restart_does_not_confirm_a_new_read() {
    OneCore before = OneCore.withLog(c -> c, new HardState(2, 0), 1, false, 1, 2).clearEffects();
    before.receive(2, new Message.Heartbeat(2, 1, 0)).read(7).endTurn();
    assertThat(before.takeEffects()).contains("to 2: ReadIndex[term=2, request=1]");

    OneCore after = OneCore.withLog(c -> c, new HardState(2, 0), 2, false, 1, 2).clearEffects();
    after.receive(2, new Message.Heartbeat(2, 2, 0)).read(8).endTurn().clearEffects();
    after.receive(2, new Message.ReadIndexReply(2, 1, 2));
    assertThat(after.takeEffects()).isEmpty();
  }
}
