package io.quorate.raft.core;

import io.quorate.raft.log.LogIndex;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.progress.Progress;
import org.jspecify.annotations.Nullable;

/** Log compaction: decides which entries to discard once a snapshot covers them. */
final class Compaction {
  /** For how many election timeouts a silent follower can still resume its transfer. */
  private static final int RESUME_TIMEOUTS = 30;

  private Compaction() {}

  /**
   * Records a new snapshot and compacts the log. A tail of one eighth of {@link
   * CoreConfig#retainBytesMax} is retained, or up to the full amount if an active follower still
   * needs the entries, so that a slightly lagging follower does not need a snapshot.
   */
  static void snapshotTaken(CoreState state, @Nullable Leader leader, SnapshotMark mark) {
    if (mark.index() <= state.snapshot.index() || mark.index() > state.applyIndex) {
      return;
    }
    state.snapshot = mark;
    LogIndex log = state.log;
    long retain = state.config.retainBytesMax();
    long tail = log.firstOfTail(retain / 8) - 1;
    long wanted = leader == null ? tail : Math.min(tail, leader.minActiveMatchIndex());
    upTo(state, leader, Math.max(wanted, log.firstOfTail(retain) - 1));
  }

  /**
   * Compacts the log up to {@code index}, but never beyond the latest snapshot. Unless its disk is
   * full, a leader also retains the entries that a follower needs after installing a snapshot.
   * Otherwise that follower could need one snapshot after another and never catch up.
   */
  static void upTo(CoreState state, @Nullable Leader leader, long index) {
    long compactIndex = Math.min(state.snapshot.index(), index);
    if (leader != null && state.hasRoom) {
      compactIndex = limitForCatchUps(state, leader.followers, compactIndex);
    }
    long before = state.log.baseIndex();
    if (compactIndex > before && state.log.compactTo(compactIndex) > before) {
      state.out.compact(state.log.baseIndex());
    }
  }

  private static long limitForCatchUps(CoreState state, Followers followers, long index) {
    long oldest = state.log.firstOfTail(state.config.catchUpBytesMax()) - 1;
    long compactIndex = index;
    for (Progress each : followers.all()) {
      if (each.match() >= state.snapshot.index()) {
        each.caughtUp();
      }
      boolean mayResume =
          each.match() < each.catchUpIndex()
              && (state.now - each.lastActiveNanos()) / RESUME_TIMEOUTS < state.electionNanos();
      boolean isProgressing =
          each.state() == Progress.State.SNAPSHOT
              || ((mayResume || followers.isActive(each.node())) && !followers.isFull(each.node()));
      if (isProgressing && each.catchUpIndex() >= oldest) {
        compactIndex = Math.min(compactIndex, each.catchUpIndex());
      }
    }
    return compactIndex;
  }
}
