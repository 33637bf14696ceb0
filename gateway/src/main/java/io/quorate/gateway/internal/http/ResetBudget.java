package io.quorate.gateway.internal.http;

import java.time.Duration;

/**
 * Tells a rapid reset (CVE-2023-44487) from a client whose deadlines expire: only streams that are
 * cancelled right after their start use the budget up, and every other stream refills it.
 */
final class ResetBudget {
  private static final long EARLY_NANOS = Duration.ofMillis(10).toNanos();
  private static final int EARLY_RESETS = 200;

  private final int most;
  private int left;

  /** A client may always cancel all its {@code streams} at once. */
  ResetBudget(int streams) {
    most = EARLY_RESETS + streams;
    left = most;
  }

  void streamClosed(boolean isCancelled, long ageNanos) {
    left = isCancelled && ageNanos < EARLY_NANOS ? left - 1 : Math.min(most, left + 1);
  }

  boolean isSpent() {
    return left < 0;
  }
}
