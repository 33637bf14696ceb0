package io.quorate.resilience;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.core.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An in-process rate limiter with a token bucket per key, such as a user, a tenant or an address.
 *
 * <pre>{@code
 * RateLimiter perUser = RateLimiter.of(100, Duration.ofSeconds(1), 20);
 * RateLimitDecision decision = perUser.decide(user, 1);
 * if (!decision.isAllowed()) {
 *   return tooManyRequests(decision.retryAfter());
 * }
 * }</pre>
 *
 * <p>In any interval {@code T} a key gets at most {@code rate * T + burst} permits, evenly spaced
 * once the burst is used up. The implementation is the generic cell rate algorithm (GCRA), which
 * stores one number per key: the time at which its bucket is full again.
 *
 * <p><b>Memory.</b> A key is active until its bucket is full again. Beyond the maximum number of
 * active keys, 100,000 by default, the limiter evicts the fullest buckets and logs a warning; keys
 * that have been rejected are evicted last. An evicted key starts again with a full bucket. Keys
 * never share a bucket, and no request is rejected because of other keys.
 *
 * <p>Thread-safe.
 */
public final class RateLimiter {
  /** The default maximum number of active keys. */
  static final int KEYS_MAX = 100_000;

  private static final int KEYS_MAX_BOUND = 100_000_000;

  /** About 73 years: the sum of a few such durations does not overflow. */
  private static final long NANOS_MAX = Long.MAX_VALUE / 4;

  /** Marks a bucket that is being removed from the table. */
  private static final long EXPIRED = Long.MIN_VALUE;

  private static final Logger LOG = LoggerFactory.getLogger(RateLimiter.class);

  private static final class Bucket {
    /** When the bucket is full again; once that time has passed, it equals a new one. */
    final AtomicLong fullNanos;

    volatile boolean wasRejected;

    Bucket(long nowNanos) {
      fullNanos = new AtomicLong(nowNanos);
    }
  }

  private final long intervalNanos;
  private final int burst;
  private final Ticker ticker;
  private final KeyTable<Bucket> buckets;

  private RateLimiter(long intervalNanos, int burst, int keysMax, Ticker ticker) {
    this.intervalNanos = intervalNanos;
    this.burst = burst;
    this.ticker = ticker;
    buckets = new KeyTable<>(keysMax, new BucketLifecycle(keysMax, ticker.nanos()), ticker);
  }

  /**
   * Creates a limiter for up to 100,000 active keys.
   *
   * @param permits the number of permits that a key gets per {@code period}; at least 1
   * @param burst the size of a bucket: how many permits a key may use without a delay; at least 1
   */
  public static RateLimiter of(int permits, Duration period, int burst) {
    return of(permits, period, burst, KEYS_MAX);
  }

  /**
   * Creates a limiter like {@link #of(int, Duration, int)} for another number of active keys.
   *
   * @param keysMax 1 to 100,000,000; a key with a short name takes about 150 bytes
   */
  public static RateLimiter of(int permits, Duration period, int burst, int keysMax) {
    return of(permits, period, burst, keysMax, Ticker.system());
  }

  static RateLimiter of(int permits, Duration period, int burst, int keysMax, Ticker ticker) {
    long interval = requireRate(permits, period, burst);
    Require.within("keysMax", keysMax, 1, KEYS_MAX_BOUND);
    return new RateLimiter(interval, burst, keysMax, ticker);
  }

  /** Validates a rate, and returns the interval between two permits in nanoseconds. */
  static long requireRate(int permits, Duration period, int burst) {
    Require.atLeast("permits", permits, 1);
    Require.atLeast("burst", burst, 1);
    long interval = requireNonNull(period, "period").toNanos() / permits;
    if (interval < 1) {
      throw new IllegalArgumentException(
          "period: %s for %d permits (expected: at least 1 ns for each)"
              .formatted(period, permits));
    }
    if (interval > NANOS_MAX / burst) {
      throw new IllegalArgumentException(
          ("burst: %d permits at one per %s (expected: a burst that refills in less"
                  + " than 73 years)")
              .formatted(burst, Duration.ofNanos(interval)));
    }
    return interval;
  }

  /** Rejects a cost that no bucket of this size could ever cover. */
  static void requireCost(int cost, int burst) {
    if (cost < 1 || cost > burst) {
      throw new IllegalArgumentException(
          "cost: %d (expected: 1..%d, the burst)".formatted(cost, burst));
    }
  }

  /** Takes one permit if it is available now. */
  public boolean tryAcquire(String key) {
    return take(key, 1, 0) == 0;
  }

  /**
   * Takes {@code cost} permits if all of them are available now, and none otherwise.
   *
   * @throws IllegalArgumentException if the cost is less than 1 or greater than the burst
   */
  public boolean tryAcquire(String key, int cost) {
    requireCost(cost, burst);
    return take(key, cost, 0) == 0;
  }

  /**
   * Takes permits like {@link #tryAcquire(String, int)}, and reports when to retry if they are not
   * available.
   *
   * @throws IllegalArgumentException if the cost is less than 1 or greater than the burst
   */
  public RateLimitDecision decide(String key, int cost) {
    requireCost(cost, burst);
    return decideOnCredit(key, cost);
  }

  /**
   * Decides like {@link #decide}, but also accepts a cost above the burst. Such a request needs a
   * full bucket and overdraws it, so the long-term rate still holds.
   */
  RateLimitDecision decideOnCredit(String key, int cost) {
    long wait = take(key, cost, 0);
    return wait == 0 ? RateLimitDecision.ALLOWED : RateLimitDecision.rejected(wait);
  }

  /**
   * Reserves one permit that is available now or within {@code longest}. Reservations are served in
   * the order in which they are made. This method does not block.
   *
   * @return how long the caller must wait before it uses the permit; empty if that would be longer
   *     than {@code longest}, in which case nothing is reserved
   */
  public Optional<Duration> reserve(String key, Duration longest) {
    return reserve(key, 1, longest);
  }

  /**
   * Reserves {@code cost} permits like {@link #reserve(String, Duration)}.
   *
   * @throws IllegalArgumentException if the cost is less than 1 or greater than the burst
   */
  public Optional<Duration> reserve(String key, int cost, Duration longest) {
    requireCost(cost, burst);
    long waitMax = Math.min(TimeUnit.NANOSECONDS.convert(longest), NANOS_MAX);
    long wait = take(key, cost, waitMax);
    return wait > waitMax ? Optional.empty() : Optional.of(Duration.ofNanos(wait));
  }

  /** Returns the wait for the permits, and takes them unless it exceeds the maximum. */
  private long take(String key, int cost, long waitMaxNanos) {
    long toleranceNanos = intervalNanos * Math.max(0, burst - cost);
    long costNanos =
        cost > burst && intervalNanos > NANOS_MAX / cost ? NANOS_MAX : intervalNanos * cost;
    Bucket bucket = buckets.get(key);
    for (; ; ) {
      long full = bucket.fullNanos.get();
      if (full == EXPIRED) {
        bucket = buckets.get(key);
        continue;
      }
      // The clock is read after the bucket. Otherwise a permit that another thread has just taken
      // would appear to come from the future, and use up more of the burst.
      long now = ticker.nanos();
      long from = full - now > 0 ? full : now;
      long wait = Math.max(0, from - toleranceNanos - now);
      if (wait > waitMaxNanos) {
        if (!bucket.wasRejected) {
          bucket.wasRejected = true;
        }
        return wait;
      }
      if (bucket.fullNanos.compareAndSet(full, from + costNanos)) {
        return wait;
      }
    }
  }

  /** Returns the number of buckets in memory. */
  int keys() {
    return buckets.size();
  }

  private static final class BucketLifecycle implements KeyTable.Lifecycle<Bucket> {
    private static final long WARNING_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    private final int keysMax;
    private long nextWarningNanos;
    private long evictions;

    BucketLifecycle(int keysMax, long nowNanos) {
      this.keysMax = keysMax;
      nextWarningNanos = nowNanos;
    }

    @Override
    public Bucket create(long nowNanos) {
      return new Bucket(nowNanos);
    }

    @Override
    public boolean tryExpire(Bucket bucket, long nowNanos) {
      long full = bucket.fullNanos.get();
      return full - nowNanos <= 0 && bucket.fullNanos.compareAndSet(full, EXPIRED);
    }

    @Override
    public long rank(Bucket bucket, long nowNanos) {
      return bucket.fullNanos.get() - nowNanos + (bucket.wasRejected ? NANOS_MAX : 0);
    }

    @Override
    public void evicted(int count, long nowNanos) {
      evictions += count;
      if (nowNanos - nextWarningNanos >= 0) {
        nextWarningNanos = nowNanos + WARNING_INTERVAL_NANOS;
        LOG.warn("rate-limit.keys.evicted total={} keysMax={}", evictions, keysMax);
      }
    }
  }
}
