package io.quorate.core.internal.jdbc.write;

import io.quorate.core.internal.jdbc.connection.Database;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which thread may use the {@link WriterSession}. While the writer's thread waits for work,
 * one caller at a time may borrow the session and commit a batch itself.
 *
 * <p>Guarded by the lock of the {@link AppendQueue}. Borrowing the session and taking a batch must
 * be one atomic step; otherwise two threads could commit batches out of queue order.
 */
final class SessionLoan {
  /** Whether the writer's thread is waiting, and a caller may use its open session. */
  private boolean isFree;

  private boolean isLent;

  /** A batch that a caller could not commit; it precedes the queue. */
  private @Nullable Batch unfinished;

  private long lastUseNanos;

  void onWriterIdle(boolean mayLend) {
    isFree = mayLend;
    lastUseNanos = Database.nanos();
  }

  void onWriterBusy() {
    isFree = false;
  }

  /** Borrows the session if it is free. The borrower must call {@link #giveBack}. */
  boolean tryBorrow() {
    if (!isFree) {
      return false;
    }
    isFree = false;
    isLent = true;
    return true;
  }

  /**
   * Ends the loan. After a failure, no caller can borrow until the writer has retried the batch.
   */
  void giveBack(@Nullable Batch failed, boolean isUsable) {
    isLent = false;
    isFree = failed == null && isUsable;
    unfinished = failed;
    lastUseNanos = Database.nanos();
  }

  /** Removes and returns the batch that a borrower has failed to commit, if there is one. */
  @Nullable Batch takeUnfinished() {
    Batch failed = unfinished;
    unfinished = null;
    return failed;
  }

  boolean isLent() {
    return isLent;
  }

  /** Returns when the session's idle timeout began. */
  long lastUseNanos() {
    return lastUseNanos;
  }
}
