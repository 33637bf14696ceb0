package io.quorate.raft.core;

import static io.quorate.raft.core.StartMessages.announcement;
import static io.quorate.raft.core.StartMessages.announcementRemembering;
import static io.quorate.raft.core.StartMessages.dataLossReport;
import static io.quorate.raft.core.StartMessages.recorded;
import static io.quorate.raft.core.StartMessages.recordedAsNonVoter;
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
 * Tests the races between a node's data loss and its readmission: delayed messages, partitions and
 * repeated disk loss. {@link StartHandshake} explains the protocol and its terms.
 */
class LostDataTest {
  private static final Duration LONG = Duration.ofSeconds(5);

  private static CoreCluster group() {
    CoreCluster group = CoreCluster.of(3);
    group.nodes.values().forEach(CoreNode::withStartHistory);
    return group.settle().elect(1);
  }

  /** Returns the data-loss report of a voter that has not been demoted yet. */
  private static StartMessage lost(long term, long round) {
    return dataLossReport(term, 20, 0, round);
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
  void a_node_sends_no_raft_message_until_the_peer_confirms_its_start() {
    OneCore one = core(Starts.NONE.started(7)).receive(2, new Message.Heartbeat(0, 1, 0));
    assertThat(one.takeEffects())
        .filteredOn(line -> line.startsWith("to 2: "))
        .allMatch(line -> line.startsWith("to 2: Started"));
    one.receive(2, recorded(0, 7, 0));
    assertThat(one.takeEffects()).anyMatch(line -> line.startsWith("to 2: AppendReject"));
  }

  @Test
  void a_start_is_confirmed_only_once_it_is_durable() {
    OneCore one = core(Starts.NONE.started(7).with(2, new Starts.Known(100, 0))).persistAll();
    one.receive(2, announcementRemembering(0, 200, 100));
    one.receive(2, announcement(0, 100));
    assertThat(one.takeEffects()).noneMatch(line -> line.startsWith("to 2: StartKnown"));
    one.persistAll();
    assertThat(one.takeEffects()).contains("to 2: " + recorded(0, 200, 0));
  }

  /**
   * The node was removed and wiped. The candidate was removed too, and has an obsolete
   * configuration.
   */
  @Test
  void a_node_whose_log_ends_before_its_non_voter_index_does_not_vote() {
    OneCore one = core(Starts.NONE.started(7).since(50, 1, 7)).advanceClock(OneCore.ELECTION);
    one.receive(2, recorded(0, 7, 0)).clearEffects();
    one.receive(2, new Message.PreVote(1, 40, 0));
    assertThat(one.takeEffects()).contains("to 2: " + new Message.PreVoteReply(0, false));
    one.receive(2, new Message.RequestVote(1, 40, 0, false)).persistAll();
    assertThat(one.takeEffects()).contains("to 2: " + new Message.VoteReply(1, false));
  }

  @Test
  void a_partitioned_member_records_a_restart_after_the_partition_heals() {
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
  void a_wiped_node_records_the_starts_of_its_peers_again() {
    CoreCluster group = group();
    group.node(3).restartFromCopy(10);
    group.advance(LONG);

    group.isolate(1);
    group.node(2).restartFromCopy(20);
    group.settle();
    assertThat(group.node(2).status().inDoubt()).isTrue();
  }

  @Test
  void a_stale_handshake_reply_is_not_mistaken_for_data_loss() {
    OneCore one = core(Starts.NONE.started(7).since(50, 1, 7));
    one.receive(2, recorded(0, 99, 20));
    assertThat(one.status().inDoubt()).isFalse();
    one.receive(2, recorded(0, 99, 60));
    assertThat(one.status().inDoubt()).isTrue();
  }

  @Test
  void another_nodes_directory_counts_as_data_loss() {
    Starts starts = Starts.NONE.started(7);
    assertThat(core(starts).status().inDoubt()).isFalse();
    assertThat(core(starts.of(1)).status().inDoubt()).isFalse();
    assertThat(core(starts.of(2)).status().inDoubt()).isTrue();
  }

  /** The second loss occurs just after the leader has demoted the node. */
  @Test
  void a_node_that_loses_its_disk_twice_becomes_a_voter_again() {
    CoreCluster group = group();
    group.node(3).restartFromCopy(10);
    while (group.requireLeader().status().membership().voters().contains(3)) {
      group.advance(Duration.ofMillis(50));
    }
    group.node(3).restartFromCopy(20);
    group.advance(LONG);
    assertThat(group.requireLeader().status().membership()).isEqualTo(Membership.of(1, 2, 3));
  }

  @Test
  void one_of_two_voters_stops_committing_alone_once_the_other_responds() {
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

  /** After an earlier report, the other voter may have been readmitted and have voted. */
  @Test
  void one_of_two_voters_wins_alone_only_with_a_current_data_loss_report() {
    OneCore one = core(Starts.NONE.started(7), 1, 2);
    one.receive(2, lost(0, 0)).tick(OneCore.ELECTION).persistAll();
    assertThat(one.status().role())
        .as("the report predates the election")
        .isEqualTo(Role.PRE_CANDIDATE);
    one.receive(2, lost(0, 0)).persistAll();
    assertThat(one.status().role()).isEqualTo(Role.CANDIDATE);
    one.receive(2, lost(0, 0));
    assertThat(one.status().role())
        .as("the report is from an earlier term")
        .isEqualTo(Role.CANDIDATE);
    one.receive(2, lost(1, 0));
    assertThat(one.core.isLeader()).isTrue();
  }

  @Test
  void a_candidate_adopts_the_term_of_a_voter_that_has_lost_data() {
    OneCore one = core(Starts.NONE.started(7), 1, 2).tick(OneCore.ELECTION);
    one.receive(2, lost(9, 0));
    assertThat(one.term()).isEqualTo(9);
  }

  /** A wiped node can raise its term in a leadership transfer before it detects its data loss. */
  @Test
  void a_leader_adopts_the_term_of_a_member_that_has_lost_data() {
    OneCore one = core(Starts.NONE.started(7)).elected();
    one.receive(4, lost(9, 0));
    assertThat(one.core.isLeader()).as("a non-member's report is ignored").isTrue();
    one.receive(2, lost(9, 0));
    assertThat(one.status().role()).isEqualTo(Role.FOLLOWER);
    assertThat(one.term()).isEqualTo(9);
  }

  /**
   * The reply to a delayed announcement carries the latest boot number and the index recorded with
   * it.
   */
  @Test
  void a_voter_does_not_mistake_a_stale_handshake_reply_for_a_demotion() {
    OneCore one = core(Starts.NONE.started(7));
    one.receive(2, recorded(0, 7, 50)).clearEffects();
    one.receive(2, new Message.PreVote(1, 40, 0));
    assertThat(one.takeEffects()).contains("to 2: " + new Message.PreVoteReply(1, true));
  }

  /**
   * Otherwise it would mistake its peers' records of an earlier node with the same id for a data
   * loss.
   */
  @Test
  void a_new_node_requests_its_non_voter_index_from_the_leader() {
    OneCore one = core(Starts.NONE.started(7), Membership.of(2, 3));
    one.receive(2, recorded(0, 7, 0)).clearEffects();
    one.receive(2, new Message.Heartbeat(0, 1, 0));
    assertThat(one.takeEffects()).anyMatch(line -> line.startsWith("to 2: Started"));
    one.receive(2, recordedAsNonVoter(0, 7, 50)).clearEffects();
    one.receive(2, new Message.Heartbeat(0, 2, 0));
    assertThat(one.takeEffects()).noneMatch(line -> line.startsWith("to 2: Started"));
  }

  /**
   * The node was removed and wiped. If it acted on an obsolete configuration whose other voter
   * reports data loss, it would elect itself in a group that has removed both.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_non_voter_stores_no_entries_until_it_has_its_non_voter_index(boolean bySnapshot) {
    OneCore one = core(Starts.NONE.started(7)).receive(2, new Message.Heartbeat(9, 1, 0));
    Membership old = Membership.of(1, 3);
    Message entries =
        bySnapshot
            ? new Message.InstallSnapshot(9, new SnapshotMark(40, 5, old), 7)
            : new Message.Append(
                9, 0, 0, List.of(new EntryBatch(5, 1, new Payload.Configuration(old))), 1, 7);
    one.receive(2, entries).persistAll();
    assertThat(one.status().lastIndex()).as("before the leader's handshake reply").isZero();
    one.receive(2, recordedAsNonVoter(9, 7, 0)).receive(2, entries).persistAll();
    assertThat(one.status().lastIndex()).as("the non-voter index is still unknown").isZero();

    one.clearEffects().receive(2, new Message.Heartbeat(9, 2, 0));
    assertThat(one.takeEffects()).anyMatch(line -> line.startsWith("to 2: Started"));
    one.receive(2, recordedAsNonVoter(9, 7, 50)).persistAll();
    one.receive(2, entries).persistAll();
    assertThat(one.status().membership()).isEqualTo(old);
    one.tick(OneCore.ELECTION).receive(3, lost(9, 0)).persistAll().receive(3, lost(10, 0));
    assertThat(one.status().role()).isEqualTo(Role.FOLLOWER);
  }

  /** A non-voter is not needed for the first commit, so it can wait for its entries until then. */
  @Test
  void a_leader_reports_non_voter_status_before_its_first_commit() {
    OneCore one = core(Starts.NONE.started(7), 1, 3).elected();
    one.receive(2, announcement(0, 40)).persistAll();
    assertThat(one.takeEffects()).contains("to 2: " + recordedAsNonVoter(one.term(), 40, 0));
  }

  /**
   * The disk is lost twice while nothing is committed. A peer may have recorded the intermediate
   * start at the same index, and could report it later after being restored from a backup.
   */
  @Test
  void the_non_voter_index_exceeds_the_index_of_the_previous_start() {
    Membership members =
        new Membership(
            NodeIds.of(1), NodeIds.none(), NodeIds.of(2), NodeIds.none(), NodeIds.of(2), false);
    OneCore one =
        core(Starts.NONE.started(7).with(2, new Starts.Known(30, 0)), members)
            .elected()
            .persistAll();
    long committed = one.status().commitIndex();
    StartMessage started = announcement(one.term(), 40);
    one.clearEffects().receive(2, started).persistAll();
    assertThat(one.takeEffects()).contains("to 2: " + recordedAsNonVoter(one.term(), 40, 0));

    one.receive(2, started).persistAll();
    assertThat(one.takeEffects())
        .contains("to 2: " + recordedAsNonVoter(one.term(), 40, committed + 1));
  }

  @Test
  void acknowledgements_from_before_a_data_loss_do_not_promote_the_node() {
    Starts.Known known = new Starts.Known(20, 0);
    OneCore one = core(Starts.NONE.started(7).with(2, known), 1, 2).elected();
    one.propose(1).persistAll();
    Message late = new Message.AppendAck(one.term(), 2, 1, 20);
    one.receive(2, late).receive(2, lost(one.term(), 6)).persistAll();
    assertThat(one.status().membership().voters()).isEqualTo(NodeIds.of(1));

    one.receive(2, late).receive(2, new Message.HeartbeatAck(one.term(), 5, 0)).persistAll();
    assertThat(one.status().membership().voters()).isEqualTo(NodeIds.of(1));
  }

  /**
   * Otherwise a leader crash would deadlock the group: an election would need this node's vote, and
   * its recovery would need a leader.
   */
  @Test
  void a_new_node_is_not_promoted_while_it_is_in_doubt() {
    OneCore one = OneCore.of(1).elected().change(new MembershipChange.Join(2)).persistAll();
    long last = one.status().lastIndex();
    one.receive(2, new Message.AppendAck(one.term(), last, 0, 1)).persistAll();
    assertThat(one.status().membership().voters()).isEqualTo(NodeIds.of(1));
    one.receive(2, new Message.AppendAck(one.term(), last, last, 1)).persistAll();
    assertThat(one.status().membership().voters()).isEqualTo(NodeIds.of(1, 2));
  }

  /** The other voter may have completed the removal and committed entries alone. */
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

  /** Any other change would need an acknowledgement from the voter that has lost data. */
  @Test
  void a_voter_that_has_lost_data_is_demoted_before_any_other_change() {
    OneCore one = core(Starts.NONE.started(7), 1, 2).elected();
    one.receive(2, lost(one.term(), 1));
    one.propose(1).persistAll();
    one.change(new MembershipChange.Join(3)).persistAll();
    assertThat(one.status().membership().voters()).isEqualTo(NodeIds.of(1));
    assertThat(one.status().membership().isJoint()).isFalse();
  }

  @Test
  void one_of_two_voters_does_not_commit_alone_while_the_other_is_promoted() {
    OneCore one = core(Starts.NONE.started(7), 1, 2).elected();
    one.receive(2, dataLossReport(one.term(), 20, 5, 1));
    one.propose(1).persistAll();
    assertThat(one.status().commitIndex()).isZero();
  }

  @Test
  void a_data_loss_report_for_an_acknowledged_round_is_ignored() {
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
  void a_stale_data_loss_report_does_not_demote_a_readmitted_voter() {
    OneCore one = core(Starts.NONE.started(7), 1, 2).elected();
    for (int round = 0; round < 5; round++) {
      one.tick(OneCore.HEARTBEAT);
    }
    one.receive(2, lost(one.term(), 1)).persistAll();
    assertThat(one.status().membership().voters()).isEqualTo(NodeIds.of(1));
    long since = one.status().commitIndex();
    one.receive(2, dataLossReport(one.term(), 20, since, 1)).persistAll();
    while (!one.status().membership().equals(Membership.of(1, 2))) {
      long last = one.status().lastIndex();
      one.receive(2, new Message.AppendAck(one.term(), last, last, 20)).persistAll();
    }

    one.receive(2, lost(one.term(), 5)).persistAll();
    assertThat(one.status().membership().voters()).isEqualTo(NodeIds.of(1, 2));
    one.tick(OneCore.HEARTBEAT).receive(2, lost(one.term(), 9)).persistAll();
    assertThat(one.status().membership().voters()).isEqualTo(NodeIds.of(1));
  }

  /**
   * A later leader may have to finish the readmission, and the node may have been wiped again by
   * then.
   */
  @Test
  void the_demotion_entry_also_marks_the_node_for_promotion() {
    Starts.Known known = new Starts.Known(20, 0);
    OneCore one = core(Starts.NONE.started(7).with(2, known).with(3, known)).elected();
    one.receive(3, new Message.AppendAck(one.term(), one.status().lastIndex(), 0, 20));
    one.receive(2, lost(one.term(), 6));
    assertThat(one.status().membership().isJoint()).isTrue();
    assertThat(one.status().membership().promoting()).isEqualTo(NodeIds.of(2));
  }

  @Test
  void the_status_shows_followers_that_lost_data_or_never_started() {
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
