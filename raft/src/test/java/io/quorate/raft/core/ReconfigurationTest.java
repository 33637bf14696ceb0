package io.quorate.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.quorum.NodeIds;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests membership changes: joint consensus, learners and removal of the leader. */
class ReconfigurationTest {
  private static final MembershipChange ADD_4 = new MembershipChange.AddVoter(4);
  private static final MembershipChange LEARN_4 = new MembershipChange.AddLearner(4);
  private static final MembershipChange JOIN_4 = new MembershipChange.Join(4);

  private static MembershipChange remove(long node) {
    return new MembershipChange.Remove(node);
  }

  /** Returns the leader of three voters, with node 4 as an up-to-date learner. */
  private static OneCore withLearner() {
    OneCore leader = OneCore.of(1, 2, 3).ready();
    return leader
        .change(LEARN_4)
        .endTurn()
        .persistAll()
        .ack(2, 2)
        .ack(4, 2)
        .endTurn()
        .clearEffects();
  }

  @Test
  void a_joint_configuration_needs_both_majorities_as_soon_as_it_is_appended() {
    OneCore leader = withLearner();

    leader.change(ADD_4);
    assertThat(leader.takeEffects())
        .containsExactly("#4 append 1/3 voters=(1 2 3 4)&&(1 2 3) autoleave");
    assertThat(leader.status().membership().isJoint()).isTrue();
    leader.endTurn();
    assertThat(leader.takeEffects())
        .contains("to 4: entries 3..3 behind 1/2, term 1, commit 2, boot 1");
    leader.persistAll().ack(4, 3).clearEffects();
    assertThat(leader.status().commitIndex()).isEqualTo(2);
    leader.ack(2, 3);
    assertThat(leader.status().commitIndex()).isEqualTo(3);
  }

  @Test
  void an_unresponsive_new_voter_does_not_count_toward_the_quorum() {
    OneCore leader = OneCore.of(1).ready();

    leader.change(ADD_4);
    assertThat(leader.takeEffects())
        .containsExactly("#3 append 1/2 voters=(1) learners=(4) promoting=(4)");
    leader.persistAll().propose(1).persistAll();
    assertThat(leader.status().commitIndex()).isEqualTo(3);
  }

  @Test
  void voters_are_removed_only_after_their_replacements_are_promoted() {
    OneCore leader = OneCore.of(1, 2, 3).ready();

    leader.change(ADD_4, remove(3));
    assertThat(leader.takeEffects())
        .containsExactly("#3 append 1/2 voters=(1 2 3) learners=(4) promoting=(4)");
    leader.endTurn().persistAll().ack(2, 2).ack(4, 2).endTurn();
    assertThat(leader.takeEffects()).contains("#4 append 1/3 voters=(1 2 3 4)&&(1 2 3) autoleave");
    leader.persistAll().ack(2, 3).ack(4, 3);
    assertThat(leader.takeEffects()).contains("#5 append 1/4 voters=(1 2 3 4)");
    leader.persistAll().ack(2, 4).ack(4, 4);
    assertThat(leader.takeEffects()).contains("#6 append 1/5 voters=(1 2 4)&&(1 2 3 4) autoleave");
  }

  @Test
  void a_pending_replacement_can_be_requested_again() {
    OneCore leader = OneCore.of(1, 2, 3).ready();
    leader.change(ADD_4, remove(3)).endTurn().persistAll().ack(2, 2).endTurn().clearEffects();

    leader.change(ADD_4, remove(3));
    assertThat(leader.takeEffects())
        .containsExactly("#4 append 1/3 voters=(1 2 3) learners=(4) promoting=(4)");
    leader.endTurn().persistAll().ack(2, 3).ack(4, 3).endTurn().persistAll();
    leader.ack(2, 4).ack(4, 4).persistAll().ack(2, 5).ack(4, 5);
    assertThat(leader.takeEffects()).contains("#7 append 1/6 voters=(1 2 4)&&(1 2 3 4) autoleave");
  }

  @Test
  void joint_consensus_ends_automatically_once_it_is_committed() {
    OneCore leader = withLearner();
    leader.change(ADD_4).endTurn().persistAll().ack(4, 3).clearEffects();

    leader.ack(2, 3);
    assertThat(leader.takeEffects()).containsExactly("#5 append 1/4 voters=(1 2 3 4)", "apply 3");
    leader.ack(3, 3);
    assertThat(leader.takeEffects()).isEmpty();
  }

  @Test
  void a_learner_is_added_without_joint_consensus() {
    OneCore leader = OneCore.of(1, 2, 3).ready();

    leader.change(LEARN_4);
    assertThat(leader.takeEffects()).containsExactly("#3 append 1/2 voters=(1 2 3) learners=(4)");
  }

  @Test
  void a_change_is_rejected_while_another_is_in_progress() {
    OneCore leader = OneCore.of(1, 2, 3).ready();
    leader.change(LEARN_4).clearEffects();

    leader.change(remove(3));
    assertThat(leader.takeEffects()).containsExactly("refused CHANGE_IN_PROGRESS");
    leader.endTurn().persistAll().ack(2, 2).clearEffects();
    leader.change(remove(3)).clearEffects();
    leader.change(remove(4));
    assertThat(leader.takeEffects()).containsExactly("refused CHANGE_IN_PROGRESS");
    leader.endTurn().persistAll().ack(2, 3).clearEffects();
    assertThat(leader.status().membership()).hasToString("voters=(1 2) learners=(4)");
    leader.change(remove(4));
    assertThat(leader.takeEffects()).containsExactly("refused CHANGE_IN_PROGRESS");
    leader.endTurn().persistAll().ack(2, 4).clearEffects();
    leader.change(remove(4));
    assertThat(leader.takeEffects()).containsExactly("#6 append 1/5 voters=(1 2)");
  }

  @Test
  void a_change_is_rejected_until_an_entry_of_the_current_term_is_committed() {
    OneCore leader = OneCore.of(1, 2, 3).elected();

    leader.change(LEARN_4);
    assertThat(leader.takeEffects()).containsExactly("refused NOT_READY");
  }

  @Test
  void changes_that_have_no_effect_or_leave_no_voter_are_rejected() {
    OneCore leader = OneCore.of(1, 2, 3).ready();

    leader.change(remove(9));
    leader.change(new MembershipChange.AddVoter(2));
    leader.change();
    leader.change(remove(1), remove(2), remove(3));
    assertThat(leader.takeEffects())
        .containsExactly(
            "refused BAD_CHANGE", "refused BAD_CHANGE", "refused BAD_CHANGE", "refused BAD_CHANGE");
    OneCore follower = OneCore.of(1, 2, 3).clearEffects();
    follower.change(LEARN_4);
    assertThat(follower.takeEffects()).containsExactly("refused NOT_LEADER", "FOLLOWER of term 0");
  }

  @Test
  void a_configuration_takes_effect_on_append_and_is_reverted_on_truncation() {
    OneCore node = OneCore.of(1, 2, 3);
    Membership wider = Membership.of(NodeIds.of(1, 2, 3), NodeIds.of(4));

    node.append(2, 1, 0, 0, 0, new EntryBatch(1, 1, new Payload.Configuration(wider)));
    assertThat(node.status().membership()).isEqualTo(wider);
    node.append(3, 2, 0, 0, 0, OneCore.batch(2, 1, 1));
    assertThat(node.status().membership()).isEqualTo(Membership.of(1, 2, 3));
    assertThat(node.takeEffects()).contains("#4 truncate from 1");
  }

  @Test
  void an_uncommitted_change_is_reverted_by_the_next_leader() {
    CoreCluster group = CoreCluster.of(3).elect(1);
    group.isolate(1);
    group.change(1, LEARN_4).settle();
    assertThat(group.node(1).status().membership().members().contains(4)).isTrue();

    group.advance(Duration.ofSeconds(3));
    group.heal();
    group.advance(Duration.ofSeconds(1));
    assertThat(group.leader()).isNotNull();
    assertThat(group.node(1).status().membership()).isEqualTo(Membership.of(1, 2, 3));
    assertThat(group.node(1).log()).isEqualTo(group.node(2).log());
  }

  @Test
  void a_removed_leader_excludes_itself_from_the_quorum_and_transfers_leadership() {
    OneCore leader = OneCore.of(1, 2, 3).ready();
    leader.change(remove(1)).endTurn().persistAll().ack(2, 2).ack(3, 2).clearEffects();
    assertThat(leader.status().membership()).hasToString("voters=(2 3)");

    leader.endTurn().persistAll().ack(2, 3);
    assertThat(leader.status().commitIndex()).isEqualTo(2);
    assertThat(leader.core.isLeader()).isTrue();
    leader.clearEffects().propose(1);
    assertThat(leader.takeEffects()).containsExactly("refused NOT_LEADER");
    leader.ack(3, 3).clearEffects();
    assertThat(leader.status().commitIndex()).isEqualTo(3);
    leader.endTurn();
    assertThat(leader.takeEffects())
        .containsExactly(
            "to 2: nothing behind 1/3, term 1, commit 3, boot 1",
            "to 3: nothing behind 1/3, term 1, commit 3, boot 1",
            "to 2: TimeoutNow[term=1]",
            "FOLLOWER of term 1");
  }

  @Test
  void a_voter_may_campaign_until_its_removal_is_committed() {
    OneCore node = OneCore.of(1, 2, 3);
    Payload without = new Payload.Configuration(Membership.of(2, 3));
    node.append(2, 1, 0, 0, 0, new EntryBatch(1, 1, without)).persistAll();

    node.tick(OneCore.ELECTION);
    assertThat(node.status().role()).isEqualTo(Role.PRE_CANDIDATE);

    node.append(2, 1, 1, 1, 1);
    node.tick(OneCore.ELECTION).tick(OneCore.ELECTION);
    assertThat(node.status().role()).isEqualTo(Role.FOLLOWER);
  }

  @Test
  void a_removed_leader_is_replaced_without_an_election_timeout() {
    CoreCluster group = CoreCluster.of(3).elect(1);

    group.change(1, remove(1)).settle();
    assertThat(group.leader()).isNotNull().extracting(CoreNode::id).isEqualTo(2L);
    assertThat(group.node(2).status().membership()).isEqualTo(Membership.of(2, 3));
    assertThat(group.node(1).core().isLeader()).isFalse();
  }

  @Test
  void a_node_that_joins_becomes_a_voter_once_it_has_caught_up() {
    CoreCluster group = CoreCluster.of(3).elect(1);
    group.propose(1, 5).settle();
    group.add(4, SnapshotMark.beginning(Membership.NONE));

    group.change(1, JOIN_4).settle();
    assertThat(group.node(1).status().membership()).isEqualTo(Membership.of(1, 2, 3, 4));
    assertThat(group.node(4).log()).isEqualTo(group.node(1).log());
    assertThat(group.node(1).log())
        .containsSubsequence(
            "1/7 voters=(1 2 3) learners=(4) promoting=(4)",
            "1/8 voters=(1 2 3 4)&&(1 2 3) autoleave",
            "1/9 voters=(1 2 3 4)");
  }

  @Test
  void a_node_that_joins_stays_a_learner_while_it_is_far_behind() {
    OneCore leader =
        OneCore.with(Membership.of(1, 2, 3), config -> config.promotionLagBytesMax(100)).ready();
    leader.change(JOIN_4).endTurn().persistAll().ack(2, 2).clearEffects();

    leader.propose(9).propose(9).endTurn().persistAll().ack(2, 20).clearEffects();
    leader.ack(4, 2);
    assertThat(leader.status().membership().isJoint()).isFalse();
    leader.ack(4, 20);
    assertThat(leader.takeEffects())
        .containsExactly("#6 append 1/21 voters=(1 2 3 4)&&(1 2 3) autoleave");
  }

  @Test
  void no_learner_is_promoted_during_a_leadership_transfer() {
    OneCore leader = OneCore.of(1, 2, 3).ready();
    leader.change(JOIN_4).endTurn().persistAll().ack(2, 2).ack(3, 2).clearEffects();

    leader.transfer(2);
    assertThat(leader.takeEffects()).containsExactly("to 2: TimeoutNow[term=1]");
    leader.ack(4, 2);
    assertThat(leader.takeEffects()).isEmpty();
  }

  @Test
  void a_new_leader_completes_the_joint_consensus_of_its_predecessor() {
    CoreCluster group = CoreCluster.of(3).elect(1);
    group.add(4, SnapshotMark.beginning(Membership.NONE));
    group.change(1, LEARN_4).settle();
    group.cut(envelope ->
        envelope.message() instanceof Message.AppendAck
            && envelope.to() == 1
            && envelope.from() != 1);
    group.change(1, ADD_4).settle();
    assertThat(group.node(2).status().membership().isJoint()).isTrue();
    group.node(1).crash();
    group.heal();

    group.advance(Duration.ofSeconds(4));
    assertThat(group.leader()).isNotNull();
    assertThat(group.requireLeader().status().membership()).isEqualTo(Membership.of(1, 2, 3, 4));
  }

  @Test
  void a_demoted_voter_keeps_its_vote_until_joint_consensus_ends() {
    OneCore leader = OneCore.of(1, 2, 3).ready();

    leader.change(new MembershipChange.AddLearner(3));
    assertThat(leader.takeEffects())
        .containsExactly("#3 append 1/2 voters=(1 2)&&(1 2 3) learners_next=(3) autoleave");
    leader.endTurn().persistAll().ack(2, 2);
    assertThat(leader.takeEffects()).contains("#4 append 1/3 voters=(1 2) learners=(3)");
  }

  @Test
  void all_voters_may_be_replaced_in_one_change() {
    CoreCluster group = CoreCluster.of(3).elect(1);
    for (long id = 4; id <= 6; id++) {
      group.add(id, SnapshotMark.beginning(Membership.NONE));
    }

    group
        .change(
            1,
            ADD_4,
            new MembershipChange.AddVoter(5),
            new MembershipChange.AddVoter(6),
            remove(1),
            remove(2),
            remove(3))
        .settle();
    group.advance(Duration.ofSeconds(3));
    assertThat(group.leader()).isNotNull();
    assertThat(group.requireLeader().id()).isGreaterThan(3);
    assertThat(group.requireLeader().status().membership()).isEqualTo(Membership.of(4, 5, 6));
  }
}
