package io.quorate.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.LogIndex;
import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.quorum.NodeIds;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What goes wrong between a loss of data and its repair: messages are late, nodes are unreachable,
 * disks are lost again. The simulator has found each of these mistakes.
 */
class LostDataTest {
  private static final Duration LONG = Duration.ofSeconds(5);

  private static CoreCluster group() {
    CoreCluster group = CoreCluster.of(3);
    group.nodes.values().forEach(CoreNode::keepingStarts);
    return group.settle().elect(1);
  }

  /** What a node says that has lost data and still has its vote. */
  private static StartMessage lost(long term, long round) {
    return new StartMessage.Started(term, 20, 0, 0, true, round);
  }

  private static OneCore core(Starts starts) {
    return core(starts, 1, 2, 3);
  }

  private static OneCore core(Starts starts, long... voters) {
    return core(starts, Membership.of(voters));
  }

  private static OneCore core(Starts starts, Membership members) {
    SnapshotMark start = SnapshotMark.beginning(members);
    Restored restored =
        new Restored(new HardState(0, 0), new LogIndex(0, 0, start), start, 7, false, starts);
    return new OneCore(OneCore.plain(1).build(), restored).tick(Duration.ZERO);
  }

  @Test
  void a_node_says_nothing_else_until_its_start_is_stored() {
    OneCore one = core(Starts.NONE.started(7)).receive(2, new Message.Heartbeat(0, 1, 0));
    assertThat(one.take())
        .filteredOn(line -> line.startsWith("to 2: "))
        .allMatch(line -> line.startsWith("to 2: Started"));
    one.receive(2, new StartMessage.StartKnown(0, 7, 0, false));
    assertThat(one.take()).anyMatch(line -> line.startsWith("to 2: AppendReject"));
  }

  @Test
  void a_start_is_named_only_once_it_is_stored() {
    OneCore one = core(Starts.NONE.started(7).with(2, new Starts.Known(100, 0))).persistAll();
    one.receive(2, new StartMessage.Started(0, 200, 100, 0, false, 0));
    one.receive(2, new StartMessage.Started(0, 100, 0, 0, false, 0));
    assertThat(one.take()).noneMatch(line -> line.startsWith("to 2: StartKnown"));
    one.persistAll();
    assertThat(one.take()).contains("to 2: " + new StartMessage.StartKnown(0, 200, 0, false));
  }

  /**
   * Its disk was emptied after it was removed; the other one was removed too, and knows no more.
   */
  @Test
  void a_node_that_lacks_the_entries_since_it_had_no_vote_does_not_vote() {
    OneCore one = core(Starts.NONE.started(7).since(50, 1, 7)).pass(OneCore.ELECTION);
    one.receive(2, new StartMessage.StartKnown(0, 7, 0, false)).forget();
    one.receive(2, new Message.PreVote(1, 40, 0));
    assertThat(one.take()).contains("to 2: " + new Message.PreVoteReply(0, false));
    one.receive(2, new Message.RequestVote(1, 40, 0, false)).persistAll();
    assertThat(one.take()).contains("to 2: " + new Message.VoteReply(1, false));
  }

  @Test
  void a_member_that_was_away_learns_of_a_start_later() {
    CoreCluster group = group();
    group.isolate(2);
    group.node(3).copyDisk();
    group.node(3).restart();
    group.propose(1, 1).advance(LONG);
    group.heal();
    group.advance(LONG);

    group.isolate(1);
    group.node(3).restartFromCopy(10);
    group.settle();
    assertThat(group.node(3).status().inDoubt()).isTrue();
  }

  @Test
  void an_emptied_node_learns_again_of_the_starts_of_others() {
    CoreCluster group = group();
    group.node(3).restartFromCopy(10);
    group.advance(LONG);

    group.isolate(1);
    group.node(2).restartFromCopy(20);
    group.settle();
    assertThat(group.node(2).status().inDoubt()).isTrue();
  }

  @Test
  void an_outdated_answer_does_not_look_like_a_loss() {
    OneCore one = core(Starts.NONE.started(7).since(50, 1, 7));
    one.receive(2, new StartMessage.StartKnown(0, 99, 20, false));
    assertThat(one.status().inDoubt()).isFalse();
    one.receive(2, new StartMessage.StartKnown(0, 99, 60, false));
    assertThat(one.status().inDoubt()).isTrue();
  }

  @Test
  void a_directory_of_another_node_counts_as_a_loss() {
    Starts starts = Starts.NONE.started(7);
    assertThat(core(starts).status().inDoubt()).isFalse();
    assertThat(core(starts.of(1)).status().inDoubt()).isFalse();
    assertThat(core(starts.of(2)).status().inDoubt()).isTrue();
  }

  /** It is down when the leader has taken its vote away, and empty again when it comes back. */
  @Test
  void a_node_that_loses_its_disk_twice_becomes_a_voter_again() {
    CoreCluster group = group();
    group.node(3).restartFromCopy(10);
    while (group.leading().status().membership().voters().contains(3)) {
      group.advance(Duration.ofMillis(50));
    }
    group.node(3).restartFromCopy(20);
    group.advance(LONG);
    assertThat(group.leading().status().membership()).isEqualTo(Membership.of(1, 2, 3));
  }

  @Test
  void one_of_two_voters_does_not_commit_alone_once_the_other_speaks_again() {
    OneCore one = core(Starts.NONE.started(7), 1, 2).elected();
    one.receive(2, lost(one.term(), 1));
    one.receive(2, new Message.HeartbeatAck(one.term(), 2, 0));
    long before = one.status().commitIndex();
    one.propose(1).persistAll();
    one.receive(2, lost(one.term(), 2)).receive(2, lost(one.term() - 1, 3));
    assertThat(one.status().commitIndex()).as("late messages").isEqualTo(before);

    one.receive(2, lost(one.term(), 3)).persistAll();
    assertThat(one.status().commitIndex()).isEqualTo(one.status().lastIndex());
  }

  /** The other one may have been taken in again since, and have voted. */
  @Test
  void one_of_two_voters_leads_without_the_other_only_if_that_has_lost_data_now() {
    OneCore one = core(Starts.NONE.started(7), 1, 2);
    one.receive(2, lost(0, 0)).tick(OneCore.ELECTION).persistAll();
    assertThat(one.status().role()).as("said before the election").isEqualTo(Role.PRE_CANDIDATE);
    one.receive(2, lost(0, 0)).persistAll();
    assertThat(one.status().role()).isEqualTo(Role.CANDIDATE);
    one.receive(2, lost(0, 0));
    assertThat(one.status().role()).as("said in an earlier term").isEqualTo(Role.CANDIDATE);
    one.receive(2, lost(1, 0));
    assertThat(one.core.isLeader()).isTrue();
  }

  @Test
  void a_candidate_takes_over_the_term_of_a_voter_that_has_lost_data() {
    OneCore one = core(Starts.NONE.started(7), 1, 2).tick(OneCore.ELECTION);
    one.receive(2, lost(9, 0));
    assertThat(one.term()).isEqualTo(9);
  }

  /**
   * An emptied node campaigns when leadership is transferred to it, before it knows of its loss.
   */
  @Test
  void a_leader_takes_over_the_term_of_a_member_that_has_lost_data() {
    OneCore one = core(Starts.NONE.started(7)).elected();
    one.receive(4, lost(9, 0));
    assertThat(one.core.isLeader()).as("after one that is no member").isTrue();
    one.receive(2, lost(9, 0));
    assertThat(one.status().role()).isEqualTo(Role.FOLLOWER);
    assertThat(one.term()).isEqualTo(9);
  }

  /** A late message of an earlier start is answered with what is known of the latest. */
  @Test
  void a_voter_does_not_take_the_answer_to_an_old_message_for_the_end_of_its_vote() {
    OneCore one = core(Starts.NONE.started(7));
    one.receive(2, new StartMessage.StartKnown(0, 7, 50, false)).forget();
    one.receive(2, new Message.PreVote(1, 40, 0));
    assertThat(one.take()).contains("to 2: " + new Message.PreVoteReply(1, true));
  }

  /** Otherwise it would take what others know of an earlier node with its id for a loss. */
  @Test
  void a_new_node_asks_the_leader_since_when_it_has_no_vote() {
    OneCore one = core(Starts.NONE.started(7), Membership.of(2, 3));
    one.receive(2, new StartMessage.StartKnown(0, 7, 0, false)).forget();
    one.receive(2, new Message.Heartbeat(0, 1, 0));
    assertThat(one.take()).anyMatch(line -> line.startsWith("to 2: Started"));
    one.receive(2, new StartMessage.StartKnown(0, 7, 50, true)).forget();
    one.receive(2, new Message.Heartbeat(0, 2, 0));
    assertThat(one.take()).noneMatch(line -> line.startsWith("to 2: Started"));
  }

  /**
   * Its disk was emptied after it was removed. The other voter of the old membership may have lost
   * its own, and say so: then this node would lead a group that has gone on without both.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_node_without_a_vote_stores_no_old_membership_before_it_knows_since_when(
      boolean bySnapshot) {
    OneCore one = core(Starts.NONE.started(7)).receive(2, new Message.Heartbeat(9, 1, 0));
    Membership old = Membership.of(1, 3);
    Message entries =
        bySnapshot
            ? new Message.InstallSnapshot(9, new SnapshotMark(40, 5, old), 7)
            : new Message.Append(
                9, 0, 0, List.of(new EntryBatch(5, 1, new Payload.Configuration(old))), 1, 7);
    one.receive(2, entries).persistAll();
    assertThat(one.status().lastIndex()).as("the leader has not answered").isZero();
    one.receive(2, new StartMessage.StartKnown(9, 7, 0, true)).receive(2, entries).persistAll();
    assertThat(one.status().lastIndex()).as("since when it does not know yet").isZero();

    one.forget().receive(2, new Message.Heartbeat(9, 2, 0));
    assertThat(one.take()).anyMatch(line -> line.startsWith("to 2: Started"));
    one.receive(2, new StartMessage.StartKnown(9, 7, 50, true)).persistAll();
    one.receive(2, entries).persistAll();
    assertThat(one.status().membership()).isEqualTo(old);
    one.tick(OneCore.ELECTION).receive(3, lost(9, 0)).persistAll().receive(3, lost(10, 0));
    assertThat(one.status().role()).isEqualTo(Role.FOLLOWER);
  }

  /** Its own vote is not needed then, so it can wait for its entries. */
  @Test
  void a_leader_says_who_has_no_vote_before_it_has_committed_anything() {
    OneCore one = core(Starts.NONE.started(7), 1, 3).elected();
    one.receive(2, new StartMessage.Started(0, 40, 0, 0, false, 0)).persistAll();
    assertThat(one.take())
        .contains("to 2: " + new StartMessage.StartKnown(one.term(), 40, 0, true));
  }

  /**
   * Its disk is lost twice while nothing is committed. A member may have stored the start between
   * the two at the same index, and would name it later, from an older copy of its own directory.
   */
  @Test
  void a_node_without_a_vote_gets_a_later_index_than_its_earlier_start() {
    Membership members =
        new Membership(
            NodeIds.of(1), NodeIds.none(), NodeIds.of(2), NodeIds.none(), NodeIds.of(2), false);
    OneCore one =
        core(Starts.NONE.started(7).with(2, new Starts.Known(30, 0)), members)
            .elected()
            .persistAll();
    long committed = one.status().commitIndex();
    StartMessage started = new StartMessage.Started(one.term(), 40, 0, 0, false, 0);
    one.forget().receive(2, started).persistAll();
    assertThat(one.take())
        .contains("to 2: " + new StartMessage.StartKnown(one.term(), 40, 0, true));

    one.receive(2, started).persistAll();
    assertThat(one.take())
        .contains("to 2: " + new StartMessage.StartKnown(one.term(), 40, committed + 1, true));
  }

  @Test
  void late_messages_do_not_give_a_node_its_vote_back_that_has_lost_data_since() {
    Starts.Known known = new Starts.Known(20, 0);
    OneCore one = core(Starts.NONE.started(7).with(2, known), 1, 2).elected();
    one.propose(1).persistAll();
    Message late = new Message.AppendAck(one.term(), 2, 1, 20);
    one.receive(2, late).receive(2, lost(one.term(), 6)).persistAll();
    assertThat(one.status().membership().voters()).isEqualTo(NodeIds.of(1));

    one.receive(2, late).receive(2, new Message.HeartbeatAck(one.term(), 5, 0)).persistAll();
    assertThat(one.status().membership().voters()).isEqualTo(NodeIds.of(1));
  }

  /** If the leader stopped then, no one could end the doubt, and no one could lead. */
  @Test
  void a_new_node_gets_no_vote_while_it_is_in_doubt() {
    OneCore one = OneCore.of(1).elected().change(new MembershipChange.Join(2)).persistAll();
    long last = one.status().lastIndex();
    one.receive(2, new Message.AppendAck(one.term(), last, 0, 1)).persistAll();
    assertThat(one.status().membership().voters()).isEqualTo(NodeIds.of(1));
    one.receive(2, new Message.AppendAck(one.term(), last, last, 1)).persistAll();
    assertThat(one.status().membership().voters()).isEqualTo(NodeIds.of(1, 2));
  }

  /** The other one may have removed it, and gone on alone. */
  @Test
  void a_voter_that_is_being_removed_does_not_lead_without_the_other_one() throws Exception {
    Membership pair = Membership.of(1, 2);
    for (long removed = 1; removed <= 2; removed++) {
      Membership joint = pair.enterJoint(true, List.of(new MembershipChange.Remove(removed)));
      OneCore one = core(Starts.NONE.started(7), joint);
      one.tick(OneCore.ELECTION).receive(2, lost(0, 0)).persistAll().receive(2, lost(1, 0));
      assertThat(one.core.isLeader()).isEqualTo(removed == 2);
    }
  }

  /** The agreement of the other voter would be needed, which it cannot give. */
  @Test
  void one_of_two_voters_takes_the_other_in_again_before_it_changes_anything_else() {
    OneCore one = core(Starts.NONE.started(7), 1, 2).elected();
    one.receive(2, lost(one.term(), 1));
    one.propose(1).persistAll();
    one.change(new MembershipChange.Join(3)).persistAll();
    assertThat(one.status().membership().voters()).isEqualTo(NodeIds.of(1));
    assertThat(one.status().membership().isJoint()).isFalse();
  }

  @Test
  void one_of_two_voters_does_not_commit_alone_while_the_other_gets_its_vote_back() {
    OneCore one = core(Starts.NONE.started(7), 1, 2).elected();
    one.receive(2, new StartMessage.Started(one.term(), 20, 0, 5, true, 1));
    one.propose(1).persistAll();
    assertThat(one.status().commitIndex()).isZero();
  }

  @Test
  void a_late_message_does_not_take_the_vote_of_a_node_away_again() {
    OneCore one = core(Starts.NONE.started(7)).elected();
    one.receive(2, new Message.HeartbeatAck(one.term(), 5, 0)).persistAll();
    one.receive(3, new Message.AppendAck(one.term(), one.status().lastIndex(), 0, 0));
    assertThat(one.status().commitIndex()).isPositive();
    one.receive(2, lost(one.term(), 5)).persistAll();
    assertThat(one.status().membership()).isEqualTo(Membership.of(1, 2, 3));
    one.receive(2, lost(one.term(), 6)).persistAll();
    assertThat(one.status().membership().voters()).isEqualTo(NodeIds.of(1, 3));
  }

  @Test
  void a_late_message_does_not_take_the_vote_away_that_a_node_has_got_back() {
    OneCore one = core(Starts.NONE.started(7), 1, 2).elected();
    for (int round = 0; round < 5; round++) {
      one.tick(OneCore.HEARTBEAT);
    }
    one.receive(2, lost(one.term(), 1)).persistAll();
    assertThat(one.status().membership().voters()).isEqualTo(NodeIds.of(1));
    long since = one.status().commitIndex();
    one.receive(2, new StartMessage.Started(one.term(), 20, 0, since, true, 1)).persistAll();
    while (!one.status().membership().equals(Membership.of(1, 2))) {
      long last = one.status().lastIndex();
      one.receive(2, new Message.AppendAck(one.term(), last, last, 20)).persistAll();
    }

    one.receive(2, lost(one.term(), 5)).persistAll();
    assertThat(one.status().membership().voters()).isEqualTo(NodeIds.of(1, 2));
    one.tick(OneCore.HEARTBEAT).receive(2, lost(one.term(), 9)).persistAll();
    assertThat(one.status().membership().voters()).isEqualTo(NodeIds.of(1));
  }

  /** The next leader may have to end the change, and the node may be empty once more by then. */
  @Test
  void the_change_that_takes_a_vote_away_says_that_the_node_gets_it_back() {
    Starts.Known known = new Starts.Known(20, 0);
    OneCore one = core(Starts.NONE.started(7).with(2, known).with(3, known)).elected();
    one.receive(3, new Message.AppendAck(one.term(), one.status().lastIndex(), 0, 20));
    one.receive(2, lost(one.term(), 6));
    assertThat(one.status().membership().isJoint()).isTrue();
    assertThat(one.status().membership().promoting()).isEqualTo(NodeIds.of(2));
  }

  @Test
  void the_leader_tells_who_has_lost_data_and_who_never_appeared() {
    OneCore one = core(Starts.NONE.started(7).with(2, new Starts.Known(20, 0))).elected();
    assertThat(one.status().failuresTolerated()).hasValue(1);
    one.receive(2, lost(one.term(), 6));
    assertThat(one.follower(2).lostData()).isTrue();
    assertThat(one.status().failuresTolerated()).hasValue(0);
    assertThat(one.follower(2).appeared()).isTrue();
    assertThat(one.follower(3).appeared()).isFalse();
    assertThat(core(Starts.NONE.started(7)).status().failuresTolerated()).isEmpty();
  }
}
