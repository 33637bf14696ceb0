package io.quorate.resilience;

import static java.util.Objects.requireNonNull;

import java.time.Duration;

/**
 * The result of asking a rate limiter for permits.
 *
 * @param isAllowed whether the permits were taken; a rejected request takes none
 * @param retryAfter zero if the request is allowed; otherwise the positive delay after which the
 *     same request succeeds, unless other requests for the key take the permits first. Round it up
 *     to seconds for HTTP's {@code Retry-After}
 */
public record RateLimitDecision(boolean isAllowed, Duration retryAfter) {
  static final RateLimitDecision ALLOWED = new RateLimitDecision(true, Duration.ZERO);

  public RateLimitDecision {
    requireNonNull(retryAfter, "retryAfter");
  }

  static RateLimitDecision rejected(long retryAfterNanos) {
    return new RateLimitDecision(false, Duration.ofNanos(retryAfterNanos));
  }
}
