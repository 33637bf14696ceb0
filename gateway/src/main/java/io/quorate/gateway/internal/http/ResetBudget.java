package io.quorate.gateway.internal.http;

import java.time.Duration;

/**
 * Detects an HTTP/2 Rapid Reset attack (CVE-2023-44487) without penalizing a client whose deadlines
 * expire. A stream that is cancelled right after its start takes a token, and every other stream
 * returns one.
 */
final class ResetBudget {
  private static final long EARLY_NANOS = Duration.ofMillis(10).toNanos();
  private static final int EARLY_RESETS = 200;

  private final int capacity;
  private int tokens;

  /**
   * Creates a budget with enough tokens for a client to cancel all its concurrent {@code streams}.
   */
  ResetBudget(int streams) {
    capacity = EARLY_RESETS + streams;
    tokens = capacity;
  }

  void streamClosed(boolean isCancelled, long ageNanos) {
    tokens = isCancelled && ageNanos < EARLY_NANOS ? tokens - 1 : Math.min(capacity, tokens + 1);
  }

  boolean isSpent() {
    return tokens < 0;
  }
}
