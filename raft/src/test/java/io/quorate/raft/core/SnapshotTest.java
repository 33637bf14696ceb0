package io.quorate.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.log.LogIndex;
import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.progress.Progress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests log compaction, and the sending and installation of snapshots. */
class SnapshotTest {
  private static final Membership GROUP = Membership.of(1, 2, 3);

  private static SnapshotMark mark(long index, long term) {
    return new SnapshotMark(index, term, GROUP);
  }

  /** Entries 2 to {@code last}, of 42 bytes each, committed; node 3 has only entry 1. */
  private static OneCore leader(int last, UnaryOperator<CoreConfig.Builder> options) {
    OneCore leader = OneCore.with(GROUP, options).ready();
    for (int i = 2; i <= last; i++) {
      leader.propose(1);
    }
    return leader.persistAll().endTurn().ack(2, last).clearEffects();
  }

  private static OneCore withoutRetention(int last) {
    return leader(last, config -> config.retainBytesMax(0));
  }

  @Test
  void without_retention_the_log_is_compacted_up_to_the_snapshot() {
    OneCore leader = withoutRetention(5);

    leader.step(new Input.SnapshotTaken(mark(4, 1)));
    assertThat(leader.takeEffects()).containsExactly("compact to 4");
    assertThat(leader.status().baseIndex()).isEqualTo(4);
    assertThat(leader.status().snapshot().index()).isEqualTo(4);
  }

  @Test
  void a_snapshot_that_is_stale_or_beyond_the_applied_index_is_ignored() {
    OneCore leader = withoutRetention(5);
    leader.step(new Input.SnapshotTaken(mark(3, 1))).clearEffects();
    leader.propose(1);

    leader.step(new Input.SnapshotTaken(mark(2, 1)));
    leader.step(new Input.SnapshotTaken(mark(3, 1)));
    leader.step(new Input.SnapshotTaken(mark(6, 1)));
    assertThat(leader.takeEffects()).containsExactly("#7 append 1/6");
    assertThat(leader.status().snapshot().index()).isEqualTo(3);
  }

  @Test
  void entries_that_an_active_follower_needs_are_retained_up_to_the_limit() {
    // With 42 bytes per entry, the retention limit is ten entries and the minimum tail is one.
    OneCore leader = leader(20, config -> config.retainBytesMax(420));
    leader.ack(3, 15);

    leader.step(new Input.SnapshotTaken(mark(20, 1)));
    assertThat(leader.takeEffects()).containsExactly("compact to 15");
    OneCore behind = leader(20, config -> config.retainBytesMax(420));
    behind.step(new Input.SnapshotTaken(mark(20, 1)));
    assertThat(behind.takeEffects()).containsExactly("compact to 10");
  }

  @Test
  void no_extra_entries_are_retained_for_an_inactive_follower() {
    OneCore leader = leader(20, config -> config.retainBytesMax(420));
    leader
        .advanceClock(Duration.ofMillis(999))
        .ack(2, 20)
        .advanceClock(Duration.ofMillis(1))
        .clearEffects();

    leader.step(new Input.SnapshotTaken(mark(20, 1)));
    assertThat(leader.takeEffects()).containsExactly("compact to 19");
  }

  @Test
  void a_follower_keeps_a_short_tail_in_case_it_leads_next() {
    OneCore node = OneCore.with(GROUP, config -> config.retainBytesMax(42 * 8));
    node.append(2, 1, 0, 0, 3, OneCore.batch(1, 1, 1), OneCore.batch(1, 2, 1))
        .append(2, 1, 2, 1, 3, OneCore.batch(1, 3, 1))
        .persistAll()
        .clearEffects();

    node.step(new Input.SnapshotTaken(mark(3, 1)));
    assertThat(node.takeEffects()).containsExactly("compact to 2");
  }

  @Test
  void a_follower_that_needs_compacted_entries_is_sent_a_snapshot() {
    OneCore leader = withoutRetention(5);
    leader.step(new Input.SnapshotTaken(mark(4, 1))).clearEffects();

    leader.step(new Input.Unreachable(3)).endTurn();
    assertThat(leader.takeEffects())
        .contains("to 3: snapshot of 4, term 1, boot 1")
        .noneMatch(line -> line.startsWith("to 3: entries"));
    assertThat(leader.follower(3).state()).isEqualTo(Progress.State.SNAPSHOT);
    leader.propose(1).endTurn();
    assertThat(leader.takeEffects()).noneMatch(line -> line.startsWith("to 3"));
  }

  @Test
  void a_rejection_hint_in_the_compacted_log_triggers_a_snapshot_immediately() {
    OneCore next =
        new OneCore(
            CoreConfig.builder(1).build(),
            new Restored(new HardState(1, 0), logFrom(4, 1, 2), mark(4, 1), 1, false));
    next.elected().endTurn().clearEffects();

    next.receive(3, new Message.AppendReject(2, 6, 2, 1, 1)).endTurn();
    assertThat(next.takeEffects()).containsExactly("to 3: snapshot of 4, term 2, boot 1");
  }

  private static LogIndex logFrom(long base, long term, int batches) {
    LogIndex log = new LogIndex(base, term, mark(base, term));
    for (int i = 1; i <= batches; i++) {
      log.append(OneCore.batch(term, base + i, 1));
    }
    return log;
  }

  @Test
  void an_inactive_follower_is_sent_no_snapshot_until_it_responds() {
    OneCore leader = withoutRetention(5);
    leader.step(new Input.SnapshotTaken(mark(4, 1)));
    leader.advanceClock(OneCore.ELECTION).ack(2, 5).step(new Input.Unreachable(3)).clearEffects();

    leader.endTurn();
    assertThat(leader.takeEffects()).noneMatch(line -> line.startsWith("to 3"));
    leader.receive(3, new Message.HeartbeatAck(1, 1, 0)).endTurn();
    assertThat(leader.takeEffects()).contains("to 3: snapshot of 4, term 1, boot 1");
  }

  @Test
  void replication_resumes_once_a_snapshot_is_acknowledged_or_delivered() {
    OneCore leader = withoutRetention(5);
    leader.step(new Input.SnapshotTaken(mark(4, 1))).step(new Input.Unreachable(3)).endTurn();

    leader.ack(3, 4).clearEffects().endTurn();
    assertThat(leader.takeEffects())
        .contains("to 3: entries 5..5 behind 1/4, term 1, commit 5, boot 1");
    assertThat(leader.follower(3).state()).isEqualTo(Progress.State.REPLICATE);
    leader.step(new Input.SnapshotSent(3, false)).endTurn();
    assertThat(leader.follower(3).state()).isEqualTo(Progress.State.REPLICATE);

    OneCore other = withoutRetention(5);
    other.step(new Input.SnapshotTaken(mark(4, 1))).step(new Input.Unreachable(3)).endTurn();
    other.step(new Input.SnapshotSent(3, true)).clearEffects().endTurn();
    assertThat(other.takeEffects()).isEmpty();
    other.tick(OneCore.HEARTBEAT).receive(3, new Message.HeartbeatAck(1, 2, 0)).endTurn();
    assertThat(other.takeEffects())
        .contains("to 3: entries 5..5 behind 1/4, term 1, commit 5, boot 1");
  }

  @Test
  void a_snapshot_that_did_not_arrive_is_sent_again_after_a_heartbeat() {
    OneCore leader = withoutRetention(5);
    leader.step(new Input.SnapshotTaken(mark(4, 1))).step(new Input.Unreachable(3)).endTurn();

    leader.step(new Input.SnapshotSent(3, false)).clearEffects().endTurn();
    assertThat(leader.takeEffects()).isEmpty();
    leader.receive(3, new Message.HeartbeatAck(1, 1, 0)).endTurn();
    assertThat(leader.takeEffects()).isEmpty();
    leader
        .tick(OneCore.HEARTBEAT)
        .clearEffects()
        .receive(3, new Message.HeartbeatAck(1, 2, 0))
        .endTurn();
    assertThat(leader.takeEffects()).containsExactly("to 3: snapshot of 4, term 1, boot 1");
  }

  @Test
  void a_snapshot_replaces_the_log_and_is_acknowledged_once_durable() {
    OneCore node = OneCore.withLog(new HardState(1, 0), 1, 1).clearEffects();

    node.receive(2, new Message.InstallSnapshot(2, mark(9, 2), 1));
    assertThat(node.takeEffects())
        .containsExactly("#1 term 2 vote 0", "#2 install 2/9", "FOLLOWER of 2 in term 2");
    node.append(2, 2, 9, 2, 10, OneCore.batch(2, 10, 1));
    assertThat(node.takeEffects()).containsExactly("#3 append 2/10");
    node.persist(2);
    assertThat(node.takeEffects())
        .containsExactly("to 2: AppendAck[term=2, matchIndex=9, commitIndex=9, boot=1]");
    node.persist(3);
    assertThat(node.takeEffects())
        .containsExactly(
            "to 2: AppendAck[term=2, matchIndex=10, commitIndex=10, boot=1]", "apply 10");
  }

  @Test
  void a_snapshot_below_the_commit_index_is_not_installed() {
    OneCore node = OneCore.withLog(new HardState(2, 0), 1, 1, 1);
    node.append(2, 2, 3, 1, 3).clearEffects();

    node.receive(2, new Message.InstallSnapshot(2, mark(2, 1), 1));
    assertThat(node.takeEffects())
        .containsExactly("to 2: AppendAck[term=2, matchIndex=3, commitIndex=3, boot=1]");
    assertThat(node.status().lastIndex()).isEqualTo(3);
  }

  @Test
  void a_snapshot_that_matches_the_log_only_advances_the_commit_index() {
    OneCore node = OneCore.withLog(new HardState(2, 0), 1, 1, 1).clearEffects();

    node.receive(2, new Message.InstallSnapshot(2, mark(2, 1), 1));
    assertThat(node.takeEffects())
        .containsExactly(
            "to 2: AppendAck[term=2, matchIndex=2, commitIndex=2, boot=1]",
            "apply 2",
            "FOLLOWER of 2 in term 2");
    assertThat(node.status().lastIndex()).isEqualTo(3);
  }

  @Test
  void installing_a_snapshot_restores_its_membership() {
    OneCore node = OneCore.of(Membership.NONE);

    node.receive(2, new Message.InstallSnapshot(2, mark(9, 2), 1)).persistAll();
    assertThat(node.status().membership()).isEqualTo(GROUP);
    assertThat(node.core.membershipAt(9)).isEqualTo(GROUP);
    assertThat(node.core.termAt(9)).isEqualTo(2);
  }

  @Test
  void a_new_node_catches_up_by_snapshot_and_entries() {
    CoreCluster group = CoreCluster.of(3, config -> config.retainBytesMax(0)).elect(1);
    for (int i = 0; i < 5; i++) {
      group.propose(1, 2).settle();
    }
    group.nodes.values().forEach(CoreNode::takeSnapshot);
    group.propose(1, 1).settle();
    group.add(4, SnapshotMark.beginning(Membership.NONE));

    group.change(1, new MembershipChange.Join(4));
    group.advance(Duration.ofSeconds(1));
    assertThat(group.node(1).status().membership()).isEqualTo(Membership.of(1, 2, 3, 4));
    assertThat(group.node(4).status().commitIndex())
        .isEqualTo(group.node(1).status().commitIndex());
    assertThat(group.node(4).log()).isEqualTo(group.node(1).log());
    assertThat(group.node(4).appliedBatches.getFirst()).isEqualTo("1/12");
  }

  @Test
  void a_node_that_crashes_before_its_snapshot_is_durable_gets_another() {
    CoreCluster group = CoreCluster.of(3, config -> config.retainBytesMax(0)).elect(1);
    group.isolate(3);
    group.propose(1, 5).settle();
    group.node(1).takeSnapshot();
    group.heal();
    group.advance(Duration.ofMillis(50));
    group.node(3).crash();
    group.node(3).start(false);

    group.advance(Duration.ofSeconds(1));
    assertThat(group.node(3).status().commitIndex()).isEqualTo(6);
    group.node(3).restart();
    assertThat(group.node(3).status().commitIndex()).isEqualTo(6);
  }

  /** Returns a leader that is sending the snapshot at index 4 to node 3. */
  private static OneCore sending(int last) {
    return withoutRetention(last)
        .step(new Input.SnapshotTaken(mark(4, 1)))
        .step(new Input.Unreachable(3))
        .endTurn();
  }

  private static long baseAfter(OneCore leader, long snapshot) {
    return leader.step(new Input.SnapshotTaken(mark(snapshot, 1))).status().baseIndex();
  }

  @Test
  void entries_after_a_snapshot_are_retained_until_its_receiver_has_caught_up() {
    OneCore leader = sending(20);
    assertThat(baseAfter(leader, 8)).isEqualTo(4);
    assertThat(baseAfter(leader.step(new Input.SnapshotSent(3, true)), 9)).isEqualTo(4);
    assertThat(baseAfter(leader.ack(3, 6), 10)).isEqualTo(6);
    assertThat(baseAfter(leader.ack(3, 11), 11)).isEqualTo(11);
    assertThat(baseAfter(leader, 20)).isEqualTo(20);
  }

  @Test
  void a_newer_snapshot_is_sent_if_the_catch_up_limit_is_exceeded() {
    OneCore leader = sending(4);
    Payload.Commands large = new Payload.Commands(1, ByteBuffer.allocate(4 << 20));
    for (int index = 5; index <= 260; index++) {
      leader.step(new Input.Propose(large)).persistAll().ack(2, index);
      assertThat(baseAfter(leader, index)).isEqualTo(index < 260 ? 4 : 260);
    }
    leader.step(new Input.SnapshotSent(3, true)).ack(3, 4).clearEffects().endTurn();
    assertThat(leader.takeEffects()).contains("to 3: snapshot of 260, term 1, boot 1");
  }

  @Test
  void a_leader_with_a_full_disk_retains_no_entries_for_a_catch_up() {
    OneCore leader = sending(9);
    leader.core.room(false);
    assertThat(baseAfter(leader, 8)).isEqualTo(8);
  }
}
