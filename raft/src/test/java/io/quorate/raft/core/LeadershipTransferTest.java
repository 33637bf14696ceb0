package io.quorate.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.membership.Membership;
import io.quorate.raft.quorum.NodeIds;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests requested and automatic leadership transfers (thesis §3.10). */
class LeadershipTransferTest {

  /** Advances the clock while nodes 2 and 3 acknowledge every heartbeat. */
  private static OneCore runHeartbeats(OneCore leader, Duration time) {
    for (long left = time.toMillis(); left > 0; left -= 100) {
      leader.tick(OneCore.HEARTBEAT);
      if (leader.core.isLeader()) {
        leader.receive(2, new Message.HeartbeatAck(leader.term(), 1, 0));
        leader.receive(3, new Message.HeartbeatAck(leader.term(), 1, 0));
      }
    }
    return leader;
  }

  @Test
  void an_up_to_date_target_is_sent_timeout_now_immediately() {
    OneCore leader = OneCore.of(1, 2, 3).ready();

    leader.transfer(3);
    assertThat(leader.takeEffects()).containsExactly("to 3: TimeoutNow[term=1]");
    leader.transfer(3);
    assertThat(leader.takeEffects()).isEmpty();
    leader.propose(1);
    leader.change();
    assertThat(leader.takeEffects())
        .containsExactly("refused TRANSFERRING", "refused TRANSFERRING");
  }

  @Test
  void a_voter_that_is_behind_is_brought_up_to_date_first() {
    OneCore leader = OneCore.of(1, 2, 3).ready();
    leader.propose(1).endTurn().persistAll().clearEffects();

    leader.transfer(3).ack(2, 2);
    assertThat(leader.takeEffects()).containsExactly("apply 2");
    leader.ack(3, 2);
    assertThat(leader.takeEffects()).containsExactly("to 3: TimeoutNow[term=1]");
  }

  @Test
  void the_voter_with_the_longest_log_is_chosen_if_none_is_named() {
    OneCore leader = OneCore.of(1, 2, 3).ready();
    leader.propose(1).endTurn().persistAll().ack(3, 2).clearEffects();

    leader.transfer(0);
    assertThat(leader.takeEffects()).containsExactly("to 3: TimeoutNow[term=1]");
  }

  @Test
  void only_another_voter_may_take_over() {
    OneCore leader = OneCore.of(Membership.of(NodeIds.of(1, 2, 3), NodeIds.of(4))).ready();

    leader.transfer(4).transfer(1).transfer(9);
    assertThat(leader.takeEffects())
        .containsExactly(
            "refused BAD_TRANSFEREE", "refused BAD_TRANSFEREE", "refused BAD_TRANSFEREE");
    OneCore follower = OneCore.of(1, 2, 3).clearEffects().transfer(2);
    assertThat(follower.takeEffects()).containsExactly("refused NOT_LEADER", "FOLLOWER of term 0");
  }

  @Test
  void proposals_are_accepted_again_after_a_transfer_times_out() {
    OneCore leader = OneCore.of(1, 2, 3).ready();
    leader.propose(1).endTurn().persistAll().ack(2, 2).transfer(3);

    runHeartbeats(leader, Duration.ofMillis(900)).clearEffects();
    leader.tick(OneCore.HEARTBEAT);
    assertThat(leader.takeEffects()).contains("refused TRANSFER_TIMED_OUT");
    leader.propose(1);
    assertThat(leader.takeEffects()).containsExactly("#4 append 1/3");
    leader.ack(3, 2);
    assertThat(leader.takeEffects()).doesNotContain("to 3: TimeoutNow[term=1]");
  }

  @Test
  void timeout_now_from_the_leader_starts_an_election_without_a_pre_vote() {
    OneCore node = OneCore.of(1, 2, 3);
    node.receive(2, new Message.Heartbeat(1, 1, 0)).persistAll().clearEffects();

    node.receive(3, new Message.TimeoutNow(1));
    assertThat(node.takeEffects()).isEmpty();
    node.receive(2, new Message.TimeoutNow(1)).persistAll();
    assertThat(node.takeEffects())
        .containsExactly(
            "#2 term 2 vote 1",
            "CANDIDATE of term 2",
            "to 2: RequestVote[term=2, lastIndex=0, lastTerm=0, transfer=true]",
            "to 3: RequestVote[term=2, lastIndex=0, lastTerm=0, transfer=true]");
  }

  @Test
  void the_target_of_a_transfer_becomes_leader() {
    CoreCluster group = CoreCluster.of(3).elect(1).propose(1, 3);

    group.node(1).step(new Input.Transfer(3));
    group.settle();
    assertThat(group.leader()).isNotNull().extracting(CoreNode::id).isEqualTo(3L);
    assertThat(group.node(3).term()).isEqualTo(2);
    group.propose(3, 1).settle();
    assertThat(group.node(1).status().commitIndex()).isEqualTo(6);
  }

  @Test
  void a_disk_that_hangs_makes_a_leader_hand_over_and_then_step_down() {
    OneCore leader = OneCore.of(1, 2, 3).ready();
    leader.propose(1).endTurn().ack(3, 2).clearEffects();

    runHeartbeats(leader, Duration.ofSeconds(2));
    assertThat(leader.takeEffects()).doesNotContain("to 3: TimeoutNow[term=1]");
    runHeartbeats(leader, Duration.ofMillis(100));
    assertThat(leader.takeEffects()).contains("to 3: TimeoutNow[term=1]");
    runHeartbeats(leader, Duration.ofMillis(1_900));
    assertThat(leader.core.isLeader()).isTrue();
    runHeartbeats(leader, Duration.ofMillis(100));
    assertThat(leader.core.isLeader()).isFalse();
    leader.clearEffects().step(new Input.Campaign()).tick(Duration.ofSeconds(3));
    assertThat(leader.takeEffects()).isEmpty();
  }

  @Test
  void another_node_becomes_leader_when_the_leaders_disk_stalls() {
    CoreCluster group = CoreCluster.of(3).elect(1);
    CoreNode slow = group.node(1);
    group.propose(1, 1);
    slow.step(new Input.EndOfTurn());

    for (int i = 0; i < 50 && slow.core().isLeader(); i++) {
      group.now += OneCore.HEARTBEAT.toNanos();
      for (CoreNode node : group.nodes.values()) {
        node.step(new Input.Tick());
        node.step(new Input.EndOfTurn());
        if (node != slow) {
          node.persistAll();
        }
      }
      group.deliver(envelope -> true);
      for (CoreNode node : group.nodes.values()) {
        if (node != slow) {
          node.persistAll();
        }
        node.step(new Input.EndOfTurn());
      }
      group.deliver(envelope -> true);
    }
    assertThat(slow.core().isLeader()).isFalse();
    group.deliver(envelope -> true);
    group.node(2).persistAll();
    group.node(3).persistAll();
    group.deliver(envelope -> true);
    assertThat(group.leader()).isNotNull().extracting(CoreNode::id).isNotEqualTo(1L);
  }

  @Test
  void a_voter_of_higher_priority_takes_over_once_it_has_caught_up() {
    OneCore leader = OneCore.of(1, 2, 3).ready();
    leader.propose(1).endTurn().persistAll().ack(3, 2).clearEffects();

    for (int i = 0; i < 9; i++) {
      leader.tick(OneCore.HEARTBEAT);
      leader.receive(2, new Message.HeartbeatAck(1, 2 + i, 0));
      leader.receive(3, new Message.HeartbeatAck(1, 2 + i, 5));
    }
    assertThat(leader.takeEffects()).doesNotContain("to 3: TimeoutNow[term=1]");
    leader.tick(OneCore.HEARTBEAT);
    assertThat(leader.takeEffects()).contains("to 3: TimeoutNow[term=1]");
  }
}
