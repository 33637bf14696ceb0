package io.quorate.raft.core;

import io.quorate.raft.progress.Progress;
import org.jspecify.annotations.Nullable;

/**
 * Leadership transfer (thesis §3.10): the leader rejects new proposals, brings the target's log up
 * to date and then sends it {@link Message.TimeoutNow}, which starts an election immediately. A
 * transfer is triggered by a request, a stuck state machine, a stalled or full disk, or a voter of
 * higher priority that has caught up.
 */
final class LeadershipTransfer {
  private final CoreState state;
  private final Followers followers;
  private final Lease lease;

  /** The target; 0 while no transfer is in progress. */
  private long to;

  private boolean isTimeoutNowSent;
  private long deadline;

  /**
   * The earliest time of the next automatic transfer, which provides a backoff after a failed
   * attempt.
   */
  private long nextAttempt;

  LeadershipTransfer(CoreState state, Followers followers, Lease lease) {
    this.state = state;
    this.followers = followers;
    this.lease = lease;
    nextAttempt = state.now + state.electionNanos();
  }

  boolean isInProgress() {
    return to != 0;
  }

  void begin(long wanted) {
    Progress target = wanted == 0 ? followers.best() : followers.of(wanted);
    if (target == null || !state.log.membership().voters().contains(target.node())) {
      state.out.refused(Refusal.BAD_TRANSFEREE);
      return;
    }
    if (to != target.node()) {
      start(target);
    }
  }

  private void start(Progress target) {
    to = target.node();
    isTimeoutNowSent = false;
    deadline = state.now + state.electionNanos();
    caughtUp(target);
  }

  /** Sends {@code TimeoutNow} if this follower is the target and its log is up to date. */
  void caughtUp(@Nullable Progress progress) {
    if (progress != null && progress.node() == to && progress.match() == state.log.lastIndex()) {
      sendTimeoutNow();
    }
  }

  private void sendTimeoutNow() {
    if (!isTimeoutNowSent) {
      isTimeoutNowSent = true;
      lease.revoke();
      state.send(to, new Message.TimeoutNow(state.term));
    }
  }

  /**
   * Sends {@code TimeoutNow} to the best successor without waiting for it to catch up, because this
   * node cannot stay leader. This spares the group an election timeout.
   */
  void leave() {
    Progress best = followers.best();
    if (to == 0 && best != null) {
      start(best);
      sendTimeoutNow();
    }
  }

  /**
   * Aborts a transfer that has timed out, and reacts to a stalled disk; returns whether this node
   * may stay leader.
   */
  boolean tick() {
    if (to != 0 && state.now - deadline >= 0) {
      to = 0;
      nextAttempt = state.now + 4 * state.electionNanos();
      state.out.refused(Refusal.TRANSFER_TIMED_OUT);
    }
    if (!state.isStalled()) {
      return true;
    }
    long waited = state.now - state.writes.oldestSince(state.now);
    if (waited > 2 * state.config.diskStallLimit().toNanos()) {
      return false;
    }
    // Entries that are not durable here may be durable on the others: the voter with the most
    // complete log has them.
    leave();
    return true;
  }

  /**
   * Transfers leadership to a voter whose state machine is keeping up. If a command is slow on
   * every node, there is no such voter, and an election would not help.
   */
  void toVoterThatCanServe() {
    Progress best = followers.best();
    if (to == 0
        && best != null
        && state.now - nextAttempt >= 0
        && best.round() > 0
        && Followers.canServe(best)) {
      start(best);
    }
  }

  void toHigherPriority() {
    Progress best = followers.best();
    if (to == 0
        && best != null
        && state.now - nextAttempt >= 0
        && best.priority() > state.priority()
        && best.match() == state.log.lastIndex()) {
      start(best);
    }
  }

  /**
   * Transfers leadership away from a full disk, provided that the other voters can commit without
   * this node. Otherwise it stays leader and continues to serve reads.
   */
  void toVoterWithDiskSpace() {
    Progress best =
        followers.best(state.log.membership().voters().filter(followers::acceptsCommands));
    if (to == 0
        && best != null
        && state.now - nextAttempt >= 0
        && followers.isQuorum(followers::acceptsCommands)) {
      start(best);
    }
  }
}
