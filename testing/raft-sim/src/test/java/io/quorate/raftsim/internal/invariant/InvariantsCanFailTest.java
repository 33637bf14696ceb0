package io.quorate.raftsim.internal.invariant;

import static io.quorate.raftsim.internal.invariant.FakeGroup.batch;
import static io.quorate.raftsim.internal.invariant.FakeGroup.configuration;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.core.Message;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.Starts;
import io.quorate.raft.core.Status;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raftsim.internal.disk.StoredLog;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests that each invariant accepts correct behaviour and reports a violation. */
final class InvariantsCanFailTest {
  private final FakeGroup group = new FakeGroup();
  private final FakeGroup.Node one = group.node(1);
  private final FakeGroup.Node two = group.node(2);
  private final FakeGroup.Node three = group.node(3);

  private void assertNoViolation() {
    assertThat(group.violated).isEmpty();
  }

  private void assertViolated(Invariant invariant) {
    assertThat(group.violated).contains(invariant.name());
  }

  private static Status step(Invariant invariant, FakeGroup group, FakeGroup.Node node, Status to) {
    Status before = node.status;
    node.status = to;
    invariant.onStep(group, node, before, to);
    return to;
  }

  @Test
  void two_leaders_of_a_term_break_election_safety() {
    Invariant invariant = new ElectionSafety();
    step(invariant, group, one, one.status(Role.LEADER, 4, 0, 0));
    step(invariant, group, two, two.status(Role.LEADER, 5, 0, 0));
    assertNoViolation();
    step(invariant, group, three, three.status(Role.LEADER, 5, 0, 0));
    assertViolated(invariant);
  }

  @Test
  void equal_entries_with_different_predecessors_break_log_matching() {
    Invariant invariant = new LogMatching();
    one.written.append(batch(1, 1));
    two.written.append(batch(2, 1));
    invariant.onAppend(group, one, batch(3, 2));
    invariant.onAppend(group, three, batch(1, 1));
    assertNoViolation();
    invariant.onAppend(group, two, batch(3, 2));
    assertViolated(invariant);
  }

  @Test
  void a_leader_without_a_committed_entry_breaks_leader_completeness() {
    Invariant invariant = new LeaderCompleteness();
    group.committedLog.append(batch(1, 1));
    one.written.append(batch(1, 1));
    step(invariant, group, one, one.status(Role.LEADER, 2, 1, 1));
    assertNoViolation();
    step(invariant, group, two, two.status(Role.LEADER, 3, 0, 0));
    assertViolated(invariant);
  }

  @Test
  void committing_an_entry_that_a_later_leader_lacks_breaks_leader_completeness() {
    Invariant invariant = new LeaderCompleteness();
    step(invariant, group, one, one.status(Role.LEADER, 3, 0, 0));
    two.status = two.status(Role.LEADER, 4, 1, 1);
    invariant.onAgreed(group, two, batch(2, 1));
    assertNoViolation();
    two.status = two.status(Role.LEADER, 2, 1, 1);
    invariant.onAgreed(group, two, batch(2, 1));
    assertViolated(invariant);
  }

  @Test
  void different_commands_at_one_index_break_state_machine_safety() {
    Invariant invariant = new StateMachineSafety();
    group.committedLog.append(batch(1, 1));
    invariant.onApplied(group, one, 1, 77);
    invariant.onApplied(group, two, 1, 77);
    assertNoViolation();
    invariant.onApplied(group, three, 1, 78);
    assertViolated(invariant);
  }

  @Test
  void applying_an_uncommitted_entry_breaks_state_machine_safety() {
    Invariant invariant = new StateMachineSafety();
    invariant.onApplied(group, one, 1, 77);
    assertViolated(invariant);
  }

  @Test
  void committing_an_entry_stored_on_one_of_three_disks_is_detected() {
    Invariant invariant = new CommittedIsDurable();
    one.disk(1, 0, batch(1, 1), batch(1, 2));
    two.disk(1, 0, batch(1, 1));
    invariant.onAgreed(group, one, batch(1, 1));
    assertNoViolation();
    invariant.onAgreed(group, one, batch(1, 2));
    assertViolated(invariant);
  }

  @Test
  void a_decreasing_commit_index_is_detected() {
    Invariant invariant = new MonotonicIndexes();
    one.written.append(batch(1, 1));
    step(invariant, group, one, one.status(Role.FOLLOWER, 1, 1, 1));
    assertNoViolation();
    step(invariant, group, one, one.status(Role.FOLLOWER, 1, 1, 0));
    assertViolated(invariant);
  }

  @Test
  void a_second_vote_in_a_term_is_detected() {
    Invariant invariant = new OneVotePerTerm();
    invariant.onSend(group, one, 2, new Message.VoteReply(5, true));
    invariant.onSend(group, one, 3, new Message.VoteReply(5, false));
    invariant.onSend(group, one, 3, new Message.VoteReply(6, true));
    assertNoViolation();
    invariant.onSend(group, one, 3, new Message.VoteReply(5, true));
    assertViolated(invariant);
  }

  @Test
  void sending_a_vote_before_it_is_durable_is_detected() {
    Invariant invariant = new DurableBeforeSend();
    one.disk(5, 2);
    invariant.onSend(group, one, 2, new Message.VoteReply(5, true));
    assertNoViolation();
    invariant.onSend(group, one, 2, new Message.VoteReply(6, true));
    assertViolated(invariant);
  }

  @Test
  void acknowledging_an_entry_before_it_is_durable_is_detected() {
    Invariant invariant = new DurableBeforeSend();
    one.disk(5, 2, batch(5, 1));
    invariant.onSend(group, one, 2, new Message.AppendAck(5, 1, 0, 1));
    assertNoViolation();
    invariant.onSend(group, one, 2, new Message.AppendAck(5, 2, 0, 1));
    assertViolated(invariant);
  }

  @Test
  void acknowledging_an_entry_that_conflicts_with_the_leader_is_detected() {
    Invariant invariant = new DurableBeforeSend();
    one.disk(5, 2, batch(4, 1));
    two.written.append(batch(5, 1));
    two.status = two.status(Role.LEADER, 5, 1, 0);
    invariant.onSend(group, one, 2, new Message.AppendAck(5, 1, 0, 1));
    assertViolated(invariant);
  }

  @Test
  void becoming_leader_before_the_self_vote_is_durable_is_detected() {
    Invariant invariant = new DurableBeforeSend();
    one.disk(5, 1);
    step(invariant, group, one, one.status(Role.LEADER, 5, 0, 0));
    assertNoViolation();
    two.disk(5, 1);
    step(invariant, group, two, two.status(Role.LEADER, 6, 0, 0));
    assertViolated(invariant);
  }

  @Test
  void losing_a_committed_entry_across_a_restart_is_detected() {
    Invariant invariant = new DurableWritesSurvive();
    group.committedLog.append(batch(1, 1));
    one.disk(1, 0, batch(1, 1));
    invariant.onStart(group, one, one.durable, one.durable.log());
    assertNoViolation();
    invariant.onStart(group, one, one.durable, new StoredLog());
    assertViolated(invariant);
  }

  @Test
  void losing_a_vote_across_a_restart_is_detected() {
    Invariant invariant = new DurableWritesSurvive();
    one.disk(7, 2);
    invariant.onStart(group, one, one.durable, new StoredLog());
    assertViolated(invariant);
  }

  @Test
  void a_second_configuration_before_the_first_is_committed_is_detected() {
    Invariant invariant = new OneChangeAtATime();
    one.written.append(batch(2, 1));
    one.status = one.status(Role.LEADER, 2, 1, 1);
    invariant.onAppend(group, one, configuration(2, 2, Membership.of(1, 2)));
    assertNoViolation();
    one.written.append(configuration(2, 2, Membership.of(1, 2)));
    invariant.onAppend(group, one, configuration(2, 3, Membership.of(1, 2, 3)));
    assertViolated(invariant);
  }

  @Test
  void a_membership_change_without_overlapping_quorums_is_detected() {
    Invariant invariant = new OneChangeAtATime();
    one.written.append(batch(2, 1));
    one.status = one.status(Role.LEADER, 2, 1, 1);
    invariant.onAppend(group, one, configuration(2, 2, Membership.of(1, 4, 5)));
    assertViolated(invariant);
  }

  @Test
  void different_snapshots_of_one_index_are_detected() {
    Invariant invariant = new SnapshotsEqual();
    group.committedLog.append(batch(1, 1));
    SnapshotMark mark = new SnapshotMark(1, 1, FakeGroup.MEMBERS);
    invariant.onSnapshot(group, one, mark, 7);
    invariant.onSnapshot(group, two, mark, 7);
    assertNoViolation();
    invariant.onSnapshot(group, three, mark, 8);
    assertViolated(invariant);
  }

  @Test
  void a_leader_truncating_its_log_is_detected() {
    Invariant invariant = new LeaderAppendsOnly();
    one.written.append(batch(1, 1));
    invariant.onTruncate(group, one, 1);
    step(invariant, group, one, one.status(Role.FOLLOWER, 2, 0, 0));
    assertNoViolation();
    step(invariant, group, one, one.status(Role.LEADER, 3, 1, 0));
    invariant.onTruncate(group, one, 1);
    step(invariant, group, one, one.status(Role.LEADER, 3, 0, 0));
    assertViolated(invariant);
  }

  @Test
  void truncating_a_committed_entry_is_detected() {
    Invariant invariant = new LeaderAppendsOnly();
    group.committedLog.append(batch(1, 1));
    one.written.append(batch(1, 1));
    invariant.onTruncate(group, one, 1);
    assertViolated(invariant);
  }

  /** Returns a node's record of its own boot number (incarnation number) and those of its peers. */
  private static Starts starts(long own, Map<Long, Starts.Known> others) {
    return new Starts(0, false, 0, List.of(own), new TreeMap<>(others), false);
  }

  @Test
  void sending_before_the_peer_has_recorded_the_incarnation_is_detected() {
    Invariant invariant = new StartRecordedBeforeSend();
    one.durable.starts(starts(7, Map.of()));
    two.durable.starts(starts(8, Map.of(1L, new Starts.Known(7, 0))));
    three.durable.starts(starts(9, Map.of(1L, new Starts.Known(6, 0))));
    invariant.onSend(group, one, 2, new Message.HeartbeatAck(1, 1, 0));
    assertNoViolation();
    invariant.onSend(group, one, 3, new Message.HeartbeatAck(1, 1, 0));
    assertViolated(invariant);
  }

  @Test
  void a_vote_from_a_node_that_lost_its_disk_is_detected() {
    DiskLosses invariant = new DiskLosses();
    Message vote = new Message.VoteReply(5, true);
    invariant.lost(1, Set.of(2L), true);
    invariant.onSend(group, one, 3, vote);
    assertNoViolation();
    invariant.onSend(group, one, 2, vote);
    assertViolated(invariant);

    group.violated.clear();
    EntryBatch without = configuration(5, 1, Membership.of(2, 3));
    invariant.onAgreed(group, two, without);
    invariant.onSend(group, one, 2, vote);
    assertNoViolation();
    assertThat(invariant.isAwaited(1)).isTrue();
    invariant.onAgreed(group, two, configuration(5, 2, Membership.of(1, 2, 3)));
    assertThat(invariant.isOpen(1)).as("the wiped node has not caught up yet").isTrue();

    invariant.onAgreed(group, two, without);
    one.disk(5, 0, without);
    invariant.onAgreed(group, two, configuration(5, 2, Membership.of(1, 2, 3)));
    assertThat(invariant.isOpen(1)).isFalse();
  }

  /**
   * The node was a voter only in an uncommitted configuration, so no decision depends on its lost
   * data.
   */
  @Test
  void a_wiped_node_may_send_once_a_new_leader_lacks_its_uncommitted_promotion() {
    DiskLosses invariant = new DiskLosses();
    Message vote = new Message.VoteReply(5, true);
    invariant.onAgreed(group, two, configuration(4, 1, Membership.of(2, 3)));
    invariant.lost(1, Set.of(2L), true);
    step(invariant, group, two, two.status(Role.LEADER, 5, 1, 1));
    invariant.onSend(group, one, 2, vote);
    assertViolated(invariant);

    group.violated.clear();
    step(invariant, group, two, two.status(Role.FOLLOWER, 6, 1, 1));
    step(invariant, group, two, two.status(Role.LEADER, 6, 1, 1, Membership.of(2, 3)));
    invariant.onSend(group, one, 2, vote);
    assertNoViolation();
  }

  @Test
  void a_wiped_voter_may_not_send_while_its_demotion_is_uncommitted() {
    DiskLosses invariant = new DiskLosses();
    invariant.onAgreed(group, two, configuration(4, 1, Membership.of(1, 2, 3)));
    invariant.lost(1, Set.of(2L), true);
    step(invariant, group, two, two.status(Role.LEADER, 5, 1, 1, Membership.of(2, 3)));
    invariant.onSend(group, one, 2, new Message.VoteReply(5, true));
    assertViolated(invariant);
  }

  @Test
  void every_invariant_has_a_unique_name() {
    List<String> names = Judge.invariants(new DiskLosses()).stream().map(Invariant::name).toList();

    assertThat(names).doesNotHaveDuplicates().hasSize(14);
  }
}
