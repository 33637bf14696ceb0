package io.quorate.raft.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.RaftException;
import io.quorate.raft.core.Refusal;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.RoleChange;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.quorum.NodeIds;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that pending membership changes and leadership transfers always complete their futures. */
class OperationsTest {
  private static final Membership THREE = Membership.of(1, 2, 3);

  private final Operations operations = new Operations();

  private static EntryBatch entry(long term, long index, Membership members) {
    return new EntryBatch(term, index, new Payload.Configuration(members));
  }

  private CompletableFuture<Membership> change(MembershipChange wanted, EntryBatch begin) {
    CompletableFuture<Membership> result = new CompletableFuture<>();
    operations.changing(List.of(wanted), result, why -> {});
    operations.appended(begin);
    operations.stepIsOver();
    return result;
  }

  private CompletableFuture<Void> transfer() {
    CompletableFuture<Void> result = new CompletableFuture<>();
    operations.transferring(
        result, why -> result.completeExceptionally(new RaftException.Refused(why, 0)));
    operations.stepIsOver();
    return result;
  }

  @Test
  void a_change_that_awaits_a_promotion_completes_despite_a_later_change() {
    Membership waiting = Membership.of(NodeIds.of(1, 2, 3), NodeIds.of(4)).promoting(4);
    var voter = change(new MembershipChange.AddVoter(4), entry(1, 5, waiting));
    operations.committed(entry(1, 5, waiting), 0);

    Membership more = Membership.of(NodeIds.of(1, 2, 3), NodeIds.of(4, 5)).promoting(4);
    var learner = change(new MembershipChange.AddLearner(5), entry(1, 6, more));
    operations.committed(entry(1, 6, more), 0);
    assertThat(learner).isCompletedWithValue(more);
    assertThat(voter).isNotDone();
    operations.tick(11_000_000_000L);
    assertThat(voter).isCompletedWithValue(more);
  }

  @Test
  void a_change_covered_by_a_snapshot_succeeds_or_has_an_unknown_outcome() {
    var done = change(new MembershipChange.Remove(4), entry(3, 100, THREE));
    var unknown = change(new MembershipChange.AddLearner(5), entry(3, 101, THREE));
    var later = change(new MembershipChange.AddLearner(6), entry(3, 900, THREE));
    operations.restored(new SnapshotMark(500, 4, THREE), 0);
    assertThat(done).isCompletedWithValue(THREE);
    assertThat(unknown)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(RaftException.Unknown.class);
    assertThat(later).isNotDone();
    operations.committed(entry(4, 501, THREE), 0);
    assertThat(later)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(RaftException.Superseded.class);
  }

  @Test
  void a_repeated_transfer_request_completes_for_both_callers() {
    CompletableFuture<Void> first = transfer();
    CompletableFuture<Void> second = transfer();
    operations.roleChanged(new RoleChange(Role.FOLLOWER, 2, 0), 1);
    assertThat(first).isNotDone();
    operations.roleChanged(new RoleChange(Role.FOLLOWER, 2, 2), 1);
    assertThat(first).isCompleted();
    assertThat(second).isCompleted();
  }

  @Test
  void a_transfer_fails_if_this_node_is_reelected() {
    CompletableFuture<Void> transfer = transfer();
    operations.roleChanged(new RoleChange(Role.FOLLOWER, 2, 0), 1);
    operations.roleChanged(new RoleChange(Role.LEADER, 3, 1), 1);
    assertThat(transfer)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining(Refusal.TRANSFER_TIMED_OUT.name());
  }
}
