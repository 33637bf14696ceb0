package io.quorate.core.retry;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import java.time.Duration;

/**
 * A retry policy with capped exponential backoff and jitter, and an optional limit on attempts.
 *
 * <p>The backoff before attempt {@code n + 1} is
 *
 * <pre>  pause(n) = min(cap, first * 2^(n-1)) * (1 - jitter * u),  u in [0, 1)</pre>
 *
 * where {@code u} is derived from the seed passed to {@link #pauseAfter}, so that a replay waits
 * exactly as long as the original run. The product saturates at {@code cap} and never overflows.
 * Immutable and thread-safe.
 *
 * @param first the backoff after the first failed attempt; positive
 * @param cap the maximum backoff; at least {@code first}
 * @param attemptsMax the maximum number of attempts, including the first; at least 1, and {@link
 *     Integer#MAX_VALUE} means unlimited
 * @param jitter the fraction of each backoff that is randomized, from 0 (none) to 1 (full jitter)
 */
public record Retry(Duration first, Duration cap, int attemptsMax, double jitter) {

  private static final double JITTER_DEFAULT = 0.5;

  public Retry {
    requireNonNull(first, "first");
    requireNonNull(cap, "cap");
    Require.positive("first", first);
    if (cap.compareTo(first) < 0) {
      throw new IllegalArgumentException("cap: " + cap + " (expected: >= first, " + first + ")");
    }
    Require.atLeast("attemptsMax", attemptsMax, 1);
    if (!(jitter >= 0 && jitter <= 1)) {
      throw new IllegalArgumentException("jitter: " + jitter + " (expected: 0..1)");
    }
  }

  /**
   * Returns a policy with unlimited attempts, a backoff that doubles from {@code first} up to
   * {@code cap}, and a jitter of 0.5.
   */
  public static Retry exponential(Duration first, Duration cap) {
    return new Retry(first, cap, Integer.MAX_VALUE, JITTER_DEFAULT);
  }

  /** Returns a policy with unlimited attempts and a backoff that grows from 50 ms to 30 s. */
  public static Retry forever() {
    return exponential(Duration.ofMillis(50), Duration.ofSeconds(30));
  }

  /** Returns a policy that makes a single attempt and never retries. */
  public static Retry never() {
    return forever().attempts(1);
  }

  /** Returns a copy that allows at most {@code attemptsMax} attempts, including the first. */
  public Retry attempts(int attemptsMax) {
    return new Retry(first, cap, attemptsMax, jitter);
  }

  /** Returns a copy with the given jitter, from 0 (none) to 1 (full jitter). */
  public Retry jitter(double jitter) {
    return new Retry(first, cap, attemptsMax, jitter);
  }

  /** Returns whether another attempt is allowed after {@code attempts} attempts have been made. */
  public boolean allowsAfter(int attempts) {
    return attempts < attemptsMax;
  }

  /**
   * Returns the backoff after the given failed attempt.
   *
   * @param attempt the number of the failed attempt, starting at 1
   * @param seed determines the jitter; the same seed and attempt always give the same backoff
   */
  public Duration pauseAfter(int attempt, long seed) {
    Require.atLeast("attempt", attempt, 1);
    Duration pause = first;
    for (int doubling = 1; doubling < attempt && pause.compareTo(cap) < 0; doubling++) {
      pause = pause.compareTo(cap.dividedBy(2)) > 0 ? cap : pause.multipliedBy(2);
    }
    double u = (mix(seed + 0x9E3779B97F4A7C15L * attempt) >>> 11) * 0x1.0p-53;
    long scaled = (long) ((1 - jitter * u) * 1_000_000);
    return pause.multipliedBy(scaled).dividedBy(1_000_000);
  }

  /** The finaliser of SplitMix64. */
  private static long mix(long z) {
    long y = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
    y = (y ^ (y >>> 27)) * 0x94D049BB133111EBL;
    return y ^ (y >>> 31);
  }
}
