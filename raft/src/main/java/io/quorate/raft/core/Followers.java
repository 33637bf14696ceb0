package io.quorate.raft.core;

import io.quorate.raft.progress.Progress;
import io.quorate.raft.quorum.Ballots.Ballot;
import io.quorate.raft.quorum.JointQuorum;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raft.quorum.VoteResult;
import java.util.Comparator;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The progress of all other members, in the order of their ids. */
final class Followers {
  private static final Comparator<Progress> SUCCESSION =
      Comparator.comparing(Followers::canServe)
          .thenComparingLong(Progress::match)
          .thenComparingInt(Progress::priority);

  private final CoreState state;
  private final IncarnationHandshake starts;
  private NodeIds others = NodeIds.none();
  private Progress[] progress = new Progress[0];
  private NodeIds lost = NodeIds.none();

  Followers(CoreState state, IncarnationHandshake starts) {
    this.state = state;
    this.starts = starts;
    align(state.log.lastIndex() + 1);
  }

  /** Adds new members and removes those that have left. */
  void align(long next) {
    NodeIds members = state.log.membership().members().without(state.self);
    if (members.equals(others)) {
      return;
    }
    Progress[] aligned = new Progress[members.size()];
    for (int i = 0; i < aligned.length; i++) {
      Progress known = of(members.at(i));
      aligned[i] =
          known != null
              ? known
              : new Progress(
                  members.at(i),
                  next,
                  state.config.inflightMessagesMax(),
                  state.config.inflightBytesMax(),
                  state.now);
    }
    others = members;
    progress = aligned;
    for (Progress each : progress) {
      started(each.node());
    }
  }

  /** Only what a member has acknowledged since its latest known start counts. */
  void started(long node) {
    Progress member = of(node);
    long boot = starts.bootOf(node);
    if (member != null && boot != 0 && !starts.isOlder(node)) {
      member.started(boot);
    }
  }

  /** Whether a message comes from the latest start of a member. */
  boolean isLatest(Progress member, long boot) {
    if (member.speaksOf(boot)) {
      return true;
    }
    if (!starts.isOlder(member.node())) {
      starts.onUnannounced(member.node());
      return false;
    }
    member.startsUnannounced();
    return member.speaksOf(boot);
  }

  /** A voter has lost data: it acknowledges nothing until it has been taken in again. */
  void lost(long voter) {
    lost = lost.with(voter);
    Progress member = of(voter);
    if (member != null && state.log.membership().quorum().voters().contains(voter)) {
      member.lost(starts.knownAt(voter));
    }
  }

  /** A member has answered as usual: one that has lost data does not, while it has a vote. */
  void heard(Progress member) {
    member.active(state.now);
    if (!lost.isEmpty()) {
      lost = lost.without(member.node());
    }
  }

  /** The voters that have lost data. */
  NodeIds lostVoters() {
    return lost.filter(state.log.membership().quorum().voters()::contains);
  }

  /** The quorum that decides now. */
  JointQuorum quorum() {
    return state.log.membership().quorum().without(lost);
  }

  /**
   * Whether all members run a release that stores starts, as far as they have ever appeared. Only a
   * new member may not have.
   */
  boolean areNew() {
    NodeIds joining = state.log.membership().promoting();
    for (Progress each : progress) {
      if (!starts.isNew(each.node()) && !joining.contains(each.node())) {
        return false;
      }
    }
    return true;
  }

  /** Whether a member can vote at once. */
  boolean isComplete(long node) {
    Progress member = of(node);
    return member != null && member.isComplete();
  }

  Progress[] all() {
    return progress;
  }

  @Nullable Progress of(long node) {
    for (Progress each : progress) {
      if (each.node() == node) {
        return each;
      }
    }
    return null;
  }

  /** The match index of a member; for this node, the last entry that is durable. */
  long match(long node) {
    if (node == state.self) {
      return state.writes.durableIndex();
    }
    Progress of = of(node);
    return of == null ? 0 : of.match();
  }

  /** The last heartbeat that a member has answered; this node counts as having answered all. */
  long round(long node) {
    if (node == state.self) {
      return Long.MAX_VALUE;
    }
    Progress of = of(node);
    return of == null ? 0 : of.round();
  }

  boolean isActive(long node) {
    if (node == state.self) {
      return true;
    }
    Progress of = of(node);
    return of != null && state.now - of.lastActiveNanos() < state.electionNanos();
  }

  /**
   * The active voter that should lead next: one that can serve, with the most complete log; null if
   * no voter is active.
   */
  @Nullable Progress best() {
    return best(state.log.membership().voters());
  }

  /** The same among these voters. */
  @Nullable Progress best(NodeIds voters) {
    Progress best = null;
    for (Progress each : progress) {
      if (voters.contains(each.node())
          && isActive(each.node())
          && (best == null || SUCCESSION.compare(each, best) > 0)) {
        best = each;
      }
    }
    return best;
  }

  /** Returns whether a member could answer soon after its election. */
  static boolean canServe(Progress member) {
    return member.state() == Progress.State.REPLICATE && member.priority() > CoreState.BEHIND;
  }

  /**
   * The highest priority among the other active voters, one of which would lead next. Inactive ones
   * do not count: an election should not wait for them. This node's own priority if no other voter
   * is active.
   */
  int priorityOfNext() {
    NodeIds voters = state.log.membership().voters();
    boolean found = false;
    int highest = state.config.priority();
    for (Progress each : progress) {
      if (voters.contains(each.node()) && isActive(each.node())) {
        highest = found ? Math.max(highest, each.priority()) : each.priority();
        found = true;
      }
    }
    return highest;
  }

  /** Whether a member has said that its disk is full. */
  boolean isFull(long node) {
    Progress of = of(node);
    return of == null ? !state.hasRoom : of.priority() == CoreState.NO_ROOM;
  }

  /** Whether a member is known to take commands now. */
  boolean takesCommands(long node) {
    return isActive(node) && round(node) > 0 && !isFull(node);
  }

  /** Whether full disks keep commands from being committed. */
  boolean lackRoom() {
    for (Progress each : progress) {
      if (each.priority() == CoreState.NO_ROOM) {
        return !isQuorum(node -> isActive(node) && !isFull(node));
      }
    }
    return false;
  }

  boolean isQuorum(LongPredicate members) {
    return quorum().vote(node -> members.test(node) ? Ballot.YES : Ballot.NO) == VoteResult.WON;
  }
}
