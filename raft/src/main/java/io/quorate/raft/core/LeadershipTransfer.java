package io.quorate.raft.core;

import io.quorate.raft.progress.Progress;
import org.jspecify.annotations.Nullable;

/**
 * Leadership transfer (thesis §3.10): the leader refuses new proposals, brings the target up to
 * date and then tells it to campaign at once. Started by a request, by a stuck state machine, by a
 * disk that hangs or is full, or because a voter of higher priority has caught up.
 */
final class LeadershipTransfer {
  private final CoreState state;
  private final Followers followers;
  private final Lease lease;

  /** The target; 0 while no transfer is in progress. */
  private long to;

  private boolean told;
  private long deadline;

  /**
   * The earliest time of the next transfer to a voter of higher priority: a failed attempt is not
   * repeated at once.
   */
  private long nextAttempt;

  LeadershipTransfer(CoreState state, Followers followers, Lease lease) {
    this.state = state;
    this.followers = followers;
    this.lease = lease;
    nextAttempt = state.now + state.electionNanos();
  }

  boolean isUnderWay() {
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
    told = false;
    deadline = state.now + state.electionNanos();
    caughtUp(target);
  }

  /** Tells the target to campaign once its log is complete. */
  void caughtUp(@Nullable Progress progress) {
    if (progress != null && progress.node() == to && progress.match() == state.log.lastIndex()) {
      tell();
    }
  }

  private void tell() {
    if (!told) {
      told = true;
      lease.giveUp();
      state.send(to, new Message.TimeoutNow(state.term));
    }
  }

  /**
   * Tells the voter with the most complete log to campaign at once, because this node cannot stay
   * leader. The group need not wait for an election timeout.
   */
  void leave() {
    Progress best = followers.best();
    if (to == 0 && best != null) {
      start(best);
      tell();
    }
  }

  /** Ends an attempt that took too long; returns whether this node may stay leader. */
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

  /** If a command is slow on every node, no voter can serve, and an election would not help. */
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

  /** Only where the others can commit without this node; otherwise it stays, and serves reads. */
  void toVoterWithRoom() {
    Progress best =
        followers.best(state.log.membership().voters().filter(followers::takesCommands));
    if (to == 0
        && best != null
        && state.now - nextAttempt >= 0
        && followers.isQuorum(followers::takesCommands)) {
      start(best);
    }
  }
}
