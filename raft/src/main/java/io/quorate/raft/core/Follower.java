package io.quorate.raft.core;

import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import java.util.List;

/** Handles the messages of the leader. */
final class Follower {
  private final CoreState state;
  private final IncarnationHandshake starts;

  /**
   * While in doubt ({@link Restored#inDoubt}): the index up to which the log must be durable to end
   * that; 0 if not known.
   */
  private long doubtOverAt;

  /** The write that makes the end of the doubt durable; 0 if there was none. */
  private long doubtOver;

  private boolean isDoubtOverTold;

  /**
   * The term in which this node started: only its leader can hold acknowledgements from before the
   * restart.
   */
  private final long startTerm;

  /** Whether a message has shown that the leader knows this node's current boot. */
  private boolean known;

  Follower(CoreState state, IncarnationHandshake starts) {
    this.state = state;
    this.starts = starts;
    startTerm = state.term;
  }

  void onAppend(long from, Message.Append append) {
    noteKnown(append.boot());
    if (starts.isDenied(from) && !state.inDoubt) {
      return;
    }
    if (append.previousIndex() < state.commitIndex && append.lastIndex() <= state.commitIndex) {
      // An old message. Committed entries are the same on all nodes, so the logs match up to there.
      acknowledge(from, state.commitIndex);
      return;
    }
    long previous = append.previousIndex();
    if (previous >= state.commitIndex && !state.log.matches(previous, append.previousTerm())) {
      reject(from, append);
      return;
    }
    // Until the leader has stored this start, it is only told whether the logs match.
    boolean takes = starts.mayTakeEntries(from);
    long last = takes ? append.lastIndex() : previous;
    takeIn(takes ? append.batches() : List.of());
    state.commitTo(Math.min(append.commitIndex(), last));
    if (state.inDoubt) {
      noteCover(append);
    }
    acknowledge(from, last);
  }

  /** Appends the new entries, after truncating those that conflict with them. */
  private void takeIn(List<EntryBatch> batches) {
    for (EntryBatch batch : batches) {
      long first = batch.firstIndex();
      if (batch.lastIndex() <= state.commitIndex) {
        continue;
      }
      if (first <= state.log.lastIndex()) {
        if (state.log.term(first) == batch.term()) {
          continue;
        }
        state.truncate(first);
      }
      state.append(batch);
    }
  }

  private void reject(long from, Message.Append append) {
    long hint = state.log.lastNotAbove(append.previousIndex(), append.previousTerm());
    state.send(
        from,
        new Message.AppendReject(
            state.term, append.previousIndex(), hint, state.log.term(hint), state.boot));
  }

  /**
   * Reports this node's restart to the leader, in answer to each heartbeat: to the leader of the
   * term in which the node started, until that leader is seen to know the restart; and to any
   * leader while the node is in doubt. In an idle group there is no other message that would carry
   * it, and the leader would rely on acknowledgements from before the restart, although the entries
   * may be lost.
   */
  void tellOfStart(long leader) {
    if (state.inDoubt || (!known && state.term == startTerm && !starts.isDenied(leader))) {
      state.send(
          leader,
          new Message.AppendReject(
              state.term, 0, state.log.lastIndex(), state.log.lastTerm(), state.boot));
    }
  }

  private void noteKnown(long boot) {
    if (boot == state.boot) {
      known = true;
    }
  }

  /**
   * Acknowledges entries. The leader makes a learner a voter once it knows from the commit index
   * that the learner can vote: so that is not told before the end of the doubt is durable.
   */
  private void acknowledge(long to, long index) {
    boolean canVote =
        !state.inDoubt && state.writes.persisted() >= doubtOver && starts.mayGetVote(to);
    long commit = canVote ? state.commitIndex : 0;
    state.sendDurably(to, new Message.AppendAck(state.term, index, commit, state.boot));
  }

  /**
   * Notes where the log is complete again. The leader knows of this restart, so it ignores older
   * acknowledgements, and its commit index is in its own term: a log that holds all entries up to
   * there has every committed entry that this node may have lost.
   */
  private void noteCover(Message.Append append) {
    long commit = append.commitIndex();
    if (append.boot() == state.boot
        && commit <= append.lastIndex()
        && commit <= state.log.lastIndex()
        && state.log.knows(commit)
        && state.log.term(commit) == append.term()) {
      doubtOverAt = commit;
    }
  }

  /** Tells the leader that this node can vote again, once the end of the doubt is durable. */
  void persisted() {
    if (doubtOver > 0 && !isDoubtOverTold && state.writes.persisted() >= doubtOver) {
      isDoubtOverTold = true;
      if (state.role == Role.FOLLOWER && state.leader != 0) {
        acknowledge(state.leader, state.commitIndex);
      }
    }
  }

  /** Ends the doubt once the log is durable up to that index. */
  void endDoubt() {
    if (state.inDoubt
        && !starts.isLost()
        && doubtOverAt > 0
        && state.writes.durableIndex() >= doubtOverAt) {
      state.inDoubt = false;
      doubtOver = state.writes.doubtOver(state.now);
      isDoubtOverTold = false;
      state.out.doubtOver(doubtOver);
    }
  }

  void onInstallSnapshot(long from, Message.InstallSnapshot install) {
    noteKnown(install.boot());
    SnapshotMark mark = install.mark();
    if (mark.index() <= state.commitIndex) {
      acknowledge(from, state.commitIndex);
      return;
    }
    if (state.log.matches(mark.index(), mark.term())) {
      // The log has these entries already; only the commit index is new.
      state.commitTo(mark.index());
      acknowledge(from, mark.index());
      return;
    }
    if (!starts.mayTakeEntries(from)) {
      return; // The leader offers it again.
    }
    state.log.resetTo(mark);
    state.snapshot = mark;
    state.commitIndex = mark.index();
    state.applyIndex = mark.index();
    doubtOverAt = 0;
    state.out.installSnapshot(state.writes.installSnapshot(mark.index(), state.now), mark);
    acknowledge(from, mark.index());
  }
}
