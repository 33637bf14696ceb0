package io.quorate.raft.internal.replica;

import io.quorate.raft.RaftException;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a membership change from its first configuration entry until the caller's future is
 * completed.
 *
 * <p>If a change adds a voter that has never responded and also removes one, the new node joins as
 * a learner first, and the old one is removed once the new one has caught up.
 */
final class AwaitedChange {
  /**
   * How long to wait for new voters to catch up before completing the future with a membership in
   * which they are not voters yet.
   */
  private static final long PROMOTION_TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

  private final List<MembershipChange> requested;
  private final CompletableFuture<Membership> result;
  private final long term;
  private final long index;

  /** Whether the first configuration entry of the change is committed. */
  private boolean isCommitted;

  /** The latest committed membership, while it reflects only part of the requested change. */
  private @Nullable Membership partial;

  private long partialSince;

  AwaitedChange(
      List<MembershipChange> requested, CompletableFuture<Membership> result, EntryBatch begin) {
    this.requested = requested;
    this.result = result;
    this.term = begin.term();
    this.index = begin.firstIndex();
  }

  /** Handles a committed batch; returns whether the future is now complete. */
  boolean committed(EntryBatch batch, long nowNanos) {
    if (!isCommitted) {
      if (batch.firstIndex() == index && batch.term() == term) {
        isCommitted = true;
      } else if (batch.term() > term) {
        fail(new RaftException.Superseded(index));
        return true;
      }
    }
    return isCommitted
        && batch.payload() instanceof Payload.Configuration(Membership members)
        && completeIfDone(members, nowNanos);
  }

  /** Handles an installed snapshot; returns whether the future is now complete. */
  boolean restored(SnapshotMark mark, long nowNanos) {
    if (completeIfDone(mark.membership(), nowNanos)) {
      return true;
    }
    if (!isCommitted && index <= mark.index()) {
      fail(
          new RaftException.Unknown(
              "this node fell behind and restored a snapshot up to entry " + mark.index(), null));
      return true;
    }
    return false;
  }

  private boolean completeIfDone(Membership members, long nowNanos) {
    if (members.isJoint()) {
      return false;
    }
    if (requested.stream().allMatch(each -> isDone(each, members))) {
      result.complete(members);
      return true;
    }
    if (isCommitted) {
      partialSince = partial == null ? nowNanos : partialSince;
      partial = members;
    }
    return false;
  }

  private static boolean isDone(MembershipChange change, Membership members) {
    long node = change.node();
    return switch (change) {
      case MembershipChange.AddVoter voter -> members.voters().contains(node);
      case MembershipChange.Remove remove -> !members.members().contains(node);
      case MembershipChange.AddLearner learner -> members.learners().contains(node);
      case MembershipChange.Join join -> members.members().contains(node);
    };
  }

  /**
   * Completes the future with the partial membership if the wait for new voters has timed out;
   * returns whether it did.
   */
  boolean completeIfOverdue(long nowNanos) {
    Membership known = partial;
    if (known == null || nowNanos - partialSince <= PROMOTION_TIMEOUT_NANOS) {
      return false;
    }
    result.complete(known);
    return true;
  }

  void fail(RaftException why) {
    result.completeExceptionally(why);
  }
}
