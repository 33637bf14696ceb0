package io.quorate.raft.log;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.raft.membership.Membership;

/**
 * The metadata of a snapshot, which covers the log up to an entry, the last of its batch.
 *
 * @param index the last entry that it covers; 0 for the empty beginning of a log
 * @param term the term of that entry; 0 for the beginning
 * @param membership the members of the group as of that entry
 */
public record SnapshotMark(long index, long term, Membership membership) {
  public SnapshotMark {
    requireNonNull(membership, "membership");
    Require.atLeast("index", index, 0);
    if (term < 0 || (index == 0) != (term == 0)) {
      throw new IllegalArgumentException(
          "term: %d (expected: >= 1, or 0 at index 0; the index is %d)".formatted(term, index));
    }
  }

  /** The empty snapshot with which a group's log begins. */
  public static SnapshotMark beginning(Membership membership) {
    return new SnapshotMark(0, 0, membership);
  }
}
