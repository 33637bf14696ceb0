package io.quorate.raft.internal;

import java.time.Duration;

/**
 * Group commit for proposals: decides when queued proposals are passed to the replica.
 *
 * <p>While a batch is in flight, new proposals are held back until it completes. Its callers then
 * propose again, and all proposals share the next batch and its single fsync per node. Without
 * this, synchronous callers split into alternating cohorts, each of which waits for the other's
 * fsync.
 *
 * <p>The delay pays off only if the in-flight batch is small and about to complete. Proposals are
 * therefore not held back if:
 *
 * <ul>
 *   <li>the batch has fewer than {@value #PROPOSALS_MIN} proposals, whose callers may be unrelated;
 *   <li>the batch has more than {@value #PROPOSALS_MAX} proposals, whose processing takes as long
 *       as an fsync and is better overlapped with one;
 *   <li>more bytes are queued than are in flight;
 *   <li>this batch or the previous one has taken {@link #WAIT_MAX}, which indicates high latency.
 * </ul>
 *
 * <p>Not thread-safe.
 */
final class ProposalBatcher {
  static final int PROPOSALS_MIN = 4;
  static final int PROPOSALS_MAX = 128;

  /** The maximum delay of a proposal, checked at each turn of the event loop. */
  static final Duration WAIT_MAX = Duration.ofMillis(2);

  private static final long NONE = 0;

  /** The size of the in-flight batch that new proposals wait for, or {@link #NONE}. */
  private long bytes = NONE;

  private long begunNanos;

  /** The sequence number of the latest batch, used to ignore the completion of earlier ones. */
  private long batch;

  private boolean slow;

  /** Returns whether to hold back the queued proposals. */
  boolean holds(long queuedBytes, long nowNanos) {
    return bytes != NONE && queuedBytes <= bytes && nowNanos - begunNanos < WAIT_MAX.toNanos();
  }

  /**
   * Records that a batch was passed to the replica.
   *
   * @return the sequence number that must be passed to {@link #ended}; 0 if the batch is not
   *     tracked
   */
  long begun(int proposals, long batchBytes, long nowNanos) {
    boolean isTracked = proposals >= PROPOSALS_MIN && proposals <= PROPOSALS_MAX;
    bytes = isTracked && !slow ? batchBytes : NONE;
    begunNanos = nowNanos;
    batch++;
    return isTracked ? batch : 0;
  }

  /** Records that a batch was applied or has failed. */
  void ended(long which, long nowNanos) {
    if (which == batch) {
      bytes = NONE;
      slow = nowNanos - begunNanos >= WAIT_MAX.toNanos();
    }
  }
}
