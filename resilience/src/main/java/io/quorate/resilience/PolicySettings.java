package io.quorate.resilience;

import io.quorate.core.retry.Retry;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a policy, and the parts that learn from its calls. Replaced as a whole.
 *
 * @param callNanos the timeout of a call
 * @param attemptNanos the timeout of an attempt
 * @param slowNanos the latency from which an attempt counts as slow
 * @param sharedRetry replaces {@code retryOn} and {@code backoff}; null if there is none
 */
record PolicySettings(
    PolicyConfig config,
    long callNanos,
    long attemptNanos,
    long slowNanos,
    RetryList retryOn,
    Retry backoff,
    io.github.resilience4j.retry.@Nullable Retry sharedRetry,
    RetryBudget budget,
    Breaker breaker,
    ConcurrencyGate gate,
    ResponseTimes responses,
    LatencyPercentile hedging) {

  /**
   * Returns how long an attempt may wait for a permit; 0 for not at all. While load is shed, a
   * critical call may use the part of its timeout that is meant for retries.
   */
  long waitNanos(CallTraits traits, Importance importance, long remainingNanos) {
    long nanos = traits.waitNanos();
    if (importance == Importance.CRITICAL && gate.isShedding()) {
      nanos = Math.max(nanos, remainingNanos - attemptNanos);
    }
    // A breaker that is not closed rejects the call immediately, or needs it as a probe.
    return nanos > 0 && breaker.isClosed() ? Math.clamp(remainingNanos, 0, nanos) : 0;
  }
}
