package io.quorate.raft.internal.storage;

import io.quorate.raft.log.SnapshotMark;
import java.util.List;

/**
 * A log record with the complete state of a group, except for its batches. The group's records
 * before {@code neededFrom} are obsolete, so they may be deleted, and corruption among them is
 * harmless.
 *
 * @param baseIndex the index of the last compacted entry
 * @param baseTerm the term of that entry
 * @param state the term, vote, boot number and flags
 * @param neededFrom the position of the oldest batch that is still needed, or of this record if
 *     there is none
 * @param snapshot the snapshot from which the group's state is restored
 * @param lastIndex the last index of the group's log at this point; recovery discards entries
 *     beyond it that it found in earlier records
 * @param repaired the unreadable ranges of the log whose effects this checkpoint already reflects,
 *     and which later recoveries can therefore ignore
 */
record Checkpoint(
    long baseIndex,
    long baseTerm,
    GroupState state,
    long neededFrom,
    SnapshotMark snapshot,
    long lastIndex,
    List<CorruptRange> repaired) {

  /** The maximum number of repaired ranges in one checkpoint. */
  static final int REPAIRED_RANGES_MAX = 64;

  /** An unreadable range of log positions, from {@code start} to {@code end}. */
  record CorruptRange(long start, long end) {
    boolean contains(CorruptRange other) {
      return start <= other.start && other.end <= end;
    }
  }

  Checkpoint {
    repaired = List.copyOf(repaired);
  }

  boolean repairs(CorruptRange range) {
    return repaired.stream().anyMatch(each -> each.contains(range));
  }
}
