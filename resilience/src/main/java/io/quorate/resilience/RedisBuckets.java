package io.quorate.resilience;

import io.quorate.core.time.Ticker;
import java.net.SocketTimeoutException;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The token buckets of a {@link SharedRateLimiter} in Redis, behind a {@link RedisBreaker}.
 * Thread-safe.
 *
 * <p><b>Data loss.</b> A full bucket has no key, so a missing key does not show whether data was
 * lost. A marker key without expiry does: it holds the time of its creation, and if that has
 * changed after an outage, Redis came back empty. The marker has a script of its own because it is
 * in another cluster slot than the buckets. It is also read once per {@code PAUSE} while Redis is
 * healthy, which protects it from LRU and LFU eviction and replaces it if it was evicted anyway.
 *
 * <p>If a single bucket is evicted or deleted, a process that has served the key restores it from
 * what it has seen; any other process finds it full. The same applies if data is lost without a
 * failed call, or on a cluster node that does not hold the marker. Only an eviction of the marker
 * that is first noticed after an outage counts as data loss. If a hung shard holds the marker, one
 * request per second waits for it.
 */
final class RedisBuckets {
  private static final long PAUSE_NANOS = SharedRateLimiter.PAUSE.toNanos();
  private static final Logger LOG = LoggerFactory.getLogger(SharedRateLimiter.class);

  /** Returns when the marker was created, in microseconds of Redis' clock. */
  private static final String MARKER =
      """
      local created = tonumber(redis.call('GET', KEYS[1]))
      if not created then
        local time = redis.call('TIME')
        created = time[1] * 1000000 + time[2]
        redis.call('SET', KEYS[1], string.format('%.0f', created))
      end
      return created
      """;

  /**
   * The generic cell rate algorithm for a batch of permits, in microseconds of Redis' clock. A key
   * holds the time at which its bucket is full again, and expires then.
   */
  private static final String TAKE =
      """
      local time = redis.call('TIME')
      local now = time[1] * 1000000 + time[2]
      local interval, burst = tonumber(ARGV[1]), tonumber(ARGV[2])
      local needed, wanted = tonumber(ARGV[3]), tonumber(ARGV[4])
      local known, lost = tonumber(ARGV[5]), tonumber(ARGV[6])
      local function store(full)
        local millis = string.format('%.0f', math.ceil((full - now) / 1000) + 1)
        redis.call('SET', KEYS[1], string.format('%.0f', full), 'PX', millis)
      end
      local stored = tonumber(redis.call('GET', KEYS[1]))
      local full = stored or now + known
      if not stored and lost > 0 then
        full = math.max(full, math.min(lost, now) + (burst - needed) * interval)
      end
      -- It is later than the latest possible time only if the clock was set back.
      local latest = now + burst * interval
      full = math.max(now, math.min(full, latest))
      local available = math.floor((latest - full) / interval + 0.001)
      local claimed, short = needed, false
      for cost in string.gmatch(ARGV[8], '%d+') do
        if claimed + cost <= available then claimed = claimed + cost else short = true end
      end
      local permits = math.min(available, math.max(claimed, math.min(wanted, available - ARGV[7])))
      if permits >= needed then
        full = full + permits * interval
        store(full)
        return permits + (short and math.ceil((full - now) / (latest - now) * 2^21) * 2^31 or 0)
      end
      if full ~= stored then
        store(full)
      end
      return -math.ceil(full - now)
      """;

  /** Tests the shard of a key. */
  private static final String PING = "return redis.call('EXISTS', KEYS[1])";

  final double intervalNanos;
  final int burst;
  private final String name;
  private final RedisScript redis;
  private final boolean usesMarker;
  private final Ticker ticker;

  private final RedisBreaker breaker;

  private final AtomicLong nextMarkerNanos;

  /** Whether anything has failed since the marker was read, so that data may have been lost. */
  private volatile boolean hasFailed;

  private volatile boolean isMarkerDown;

  /** The marker as it was last read; 0 before the first response. */
  private volatile long marker;

  /** When Redis last came back without its data, by its own clock; 0 if it never did. */
  private volatile long lostMicros;

  RedisBuckets(
      String name,
      double intervalNanos,
      int burst,
      RedisScript redis,
      boolean usesMarker,
      Ticker ticker) {
    this.usesMarker = usesMarker;
    this.name = name;
    this.intervalNanos = intervalNanos;
    this.burst = burst;
    this.redis = redis;
    this.ticker = ticker;
    breaker = new RedisBreaker(name, ticker);
    nextMarkerNanos = new AtomicLong(ticker.nanos());
  }

  RedisBuckets withoutMarker() {
    return new RedisBuckets(name, intervalNanos, burst, redis, false, ticker);
  }

  /** Returns whether all of Redis seems to be down. */
  boolean isUnavailable() {
    return breaker.isOpen();
  }

  /** The latest failure of one key, which keeps that key away from Redis for a time. */
  static final class KeyFailure {
    private volatile @Nullable Long failedNanos;

    boolean isRecent(long nowNanos) {
      return isWithin(RedisBreaker.RECENT_NANOS, nowNanos);
    }

    private boolean isWithin(long nanos, long nowNanos) {
      Long at = failedNanos;
      return at != null && nowNanos - at < nanos;
    }
  }

  /**
   * Takes {@code needed} permits or none, then each cost of {@code waiting} that fits, and then
   * spare permits up to a total of {@code wanted}.
   *
   * @param reserve spare permits must leave this many in the bucket
   * @param knownNanos how long the bucket needs to refill as far as this process has seen; used if
   *     its key is missing
   * @return if positive, the number of permits in the low 31 bits, and {@link #usedShare} above
   *     them; otherwise there are too few, and it is the negated time until the bucket is full, in
   *     microseconds. Empty if Redis is unavailable
   */
  OptionalLong take(
      String key,
      KeyFailure last,
      int needed,
      int[] waiting,
      int wanted,
      int reserve,
      long knownNanos) {
    long now = ticker.nanos();
    RedisBreaker.Permit permit =
        last.isWithin(PAUSE_NANOS, now) ? null : breaker.admit(last.isRecent(now));
    if (permit == null) {
      return OptionalLong.empty();
    }
    long sentNanos = ticker.nanos();
    String bucket = name + ":" + key;
    try {
      if (usesMarker && hasFailed && (!isMarkerDown || claimMarker())) {
        // Otherwise a hung Redis would cost this request two timeouts.
        run(PING, bucket, List.of());
        readMarker();
      }
      List<String> arguments =
          List.of(
              Double.toString(intervalNanos / 1e3),
              Integer.toString(burst),
              Integer.toString(needed),
              Integer.toString(wanted),
              Long.toString(knownNanos / 1_000),
              Long.toString(lostMicros),
              Integer.toString(reserve),
              Arrays.toString(waiting));
      long result = run(TAKE, bucket, arguments);
      last.failedNanos = null;
      if (usesMarker && claimMarker()) {
        readMarker();
      }
      return OptionalLong.of(result);
    } catch (Exception e) {
      boolean isTimeout =
          ticker.nanos() - sentNanos >= SharedRateLimiter.LEASE.toNanos()
              || Failures.chain(e).stream().anyMatch(SocketTimeoutException.class::isInstance);
      if (!restoreInterrupt(e) || isTimeout) {
        hasFailed = true;
        last.failedNanos = ticker.nanos();
        breaker.failed(permit, e, isTimeout);
      }
      return OptionalLong.empty();
    } finally {
      breaker.release(permit);
    }
  }

  /** Returns how much of the bucket is used if a waiting cost did not fit, and otherwise 0. */
  static double usedShare(long result) {
    return (result >> 31) / 0x1p21;
  }

  /** Returns whether the caller was interrupted, and leaves its flag set in that case. */
  private static boolean restoreInterrupt(Exception failure) {
    if (Failures.chain(failure).stream().anyMatch(InterruptedException.class::isInstance)) {
      Thread.currentThread().interrupt();
    }
    return Thread.currentThread().isInterrupted();
  }

  private long run(String script, String key, List<String> arguments) throws Exception {
    Object result = redis.run(script, List.of(key), arguments);
    if (result instanceof Number number) {
      breaker.responded();
      return number.longValue();
    }
    throw new IllegalStateException(
        "RedisScript result: %s (expected: a Number)".formatted(result));
  }

  /** Returns true for one request whenever the marker is due. */
  private boolean claimMarker() {
    long due = nextMarkerNanos.get();
    long now = ticker.nanos();
    return now - due >= 0 && nextMarkerNanos.compareAndSet(due, now + PAUSE_NANOS);
  }

  /**
   * The marker may be on another shard than the request's key, so its failure is not the request's.
   */
  private void readMarker() {
    boolean isAfterFailure = hasFailed;
    try {
      long found = run(MARKER, name + "#marker", List.of());
      if (isAfterFailure && marker != 0 && found != marker) {
        lostMicros = found;
        LOG.warn("rate-limit.redis.data-lost name={}", name);
      }
      marker = found;
      isMarkerDown = false;
      if (isAfterFailure) {
        hasFailed = false;
      }
      nextMarkerNanos.set(ticker.nanos() + PAUSE_NANOS);
    } catch (Exception e) {
      if (!restoreInterrupt(e)) {
        hasFailed = true;
        isMarkerDown = true;
        nextMarkerNanos.set(ticker.nanos() + PAUSE_NANOS);
      }
    }
  }
}
