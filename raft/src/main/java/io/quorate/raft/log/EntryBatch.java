package io.quorate.raft.log;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;

/**
 * Consecutive entries of one term that a leader appended together. A batch is never split or
 * merged: it is proposed, stored, sent, truncated and applied as a unit, so any node that has one
 * of its entries has all of them, and all nodes agree on where it begins.
 *
 * <p>Invariant: two batches with the same first index and the same term are identical, whichever
 * logs they are in.
 *
 * @param term the leader's term; at least 1
 * @param firstIndex the index of the first entry; at least 1
 * @param payload the entries
 */
public record EntryBatch(long term, long firstIndex, Payload payload) {

  /** The bytes that are counted for a batch on top of its payload. */
  public static final int OVERHEAD_BYTES = 32;

  public EntryBatch {
    requireNonNull(payload, "payload");
    Require.atLeast("term", term, 1);
    Require.atLeast("firstIndex", firstIndex, 1);
  }

  /** The index of its last entry. */
  public long lastIndex() {
    return firstIndex + payload.count() - 1;
  }

  /** The size that is counted for this batch, in bytes. */
  public int sizeBytes() {
    return payload.sizeBytes() + OVERHEAD_BYTES;
  }
}
