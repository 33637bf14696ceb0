package io.quorate.core.internal.jdbc.write;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether a batch briefly waits for the callers that the previous commit has released.
 *
 * <p>Callers that append again at once would otherwise just miss the next batch, and split into two
 * groups that each wait for the other's commit. Callers with slow steps do not return in time, so
 * after a useless delay, an exponentially growing number of batches is not delayed.
 *
 * <p>Guarded by the lock of the {@link AppendQueue}.
 *
 * <p>The commit delay lasts at most half as long as the previous commit, and at most about 1 ms. A
 * single caller never waits.
 */
final class CommitDelay {
  static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(1);
  static final int BACKOFF_BATCHES_MAX = 64;

  private long batchStartNanos;
  private long deadlineNanos;
  private int released;

  /** The released callers minus the appends that have arrived since. */
  private int expected;

  private boolean hasDelayed;
  private int backoffBatches;
  private int batchesToSkip;

  /** Records that a caller has received its result. The delay is at most half the commit's time. */
  void onReleased(long nanos) {
    if (released++ == 0) {
      deadlineNanos = nanos + Math.min(NANOS_MAX, (nanos - batchStartNanos) / 2);
    }
    expected++;
  }

  /** Records an append whose caller waits for the result. */
  void onAppend() {
    expected = Math.max(0, expected - 1);
  }

  /** Returns how much longer a batch that is otherwise ready must wait, or 0 to start it now. */
  long remainingNanos(long nanos) {
    long remaining = expected == 0 || batchesToSkip > 0 ? 0 : Math.max(0, deadlineNanos - nanos);
    hasDelayed |= remaining > 0;
    return remaining;
  }

  /** Ends the delay, which was useful if at least three quarters of the callers have returned. */
  void onBatchStart(long nanos) {
    if (batchesToSkip > 0) {
      batchesToSkip--;
    } else if (hasDelayed && 4 * expected > released) {
      batchesToSkip = backoffBatches;
      backoffBatches = Math.min(2 * backoffBatches + 2, BACKOFF_BATCHES_MAX);
    } else if (hasDelayed) {
      // Shrinks more slowly than it grows, so that alternating results also turn the delay off.
      backoffBatches = backoffBatches * 3 / 4;
    }
    hasDelayed = false;
    batchStartNanos = nanos;
    released = 0;
    expected = 0;
  }
}
