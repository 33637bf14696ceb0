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
  /**
   * The priority of a node without room on its disk; to an earlier release it is just the lowest.
   */
  static final int NO_ROOM = Integer.MIN_VALUE;

  /** The priority of a node whose state machine could not answer soon: the lowest but one. */
  static final int BEHIND = NO_ROOM + 1;

  final CoreConfig config;
  final long self;
  final LogIndex log;
  final Writes writes;
  final long boot;
  private final RandomGenerator random;
  private final long electionNanos;

  /** The effects of the current step; none before the first. */
  @SuppressWarnings("NullAway.Init")
  Effects out;

  /** The time of this step, or of the latest one if that was later. */
  long now;

  /** Never decreases. */
  long term;

  /** The candidate that this node voted for in {@code term}; 0 for none. */
  long vote;

  /** The leader of {@code term}; 0 while it is not known. */
  long leader;

  Role role = Role.FOLLOWER;

  /** The last entry known to be committed. Never decreases; never before the snapshot. */
  long commitIndex;

  /**
   * The last entry the runtime was told to apply. Never before the snapshot, never after the commit
   * index.
   */
  long applyIndex;

  /** The latest snapshot; the log begins at it or before. */
  SnapshotMark snapshot;

  /** Whether entries that were acknowledged may be missing. */
  boolean inDoubt;

  /** Whether the disk takes commands. */
  boolean hasRoom = true;

  /** Whether the state machine is restoring, or far behind in applying. */
  boolean isMachineBehind;

  /** Whether the state machine has been unable to answer for so long that a leader hands over. */
  boolean isMachineStuck;

  /** Whether the disk has failed. */
  boolean failed;

  /** Whether a candidate that lacks entries of this node has asked for its vote. */
  boolean isAsked;

  /** When the leader's last message came, or this node started. */
  long heardNanos;

  /** When to campaign. */
  long electionDeadline;

  /** The highest priority of a voter that could lead next, from the leader's last heartbeat. */
  int nextPriority;

  private RoleChange told = new RoleChange(Role.FOLLOWER, -1, 0);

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
    heardNanos = now;
    nextPriority = config.priority();
    restartElectionClock();
  }

  long electionNanos() {
    return electionNanos;
  }

  int priority() {
    // A leader keeps its priority: under load it would otherwise hand over at every short delay.
    boolean isLastChoice = isMachineBehind && role != Role.LEADER;
    return !hasRoom ? NO_ROOM : isLastChoice ? BEHIND : Math.max(config.priority(), BEHIND + 1);
  }

  /**
   * A node whose state machine is behind lets all others campaign first. Delays never affect
   * safety.
   */
  boolean isElectionDue() {
    boolean yields = isMachineBehind && log.membership().voters().size() > 1;
    return now - electionDeadline >= (yields ? 3 * electionNanos : 0);
  }

  /** Whether this node may become leader. */
  boolean mayLead() {
    return !inDoubt && !failed && isWanted() && !isStalled();
  }

  /**
   * Whether this node is a voter, or one whose removal is not committed yet: until then the others
   * may lack entries that they get only if this node leads (thesis §4.2.2). The same holds for one
   * that knows of no vote, but was asked for it by a candidate that lacks its entries.
   */
  private boolean isWanted() {
    return isAsked
        || log.membership().quorum().voters().contains(self)
        || (log.membershipIndex() > commitIndex
            && log.membershipAt(commitIndex).quorum().voters().contains(self));
  }

  /** Whether the oldest pending write has taken longer than {@link CoreConfig#diskStallLimit}. */
  boolean isStalled() {
    return now - writes.oldestSince(now) > config.diskStallLimit().toNanos();
  }

  void restartElectionClock() {
    long patience = priority() < nextPriority ? electionNanos : 0;
    electionDeadline = now + electionNanos + patience + random.nextLong(electionNanos);
  }

  /** The leader of this term is alive. */
  void heard() {
    isAsked = false;
    heardNanos = now;
    restartElectionClock();
  }

  /**
   * Whether votes are denied because this node hears from a leader: §6 of the paper, §4.2.3 of the
   * thesis.
   */
  boolean isLeaderProtected() {
    boolean recently = now - heardNanos < electionNanos;
    // With leases, a restarted node may have answered a heartbeat before the restart: that leader's
    // lease still holds, although this node does not know the leader any more.
    return recently && (leader != 0 || config.leases() == CoreConfig.Leases.ON);
  }

  /** Enters a higher term, or stays in this one; not as its leader. */
  void become(Role next, long nextTerm, long nextVote, long nextLeader) {
    Invariant.require(nextTerm >= term, "the term decreases", nextTerm, term);
    boolean isChanged = nextTerm > term || nextVote != vote;
    Invariant.require(
        !isChanged || nextTerm > term || vote == 0, "a second vote in one term", nextVote, vote);
    role = next;
    leader = nextLeader;
    term = nextTerm;
    vote = nextVote;
    restartElectionClock();
    if (isChanged) {
      // Last, since a failed disk ends this step here.
      out.hardState(writes.hardState(now), new HardState(term, vote));
    }
  }

  /** Reports the role, if it has changed since the last report. */
  void tellRole() {
    if (told.role() != role || told.term() != term || told.leader() != leader) {
      told = new RoleChange(role, term, leader);
      out.role(told);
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
   * Whether a log with this last entry is at least as up to date as this node's: §5.4.1 of the
   * paper.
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
