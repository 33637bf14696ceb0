package io.quorate.raft.core;

import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.LogIndex;
import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import java.util.random.RandomGenerator;

/**
 * The state that all parts of the core share: term, vote, role, log, commit index and pending
 * writes.
 */
final class CoreState {
  /** The election priority that signals a full disk; the lowest. */
  static final int NO_ROOM = Integer.MIN_VALUE;

  /** The election priority that signals a lagging state machine; the second lowest. */
  static final int BEHIND = NO_ROOM + 1;

  final CoreConfig config;
  final long self;
  final LogIndex log;
  final Writes writes;
  final long boot;
  private final RandomGenerator random;
  private final long electionNanos;

  /** Receives the effects of the current step; null before the first step. */
  @SuppressWarnings("NullAway.Init")
  Effects out;

  /** The time of the current step in nanoseconds. Never decreases, even if the clock does. */
  long now;

  /** The current term. Never decreases. */
  long term;

  /** The candidate that this node voted for in {@code term}; 0 for none. */
  long vote;

  /** The leader of {@code term}; 0 while it is not known. */
  long leader;

  Role role = Role.FOLLOWER;

  /** The last entry known to be committed. Never decreases; never before the snapshot. */
  long commitIndex;

  /**
   * The last index passed to {@link Effects#apply}. Invariant: {@code snapshot.index() <=
   * applyIndex <= commitIndex}.
   */
  long applyIndex;

  /** The latest snapshot; the log begins at it or before. */
  SnapshotMark snapshot;

  // These flags are independent of each other. For safety, a node never campaigns while inDoubt or
  // failed (see mayLead). A full disk or a slow state machine affects only liveness: it makes the
  // node a worse choice of leader. isAskedByStaleCandidate lasts until a leader makes contact.

  /** Whether entries that were acknowledged may be missing. */
  boolean inDoubt;

  /** Whether the disk has space for new commands. */
  boolean hasRoom = true;

  /** Whether the state machine is restoring, or far behind in applying. */
  boolean isMachineBehind;

  /**
   * Whether the state machine has been unresponsive for so long that a leader should transfer
   * leadership.
   */
  boolean isMachineStuck;

  /** Whether the disk has failed. */
  boolean failed;

  /** Whether a candidate that lacks entries of this node has asked for its vote. */
  boolean isAskedByStaleCandidate;

  /** When the last message from the leader arrived; initially the start time of this node. */
  long leaderContactNanos;

  /** When the election timeout expires. */
  long electionDeadline;

  /** The highest priority of a voter that could lead next, from the leader's last heartbeat. */
  int nextPriority;

  private RoleChange reportedRole = new RoleChange(Role.FOLLOWER, -1, 0);

  CoreState(CoreConfig config, Restored restored, RandomGenerator random, long now) {
    this.config = config;
    this.random = random;
    this.now = now;
    self = config.self();
    log = restored.log();
    writes = new Writes(log.lastIndex());
    boot = restored.boot();
    term = restored.hardState().term();
    vote = restored.hardState().vote();
    snapshot = restored.snapshot();
    commitIndex = snapshot.index();
    applyIndex = snapshot.index();
    inDoubt = restored.inDoubt() || restored.starts().lost();
    electionNanos = config.electionTimeout().toNanos();
    leaderContactNanos = now;
    nextPriority = config.priority();
    resetElectionTimer();
  }

  long electionNanos() {
    return electionNanos;
  }

  int priority() {
    // A leader keeps its priority, or every short apply lag under load would trigger a leadership
    // transfer.
    boolean isLastChoice = isMachineBehind && role != Role.LEADER;
    return !hasRoom ? NO_ROOM : isLastChoice ? BEHIND : Math.max(config.priority(), BEHIND + 1);
  }

  /**
   * Returns whether to start an election. A node with a lagging state machine waits three more
   * election timeouts so that the others campaign first. Timing affects only liveness, never
   * safety.
   */
  boolean isElectionDue() {
    boolean yields = isMachineBehind && log.membership().voters().size() > 1;
    return now - electionDeadline >= (yields ? 3 * electionNanos : 0);
  }

  /** Whether this node may become leader. */
  boolean mayLead() {
    return !inDoubt && !failed && isEligible() && !isStalled();
  }

  /**
   * Returns whether the membership allows this node to campaign.
   *
   * <p>Besides a voter, that includes a node whose removal is not committed yet: it may hold
   * entries that the remaining voters lack, and be the only node that can win (thesis §4.2.2). It
   * also includes a non-voter that received a pre-vote request from a candidate with a less
   * up-to-date log. That candidate counts this node as a voter but can never get its vote, so the
   * group could otherwise stay leaderless. A node that knows no voters never campaigns, because it
   * would win without a vote.
   */
  private boolean isEligible() {
    return (isAskedByStaleCandidate && !log.membership().voters().isEmpty())
        || log.membership().quorum().voters().contains(self)
        || (log.membershipIndex() > commitIndex
            && log.membershipAt(commitIndex).quorum().voters().contains(self));
  }

  /** Whether the oldest pending write has taken longer than {@link CoreConfig#diskStallLimit}. */
  boolean isStalled() {
    return now - writes.oldestSince(now) > config.diskStallLimit().toNanos();
  }

  void resetElectionTimer() {
    long priorityDelay = priority() < nextPriority ? electionNanos : 0;
    electionDeadline = now + electionNanos + priorityDelay + random.nextLong(electionNanos);
  }

  /** Records a message from the current leader, and resets the election timer. */
  void recordLeaderContact() {
    isAskedByStaleCandidate = false;
    leaderContactNanos = now;
    resetElectionTimer();
  }

  /**
   * Returns whether to ignore candidates because a leader was in contact within the last election
   * timeout. This leader stickiness keeps removed or partitioned nodes from deposing a healthy
   * leader (paper §6, thesis §4.2.3). The safety of a {@link Lease} also depends on it.
   */
  boolean isLeaderProtected() {
    boolean recently = now - leaderContactNanos < electionNanos;
    // With leases, this node may have acknowledged a heartbeat just before it restarted. That
    // leader's lease is still valid, although the leader's id was lost in the restart.
    return recently && (leader != 0 || config.leases() == CoreConfig.Leases.ON);
  }

  /**
   * Changes the role, term, vote and leader, and persists the term and vote if they changed.
   *
   * <p>The term never decreases, and a vote never changes within a term. A second vote could give
   * two candidates a majority in the same term, which violates Election Safety (paper §5.2).
   */
  void become(Role next, long nextTerm, long nextVote, long nextLeader) {
    Invariant.require(nextTerm >= term, "the term decreases", nextTerm, term);
    boolean isChanged = nextTerm > term || nextVote != vote;
    Invariant.require(
        !isChanged || nextTerm > term || vote == 0, "a second vote in one term", nextVote, vote);
    role = next;
    leader = nextLeader;
    term = nextTerm;
    vote = nextVote;
    resetElectionTimer();
    if (isChanged) {
      // Write last: a disk failure throws here, and the in-memory state must already be
      // consistent.
      out.hardState(writes.hardState(now), new HardState(term, vote));
    }
  }

  /** Reports the role, if it has changed since the last report. */
  void reportRole() {
    if (reportedRole.role() != role
        || reportedRole.term() != term
        || reportedRole.leader() != leader) {
      reportedRole = new RoleChange(role, term, leader);
      out.role(reportedRole);
    }
  }

  void append(Payload payload) {
    append(new EntryBatch(term, log.lastIndex() + 1, payload));
  }

  void append(EntryBatch batch) {
    log.append(batch);
    out.append(writes.append(batch.lastIndex(), now), batch);
  }

  void truncate(long firstIndex) {
    Invariant.require(
        firstIndex > commitIndex, "committed entries are truncated", firstIndex, commitIndex);
    log.truncateFrom(firstIndex);
    out.truncate(writes.truncate(firstIndex, now), firstIndex);
  }

  void commitTo(long index) {
    if (index > commitIndex) {
      Invariant.require(
          index <= log.lastIndex(), "the commit index is beyond the log", index, log.lastIndex());
      commitIndex = index;
    }
  }

  /** Lets the runtime apply the entries that are committed and durable here. */
  void advanceApply() {
    long index = Math.min(commitIndex, writes.durableIndex());
    if (index > applyIndex) {
      applyIndex = index;
      out.apply(index);
    }
  }

  /**
   * Returns whether a candidate's log, which ends with the given entry, is at least as up to date
   * as this node's.
   *
   * <p>This is the election restriction (paper §5.4.1). A committed entry is stored on a majority,
   * and every election quorum overlaps that majority, so a candidate that lacks the entry cannot
   * win and overwrite it (Leader Completeness).
   */
  boolean isUpToDate(long lastIndex, long lastTerm) {
    return lastTerm > log.lastTerm()
        || (lastTerm == log.lastTerm() && lastIndex >= log.lastIndex());
  }

  /**
   * Sends a message once the current term and vote are durable. For messages that do not depend on
   * other writes.
   */
  void send(long to, Message message) {
    writes.sendInTerm(to, message, out);
  }

  /** Sends a message once all writes so far are durable. */
  void sendDurably(long to, Message message) {
    writes.sendDurably(to, message, out);
  }
}
