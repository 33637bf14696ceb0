package io.quorate.raft.core;

import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import java.util.List;

/**
 * The follower's side of log replication: handles entries and snapshots from the leader (paper
 * §5.3, §7).
 *
 * <p>A follower is {@linkplain Restored#inDoubt in doubt} if it may have lost entries that it had
 * acknowledged. It does not vote until it has recovered, that is, until its log again holds all
 * committed entries.
 */
final class Follower {
  private final CoreState state;
  private final StartHandshake handshake;

  /**
   * The index up to which the log must be durable for a node in doubt to recover; 0 if it is not
   * known yet.
   */
  private long recoveryIndex;

  /** The number of the write that clears the in-doubt flag; 0 if there has been none. */
  private long doubtOver;

  private boolean isRecoveryReported;

  /**
   * The term in which this node started: only its leader can hold acknowledgements from before the
   * restart.
   */
  private final long startTerm;

  /** Whether a message from the leader has carried this node's current boot number. */
  private boolean isBootConfirmed;

  Follower(CoreState state, StartHandshake handshake) {
    this.state = state;
    this.handshake = handshake;
    startTerm = state.term;
  }

  /**
   * Handles an AppendEntries request.
   *
   * <p>Entries are accepted only if the log contains the preceding entry with the same term. By
   * induction, this consistency check maintains the Log Matching property (paper §5.3). The commit
   * index advances no further than the last entry that the request verifies: later entries may be
   * left over from a deposed leader, and must not be applied.
   */
  void onAppend(long from, Message.Append append) {
    confirmBoot(append.boot());
    if (handshake.awaitsNonVoterIndex(from) && !state.inDoubt) {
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
    // Until the start handshake with the leader is complete, store no entries and only report
    // whether the logs match.
    boolean acceptsEntries = handshake.mayAcceptEntries(from);
    long last = acceptsEntries ? append.lastIndex() : previous;
    appendBatches(acceptsEntries ? append.batches() : List.of());
    state.commitTo(Math.min(append.commitIndex(), last));
    if (state.inDoubt) {
      updateRecoveryIndex(append);
    }
    acknowledge(from, last);
  }

  /**
   * Appends the new batches, truncating the log at the first conflict. Batches that already match
   * are skipped, so a delayed or duplicated request cannot truncate entries that this node has
   * acknowledged since.
   */
  private void appendBatches(List<EntryBatch> batches) {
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
   * Reports this node's boot number in response to a heartbeat. Heartbeat responses do not carry
   * it, so the leader of an idle group would otherwise keep counting acknowledgements from before
   * the restart, although those entries may be lost.
   *
   * <p>The report goes to the leader of the term in which this node started, until that leader
   * echoes the boot number, and to any leader while this node is in doubt.
   */
  void reportRestart(long leader) {
    if (state.inDoubt
        || (!isBootConfirmed
            && state.term == startTerm
            && !handshake.awaitsNonVoterIndex(leader))) {
      state.send(
          leader,
          new Message.AppendReject(
              state.term, 0, state.log.lastIndex(), state.log.lastTerm(), state.boot));
    }
  }

  private void confirmBoot(long boot) {
    if (boot == state.boot) {
      isBootConfirmed = true;
    }
  }

  /**
   * Acknowledges the entries up to {@code index} once they are durable. An earlier acknowledgement
   * would let the leader commit an entry that a crash can still lose.
   *
   * <p>The leader takes the commit index in the acknowledgement as proof that a learner is able to
   * vote, and promotes it. This node therefore reports 0 until its recovery is durable and the
   * handshake allows a promotion. Otherwise the quorum could come to depend on a node that cannot
   * vote.
   */
  private void acknowledge(long to, long index) {
    boolean canVote =
        !state.inDoubt && state.writes.persisted() >= doubtOver && handshake.mayBePromoted(to);
    long commit = canVote ? state.commitIndex : 0;
    state.sendDurably(to, new Message.AppendAck(state.term, index, commit, state.boot));
  }

  /**
   * Records the leader's commit index as the recovery index, if it covers every committed entry
   * that this node may have lost.
   *
   * <p>Two conditions guarantee that. The request carries the current boot number, so the leader
   * can no longer commit anything with this node's earlier acknowledgements. And the commit index
   * is in the leader's own term, so it includes everything that earlier leaders committed (paper
   * §5.4.2).
   */
  private void updateRecoveryIndex(Message.Append append) {
    long commit = append.commitIndex();
    if (append.boot() == state.boot
        && commit <= append.lastIndex()
        && commit <= state.log.lastIndex()
        && state.log.knows(commit)
        && state.log.term(commit) == append.term()) {
      recoveryIndex = commit;
    }
  }

  /** Notifies the leader that this node can vote again, once its recovery is durable. */
  void persisted() {
    if (doubtOver > 0 && !isRecoveryReported && state.writes.persisted() >= doubtOver) {
      isRecoveryReported = true;
      if (state.role == Role.FOLLOWER && state.leader != 0) {
        acknowledge(state.leader, state.commitIndex);
      }
    }
  }

  /** Clears the in-doubt flag once the log is durable up to the recovery index. */
  void maybeFinishRecovery() {
    if (state.inDoubt
        && !handshake.isLost()
        && recoveryIndex > 0
        && state.writes.durableIndex() >= recoveryIndex) {
      state.inDoubt = false;
      doubtOver = state.writes.doubtOver(state.now);
      isRecoveryReported = false;
      state.out.doubtOver(doubtOver);
    }
  }

  void onInstallSnapshot(long from, Message.InstallSnapshot install) {
    confirmBoot(install.boot());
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
    if (!handshake.mayAcceptEntries(from)) {
      return; // The leader will resend the snapshot.
    }
    state.log.resetTo(mark);
    state.snapshot = mark;
    state.commitIndex = mark.index();
    state.applyIndex = mark.index();
    recoveryIndex = 0;
    state.out.installSnapshot(state.writes.installSnapshot(mark.index(), state.now), mark);
    acknowledge(from, mark.index());
  }
}
