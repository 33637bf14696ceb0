package io.quorate.raft.internal;

import java.time.Duration;

/**
 * Decides when queued proposals are handed to the replica. While a batch is under way, those that
 * come later wait for its end: by then its callers propose again, and all share the next batch. It
 * costs one fsync on each node. Without this, callers that wait for their answers fall into groups
 * that take turns, and each waits for the fsync of the other.
 *
 * <p>That pays only while a batch is small and its end is near. So nothing waits
 *
 * <ul>
 *   <li>for fewer than {@value #PROPOSALS_MIN} proposals: their callers may have nothing in common
 *   <li>for more than {@value #PROPOSALS_MAX}: handling them takes as long as an fsync, and is
 *       better done during one
 *   <li>once more bytes wait than are under way
 *   <li>longer than {@link #WAIT_MAX}, nor at all if the last batch took that long: the other nodes
 *       are far away
 * </ul>
 *
 * <p>Not thread-safe.
 */
final class ProposalBatcher {
  static final int PROPOSALS_MIN = 4;
  static final int PROPOSALS_MAX = 128;

  /** How long a proposal waits at most, up to the next turn of the event loop. */
  static final Duration WAIT_MAX = Duration.ofMillis(2);

  private static final long NONE = 0;

  /** The bytes of the batch under way that is waited for, or {@link #NONE}. */
  private long bytes = NONE;

  private long begunNanos;

  /** Counts the batches, so that the end of an earlier one is not taken for that of the last. */
  private long batch;

  private boolean slow;

  /** Whether queued proposals of so many bytes wait. */
  boolean holds(long queuedBytes, long nowNanos) {
    return bytes != NONE && queuedBytes <= bytes && nowNanos - begunNanos < WAIT_MAX.toNanos();
  }

  /**
   * A batch was handed to the replica.
   *
   * @return its number for {@link #ended}, which must be called; 0 if its end does not matter
   */
  long begun(int proposals, long batchBytes, long nowNanos) {
    boolean matters = proposals >= PROPOSALS_MIN && proposals <= PROPOSALS_MAX;
    bytes = matters && !slow ? batchBytes : NONE;
    begunNanos = nowNanos;
    batch++;
    return matters ? batch : 0;
  }

  /** A batch was applied, or has failed. */
  void ended(long which, long nowNanos) {
    if (which == batch) {
      bytes = NONE;
      slow = nowNanos - begunNanos >= WAIT_MAX.toNanos();
    }
  }
}
