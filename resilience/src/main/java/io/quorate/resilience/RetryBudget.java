package io.quorate.resilience;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits retries to a ratio of all calls, so that a failing service does not receive a multiple of
 * its load. Without a budget, three layers with three attempts each turn one call into 27.
 *
 * <p>Each call earns a fraction of a retry, up to {@value #SAVED_MAX} retries. For low traffic, a
 * minimum rate of retries is always allowed; it accumulates for {@value #RESERVE_SECONDS} seconds,
 * so that a lone call can use all its attempts.
 *
 * <p>That rate is a floor, not an addition: by default it matters only below five calls per second.
 * At one call per second, an outage doubles the load.
 */
final class RetryBudget {
  /** The most retries that calls can save for a burst of failures. */
  static final int SAVED_MAX = 10;

  private static final int RESERVE_SECONDS = 10;

  /** One retry, in fixed point. */
  private static final long RETRY = 1_000_000;

  private final long share;

  /** The time in which the minimum rate allows one retry; 0 if there is no minimum. */
  private final long intervalNanos;

  private final long reserveNanos;
  private final AtomicLong saved = new AtomicLong();

  /** The minimum rate has been used up to this time. */
  private final AtomicLong usedUntil;

  /**
   * Creates a budget in which no call has saved anything yet.
   *
   * @param share the retries that each call earns, 0 to 1
   * @param perSecond the minimum rate; 0 for none
   */
  RetryBudget(double share, double perSecond, long now) {
    this.share = Math.round(share * RETRY);
    intervalNanos = perSecond == 0 ? 0 : (long) Math.min(1e9 / perSecond, 1e17);
    reserveNanos = Math.max(intervalNanos, RESERVE_SECONDS * 1_000_000_000L);
    usedUntil = new AtomicLong(now - reserveNanos);
  }

  /** Records a call that was sent. */
  void called() {
    save(share);
  }

  /** Returns a retry that was not sent after all. */
  void refund() {
    save(RETRY);
  }

  private void save(long amount) {
    long now = saved.get();
    // While calls succeed the budget is full, and nothing is written.
    while (now < SAVED_MAX * RETRY
        && !saved.compareAndSet(now, Math.min(SAVED_MAX * RETRY, now + amount))) {
      now = saved.get();
    }
  }

  /** Takes a retry if there is one. Every retry also counts towards the minimum rate. */
  boolean tryRetry(long now) {
    boolean isWithinMinimum = tryMinimum(now);
    for (long amount = saved.get(); amount >= RETRY; amount = saved.get()) {
      if (saved.compareAndSet(amount, amount - RETRY)) {
        if (!isWithinMinimum) {
          usedUntil.set(now);
        }
        return true;
      }
    }
    return isWithinMinimum;
  }

  private boolean tryMinimum(long now) {
    while (intervalNanos > 0) {
      long used = usedUntil.get();
      long available = Math.min(now - used, reserveNanos);
      if (available < intervalNanos) {
        break;
      }
      if (usedUntil.compareAndSet(used, now - available + intervalNanos)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the retries that calls have saved. */
  double saved() {
    return (double) saved.get() / RETRY;
  }
}
