package io.quorate.resilience;

import io.quorate.core.time.Ticker;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The token buckets of a {@link SharedRateLimiter} in Redis, behind a circuit breaker. Thread-safe.
 *
 * <p><b>Outages.</b> The first failure opens the breaker, and after {@link SharedRateLimiter#PAUSE}
 * a single thread probes Redis. At most {@value #UNANSWERED_MAX} requests are sent after the latest
 * response. Further threads wait here, where the first failure releases all of them, and not in the
 * client's connection pool, where they would time out one after the other. Each response admits
 * more threads, so this does not limit the concurrency of a healthy Redis.
 *
 * <p><b>Data loss.</b> A full bucket has no key, so a missing key does not show whether data was
 * lost. A marker key without expiry does: it holds the time of its creation, and if that has
 * changed after an outage, Redis came back empty. The marker has a script of its own because it is
 * in another cluster slot than the buckets. It is also read once per {@code PAUSE} while Redis is
 * healthy, which protects it from LRU and LFU eviction and replaces it if it was evicted anyway.
 */
final class RedisBuckets {
  static final int UNANSWERED_MAX = 8;
  private static final int ABANDONED_MAX = 3;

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
      local permits = math.min(wanted, available, math.max(needed, available - tonumber(ARGV[7])))
      if permits >= needed then
        store(full + permits * interval)
        return permits
      end
      if full ~= stored then
        store(full)
      end
      return -math.ceil(full - now)
      """;

  private enum Admission {
    REJECTED,
    REQUEST,
    REQUEST_WITH_MARKER,
    PROBE
  }

  private final String name;
  private final String intervalMicros;
  private final String burst;
  private final RedisScript redis;
  private final Ticker ticker;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition completed = lock.newCondition();

  /** The number of requests that were sent after the latest response; guarded by the lock. */
  private int unanswered;

  /** The requests given up after a long wait since the latest response; guarded by the lock. */
  private int abandoned;

  /** When the marker is read next; guarded by the lock. */
  private long nextMarkerNanos;

  private volatile boolean isUnavailable;
  private volatile boolean isProbing;
  private volatile long nextProbeNanos;

  /** The marker as it was last read; 0 before the first response. */
  private volatile long marker;

  /** When Redis last came back without its data, by its own clock; 0 if it never did. */
  private volatile long lostMicros;

  RedisBuckets(String name, double intervalNanos, int burst, RedisScript redis, Ticker ticker) {
    this.name = name;
    this.intervalMicros = Double.toString(intervalNanos / 1e3);
    this.burst = Integer.toString(burst);
    this.redis = redis;
    this.ticker = ticker;
    nextMarkerNanos = ticker.nanos();
  }

  /** Returns whether Redis has failed, and no probe has succeeded since. */
  boolean isUnavailable() {
    return isUnavailable;
  }

  /** Returns whether {@link #take} would currently return without contacting Redis. */
  boolean isBypassed() {
    return isUnavailable && (isProbing || ticker.nanos() - nextProbeNanos < 0);
  }

  /**
   * Takes at least {@code needed} and at most {@code wanted} permits, or none.
   *
   * @param reserve permits beyond the needed ones must leave this many in the bucket
   * @param knownNanos how long the bucket needs to refill as far as this process has seen; used if
   *     its key is missing
   * @return if positive, the number of permits; otherwise there are too few, and it is the negated
   *     time until the bucket is full, in microseconds. Empty if Redis is unavailable
   */
  OptionalLong take(String key, int needed, int wanted, int reserve, long knownNanos) {
    Admission admission = admit();
    if (admission == Admission.REJECTED) {
      return OptionalLong.empty();
    }
    Throwable failure = null;
    boolean isAbandoned = false;
    long sentNanos = ticker.nanos();
    try {
      if (admission != Admission.REQUEST) {
        readMarker(admission == Admission.PROBE);
      }
      List<String> arguments =
          List.of(
              intervalMicros,
              burst,
              Integer.toString(needed),
              Integer.toString(wanted),
              Long.toString(knownNanos / 1_000),
              Long.toString(lostMicros),
              Integer.toString(reserve));
      return OptionalLong.of(run(TAKE, name + ":" + key, arguments));
    } catch (Exception e) {
      isAbandoned =
          Thread.interrupted()
              || Failures.chain(e).stream().anyMatch(InterruptedException.class::isInstance);
      failure = e;
      return OptionalLong.empty();
    } catch (Error e) {
      failure = e;
      throw e;
    } finally {
      if (!isAbandoned || !abandon(admission, ticker.nanos() - sentNanos)) {
        complete(admission, failure);
      }
      if (isAbandoned) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private long run(String script, String key, List<String> arguments) throws Exception {
    Object result = redis.run(script, List.of(key), arguments);
    if (result instanceof Number number) {
      return number.longValue();
    }
    throw new IllegalStateException(
        "RedisScript result: %s (expected: a Number)".formatted(result));
  }

  private void readMarker(boolean isAfterOutage) throws Exception {
    long found = run(MARKER, name + "#marker", List.of());
    if (isAfterOutage && marker != 0 && found != marker) {
      lostMicros = found;
      LOG.warn("rate-limit.redis.data-lost name={}", name);
    }
    marker = found;
  }

  private Admission admit() {
    lock.lock();
    try {
      // Until Redis has responded once, a single request finds out whether it is there.
      while (!isUnavailable && unanswered >= (marker == 0 ? 1 : UNANSWERED_MAX)) {
        completed.awaitUninterruptibly();
      }
      if (isBypassed()) {
        return Admission.REJECTED;
      }
      long now = ticker.nanos();
      if (isUnavailable) {
        isProbing = true;
        nextMarkerNanos = now + PAUSE_NANOS;
        return Admission.PROBE;
      }
      unanswered++;
      if (now - nextMarkerNanos < 0) {
        return Admission.REQUEST;
      }
      nextMarkerNanos = now + PAUSE_NANOS;
      return Admission.REQUEST_WITH_MARKER;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Ends a request whose caller was interrupted. Returns false if it is a failure after all,
   * because several callers in a row have given up on a silent Redis before their client's timeout.
   */
  private boolean abandon(Admission admission, long waitedNanos) {
    lock.lock();
    try {
      if (waitedNanos >= SharedRateLimiter.LEASE.toNanos() && ++abandoned >= ABANDONED_MAX) {
        return false;
      }
      if (admission == Admission.PROBE) {
        isProbing = false;
      } else {
        unanswered = Math.max(0, unanswered - 1);
      }
      completed.signalAll();
      return true;
    } finally {
      lock.unlock();
    }
  }

  private void complete(Admission admission, @Nullable Throwable failure) {
    boolean wasUnavailable;
    lock.lock();
    try {
      wasUnavailable = isUnavailable;
      if (failure != null) {
        nextProbeNanos = ticker.nanos() + PAUSE_NANOS;
        isUnavailable = true;
      }
      if (admission == Admission.PROBE) {
        isUnavailable = failure != null;
        isProbing = false;
      }
      unanswered = 0;
      abandoned = failure == null ? 0 : abandoned;
      completed.signalAll();
    } finally {
      lock.unlock();
    }
    if (failure != null && !wasUnavailable) {
      LOG.warn("rate-limit.redis.away name={}", name, failure);
    } else if (failure == null && admission == Admission.PROBE) {
      LOG.info("rate-limit.redis.back name={}", name);
    }
  }
}
