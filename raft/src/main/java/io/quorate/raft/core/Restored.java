package io.quorate.raft.core;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.raft.log.LogIndex;
import io.quorate.raft.log.SnapshotMark;

/**
 * The state that a node reads from its disk at startup.
 *
 * @param hardState the durable term and vote
 * @param log the index of the durable batches; the core takes ownership of it
 * @param snapshot the latest durable snapshot; the entries that it covers are committed and applied
 * @param boot the boot number, which identifies this start of the node and increases with each
 *     start. Must be durable before the core is created. A leader ignores acknowledgements from an
 *     earlier start
 * @param inDoubt whether acknowledged entries may be missing because the log was damaged. A node in
 *     doubt neither votes nor campaigns until a leader has sent it all committed entries
 * @param starts the start history, including this start
 */
public record Restored(
    HardState hardState,
    LogIndex log,
    SnapshotMark snapshot,
    long boot,
    boolean inDoubt,
    Starts starts) {
  public Restored {
    requireNonNull(hardState, "hardState");
    requireNonNull(log, "log");
    requireNonNull(snapshot, "snapshot");
    requireNonNull(starts, "starts");
    if (log.lastIndex() < snapshot.index()) {
      throw new IllegalArgumentException(
          "the restored log ends at index %d, before its snapshot at index %d"
              .formatted(log.lastIndex(), snapshot.index()));
    }
    if (hardState.term() < log.lastTerm()) {
      throw new IllegalArgumentException(
          "the stored term %d is lower than the term %d of the last log entry"
              .formatted(hardState.term(), log.lastTerm()));
    }
    Require.atLeast("boot", boot, 1);
  }

  /** Creates the state of a node whose store does not keep a start history. */
  public Restored(
      HardState hardState, LogIndex log, SnapshotMark snapshot, long boot, boolean inDoubt) {
    this(hardState, log, snapshot, boot, inDoubt, Starts.NONE);
  }

  /**
   * Returns the state of a new node whose group begins with the given snapshot, which is usually
   * empty.
   */
  public static Restored beginning(SnapshotMark snapshot) {
    return new Restored(
        new HardState(snapshot.term(), 0),
        new LogIndex(snapshot.index(), snapshot.term(), snapshot),
        snapshot,
        1,
        false);
  }
}
