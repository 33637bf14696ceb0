package io.quorate.raft.core;

import io.quorate.raft.log.LogIndex;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.progress.Progress;
import org.jspecify.annotations.Nullable;

/** Decides which entries leave the log once a snapshot covers them. */
final class Compaction {
  private Compaction() {}

  /** Keeps the last entries, and more of them for a follower that still needs them. */
  static void snapshotTaken(CoreState state, @Nullable Leader leader, SnapshotMark mark) {
    if (mark.index() <= state.snapshot.index() || mark.index() > state.applyIndex) {
      return;
    }
    state.snapshot = mark;
    LogIndex log = state.log;
    long retain = state.config.retainBytesMax();
    long tail = log.firstOfTail(retain / 8) - 1;
    long wanted = leader == null ? tail : Math.min(tail, leader.wantedFrom());
    upTo(state, leader, Math.max(wanted, log.firstOfTail(retain) - 1));
  }

  /** Neither beyond the snapshot, nor beyond one by which a follower catches up. */
  static void upTo(CoreState state, @Nullable Leader leader, long index) {
    long gone = Math.min(state.snapshot.index(), index);
    if (leader != null && state.hasRoom) {
      gone = beforeCatchUps(state, leader.followers, gone);
    }
    long before = state.log.baseIndex();
    if (gone > before && state.log.compactTo(gone) > before) {
      state.out.compact(state.log.baseIndex());
    }
  }

  private static long beforeCatchUps(CoreState state, Followers followers, long index) {
    long oldest = state.log.firstOfTail(state.config.catchUpBytesMax()) - 1;
    long gone = index;
    for (Progress each : followers.all()) {
      if (each.match() >= state.snapshot.index()) {
        each.caughtUp();
      }
      boolean goesOn =
          each.state() == Progress.State.SNAPSHOT
              || (followers.isActive(each.node()) && !followers.isFull(each.node()));
      if (goesOn && each.catchUpIndex() >= oldest) {
        gone = Math.min(gone, each.catchUpIndex());
      }
    }
    return gone;
  }
}
