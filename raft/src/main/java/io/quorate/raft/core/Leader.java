package io.quorate.raft.core;

import static io.quorate.raft.core.Refusal.CHANGE_IN_PROGRESS;
import static io.quorate.raft.core.Refusal.NOT_READY;
import static io.quorate.raft.core.Refusal.TOO_MUCH_UNCOMMITTED;
import static io.quorate.raft.core.Refusal.TRANSFERRING;

import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.progress.Progress;

/**
 * The leader's part of the protocol. Created when an election is won, dropped when the term ends.
 */
final class Leader {
  private final CoreState state;
  private final Reads reads;
  private final IncarnationHandshake starts;
  private final Lease lease;
  final Followers followers;
  private final Reconfiguration reconfiguration;
  private final LeadershipTransfer handover;

  /** The first entry of this term: reads and membership changes wait until it is committed. */
  private final long firstOfTerm;

  private long round;
  private long nextHeartbeat;

  /** When followers were last told the commit index, or are about to be by the next entries. */
  private long noticedAt;

  /**
   * The last entry that had been appended at the end of a turn, and when there last was a new one.
   */
  private long seenIndex;

  private long seenAt;

  Leader(CoreState state, Reads reads, IncarnationHandshake starts) {
    this.state = state;
    this.reads = reads;
    this.starts = starts;
    followers = new Followers(state, starts);
    lease = new Lease(state);
    handover = new LeadershipTransfer(state, followers, lease);
    reconfiguration = new Reconfiguration(state, followers);
    firstOfTerm = state.log.lastIndex() + 1;
    state.append(new Payload.NewTerm());
    if (starts.isAlone()) {
      reconfiguration.beginAlone();
    }
    heartbeat();
  }

  /** Whether an entry of this term is committed. */
  boolean isReady() {
    return state.commitIndex >= firstOfTerm;
  }

  void propose(Payload.Commands commands) {
    long waiting = state.log.bytes(state.commitIndex + 1, state.log.lastIndex());
    if (handover.isUnderWay()) {
      state.out.refused(TRANSFERRING);
    } else if (!state.log.membership().members().contains(state.self)) {
      state.out.refused(Refusal.NOT_LEADER);
    } else if (followers.lackRoom()) {
      state.out.refused(Refusal.NO_ROOM);
    } else if (waiting > 0
        && waiting + commands.sizeBytes() + EntryBatch.OVERHEAD_BYTES
            > state.config.uncommittedBytesMax()) {
      state.out.refused(TOO_MUCH_UNCOMMITTED);
    } else {
      state.append(commands);
    }
  }

  void change(Input.ChangeMembership change) {
    if (handover.isUnderWay()) {
      state.out.refused(TRANSFERRING);
    } else if (!isReady()) {
      state.out.refused(NOT_READY);
    } else if (reconfiguration.isUnderWay()) {
      state.out.refused(CHANGE_IN_PROGRESS);
    } else {
      reconfiguration.ask(change.changes());
    }
  }

  void transfer(long to) {
    handover.begin(to);
  }

  void onAck(long from, Message.AppendAck ack) {
    Progress progress = followers.of(from);
    if (progress == null || !followers.isLatest(progress, ack.boot())) {
      return;
    }
    followers.heard(progress);
    if (ack.matchIndex() > state.log.lastIndex()) {
      Invariant.require(
          false, "acknowledged beyond the log", ack.matchIndex(), state.log.lastIndex());
    }
    progress.acknowledged(ack.matchIndex(), ack.commitIndex());
    if (progress.state() == Progress.State.SNAPSHOT && progress.match() >= state.log.baseIndex()) {
      progress.probeFrom(progress.match() + 1);
      progress.acknowledged(ack.matchIndex(), ack.commitIndex());
    }
    if (isComplete(ack)) {
      progress.completed();
    }
    handover.caughtUp(progress);
    advanceCommit();
    promote(progress);
  }

  private void promote(Progress learner) {
    if (isReady() && !handover.isUnderWay()) {
      reconfiguration.promote(learner);
    }
  }

  /**
   * Whether a message with a commit index of this term has reached the follower together with all
   * entries up to there: that ends its doubt ({@link Restored#inDoubt}), so that it can vote.
   */
  private boolean isComplete(Message.AppendAck ack) {
    return ack.commitIndex() >= firstOfTerm
        && (ack.commitIndex() < ack.matchIndex() || ack.commitIndex() >= state.commitIndex);
  }

  /**
   * Whether a member that has lost data is in a later term. It sends no other message that would
   * tell, and only a leader of its term or a later one can take it in again.
   */
  boolean isOutdatedBy(long from, StartMessage.Started started) {
    return started.lost() && started.term() > state.term && followers.of(from) != null;
  }

  /** A node has started: what it acknowledged before does not count. */
  void onStarted(long from, StartMessage.Started started) {
    followers.started(from);
    Progress progress = followers.of(from);
    if (progress != null) {
      progress.tookIn(started.since());
    }
    if (isReady() && starts.awaitsEntry(from)) {
      reconfiguration.commitMore(from);
    }
    if (!started.lost() || progress == null || isLate(started, progress)) {
      return;
    }
    if (started.since() == 0) {
      followers.lost(from);
      advanceCommit();
    }
    if (isReady() && !handover.isUnderWay()) {
      reconfiguration.takeInAgain(from, started.since());
    }
  }

  /**
   * Whether a node may have said that it lost data before it was taken in again. While it has a
   * vote, it answers each heartbeat either with that or as usual. Once it knows since when it had
   * none, it does not say any more that it does not know.
   */
  private boolean isLate(StartMessage.Started started, Progress progress) {
    long answered =
        started.since() == 0
            ? Math.max(progress.round(), progress.tookInRound()) + 1
            : Math.max(1, progress.round());
    return started.term() != state.term || started.round() < answered;
  }

  void onReject(long from, Message.AppendReject reject) {
    Progress progress = followers.of(from);
    if (progress == null || !followers.isLatest(progress, reject.boot())) {
      return;
    }
    followers.heard(progress);
    // If the follower's log ends before the first entry that is left here, no entry can match.
    long common =
        reject.hintIndex() < state.log.baseIndex()
            ? reject.hintIndex()
            : state.log.lastNotAbove(reject.hintIndex(), reject.hintTerm());
    long next = common + 1;
    // Entries are sent in whole batches: a follower that matches inside one of our batches has a
    // different batch there, so go back to where ours begins.
    if (next <= state.log.lastIndex() && next > state.log.baseIndex()) {
      next = state.log.batchFirst(next);
    }
    progress.rejected(reject.previousIndex(), next);
    if (reject.previousIndex() == 0) {
      progress.nudge();
    }
  }

  void onHeartbeatAck(long from, Message.HeartbeatAck ack) {
    Progress progress = followers.of(from);
    if (progress == null) {
      return;
    }
    followers.heard(progress);
    progress.heartbeatAnswered(
        ack.round(), ack.priority(), state.log.lastIndex(), state.commitIndex);
    confirmRounds();
    // Another change may have been under way when it had caught up.
    promote(progress);
  }

  private void confirmRounds() {
    long confirmed = followers.quorum().committed(followers::round);
    lease.confirmed(Math.min(confirmed, round));
    reads.confirmed(confirmed);
  }

  void onSnapshotSent(long to, boolean delivered) {
    Progress progress = followers.of(to);
    if (progress != null) {
      progress.snapshotSent(delivered);
    }
  }

  void onUnreachable(long node) {
    Progress progress = followers.of(node);
    if (progress != null && progress.state() == Progress.State.REPLICATE) {
      progress.probeFrom(progress.match() + 1);
    }
  }

  /**
   * Advances the commit index to the last entry that a quorum has, if it is of this term; §5.4.2 of
   * the paper.
   */
  void advanceCommit() {
    long agreed = followers.quorum().committed(followers::match);
    if (agreed > state.commitIndex && state.log.term(agreed) == state.term) {
      state.commitTo(agreed);
      reconfiguration.committed();
      if (starts.isAlone() && !reconfiguration.isUnderWay()) {
        starts.endAlone(); // Not before: after a crash, the log may not have the membership.
      }
    }
  }

  /** Runs the timers that are due; returns whether this node may stay leader. */
  boolean tick() {
    if (state.now - nextHeartbeat >= 0) {
      heartbeat();
    }
    // Checked on every tick, not with the heartbeats: heartbeats that confirm reads postpone the
    // regular ones for as long as reads come.
    if (!hearsQuorum()) {
      return false;
    }
    state.heardNanos = state.now;
    if (state.isMachineStuck) {
      handover.toVoterThatCanServe();
    } else if (state.hasRoom) {
      handover.toHigherPriority();
    } else {
      handover.toVoterWithRoom();
    }
    return handover.tick();
  }

  private boolean hearsQuorum() {
    return followers.isQuorum(followers::isActive);
  }

  private void heartbeat() {
    round++;
    nextHeartbeat = state.now + state.config.heartbeatInterval().toNanos();
    lease.sent(round);
    int priority = followers.priorityOfNext();
    state.nextPriority = priority;
    for (Progress each : followers.all()) {
      each.heartbeatSent(round);
      state.send(each.node(), new Message.Heartbeat(state.term, round, priority));
    }
  }

  /** Sends the entries and reads of this turn; returns whether this node may stay leader. */
  boolean endOfTurn() {
    if (reads.needsRound() && isReady()) {
      if (lease.isHeld()) {
        reads.answerAll();
      } else {
        heartbeat();
        reads.begin(round);
      }
    }
    if (reads.hasRounds()) {
      confirmRounds();
    }
    boolean tell =
        reads.takeOthersAnswered()
            || state.now - noticedAt >= state.config.commitNoticeDelay().toNanos();
    for (Progress each : followers.all()) {
      replicate(each, tell);
    }
    if (isInStream() || tell) {
      noticedAt = state.now;
    }
    if (reconfiguration.isOut()) {
      handover.leave();
      return false;
    }
    return true;
  }

  /**
   * Whether this turn has appended entries soon after others. The next ones are then expected as
   * soon, and will carry the commit index of these.
   */
  private boolean isInStream() {
    if (state.log.lastIndex() == seenIndex) {
      return false;
    }
    boolean isSoon = state.now - seenAt < state.config.commitNoticeDelay().toNanos();
    seenIndex = state.log.lastIndex();
    seenAt = state.now;
    return isSoon;
  }

  /** Sends entries to a follower, as many as its window allows. */
  private void replicate(Progress to, boolean tell) {
    if (to.needsNudge()) {
      send(to, to.next() - 1);
    }
    while (!to.isPaused()) {
      if (to.next() <= state.log.baseIndex()) {
        sendSnapshot(to);
        return;
      }
      if (to.next() > state.log.lastIndex()) {
        boolean news = to.sentCommit() < state.commitIndex && tell;
        if (to.state() == Progress.State.PROBE || news) {
          send(to, to.next() - 1);
        }
        return;
      }
      send(to, state.log.lastWithin(to.next(), state.config.messageBytesMax()));
    }
  }

  private void send(Progress to, long last) {
    long previous = to.next() - 1;
    if (previous < state.log.baseIndex()) {
      sendSnapshot(to);
      return;
    }
    state.out.sendAppend(
        to.node(),
        state.term,
        previous,
        state.log.term(previous),
        last,
        state.commitIndex,
        to.boot());
    to.sent(last, state.log.bytes(previous + 1, last), state.commitIndex);
  }

  /** Sends a snapshot to a follower, unless that is unreachable. */
  private void sendSnapshot(Progress to) {
    if (followers.isActive(to.node()) && starts.mayTalkTo(to.node(), null)) {
      SnapshotMark mark = state.snapshot;
      to.snapshot(mark.index());
      state.out.sendSnapshot(to.node(), state.term, mark.index(), to.boot());
    }
  }

  /**
   * The last entry that no active follower needs any more, so that the log may be compacted up to
   * it.
   */
  long wantedFrom() {
    long wanted = state.log.lastIndex();
    for (Progress each : followers.all()) {
      if (followers.isActive(each.node())) {
        wanted = Math.min(wanted, each.match());
      }
    }
    return wanted;
  }
}
