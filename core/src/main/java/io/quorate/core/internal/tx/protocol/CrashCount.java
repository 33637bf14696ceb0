package io.quorate.core.internal.tx.protocol;

import io.quorate.core.internal.tx.call.Causes.Mark;
import io.quorate.core.retry.Retry;
import java.time.Duration;

/**
 * Detects a poison call: one that crashes the process every time it is made.
 *
 * <p>Once a transaction has outlived two coordinators without progress, each of its calls is
 * recorded before it is made. A recorded call that never returns is repeated after a random
 * backoff, which separates it from harmless calls that happened to be in flight during the same
 * crash. If the crashes continue, the transaction is parked. The count is stored as ordinary retry
 * records, with the causes below and an unchanged number of attempts, so that earlier releases can
 * read them.
 *
 * <p>Recording a call costs one fsync. From the third crash, the backoff has an upper bound that
 * doubles from 1 s to 16 s. Any response resets the count, as does a call that returns when {@code
 * close} interrupts it. Crashes are not counted while a parallel branch keeps writing records.
 * {@code CrashPoints} disables the counting, which would renumber its faults.
 *
 * @param calls the number of consecutive recorded calls that did not return
 * @param hasBackedOff whether the backoff after the last of them was scheduled
 */
public record CrashCount(int calls, boolean hasBackedOff) {
  /** No call is recorded. */
  public static final CrashCount NONE = new CrashCount(0, false);

  /** The cause in the record before a call. */
  public static final String CALLING = Mark.CALLING.with("");

  /** The cause in the record of a backoff. */
  public static final String BACKING_OFF = Mark.BACKING_OFF.with("");

  /** The cause in the record that resets the count. */
  public static final String RETURNED = Mark.RETURNED.with("");

  /** The reason for parking. */
  public static final String PARKED =
      "the process keeps stopping during this call; check whether its input causes that";

  private static final Retry BACKOFF =
      Retry.exponential(Duration.ofSeconds(1), Duration.ofSeconds(16)).attempts(6);

  /** How to proceed with a call that is due. */
  public enum Next {
    CALL,
    RECORD_AND_CALL,
    BACK_OFF,
    PARK
  }

  /** Whether a record with this cause must be fsynced. */
  public static boolean isForced(String cause) {
    return Mark.CALLING.isOn(cause) || Mark.RETURNED.isOn(cause);
  }

  /** The count after a retry record with this cause. */
  public CrashCount after(String cause) {
    if (Mark.CALLING.isOn(cause)) {
      return new CrashCount(calls + 1, false);
    }
    return Mark.BACKING_OFF.isOn(cause) ? new CrashCount(calls, true) : NONE;
  }

  /**
   * Returns the count to use if this coordinator made the last recorded call itself. That call did
   * not crash the process, so the count is reset, unless a backoff has already been scheduled.
   */
  public CrashCount survived() {
    return hasBackedOff ? this : NONE;
  }

  /** Whether a call is recorded, so that its return has to be recorded too. */
  public boolean isCounting() {
    return calls > 0;
  }

  /**
   * Decides how to proceed with a call that is due.
   *
   * @param isSuspect whether several coordinators in a row have stopped without advancing the
   *     transaction
   */
  public Next next(boolean isSuspect) {
    if (calls == 0) {
      return isSuspect ? Next.RECORD_AND_CALL : Next.CALL;
    }
    if (hasBackedOff) {
      return Next.RECORD_AND_CALL;
    }
    return BACKOFF.allowsAfter(calls) ? Next.BACK_OFF : Next.PARK;
  }

  /** The delay of {@link Next#BACK_OFF}. */
  public Duration backoff(long seed) {
    return BACKOFF.pauseAfter(calls, seed);
  }
}
