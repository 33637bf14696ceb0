package io.quorate.resilience;

import static java.util.Objects.requireNonNull;

import io.quorate.core.time.Ticker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A distributed rate limiter: all processes share one token bucket per key, stored in Redis.
 *
 * <p>A process fetches permits in batches and hands them out locally, so a busy key costs a few
 * round trips per {@link #LEASE} instead of one per request. A batch is valid for that long, which
 * means that in any interval {@code T} a key gets at most {@code rate * (T + LEASE) + burst}
 * permits, for the requests that begin and end in it. Requests that wait for one key share the next
 * round trip, so a slow Redis builds up no queue.
 *
 * <p>Unused permits expire, because returning them late could exceed that bound. Batches therefore
 * come only from the top quarter of the bucket, and traffic that a local limiter with three
 * quarters of the burst admits entirely is never rejected. A key that is far over its limit, or too
 * busy for a round trip per request, is served in batches again.
 *
 * <p><b>Outages.</b> After a failure, a local {@link RateLimiter} decides for that key during one
 * {@link #PAUSE}, unless the bucket is known to be empty. Keys on other shards are not affected. If
 * several keys fail with no response between them, the local limiter decides for all, and single
 * requests probe Redis. A failure alone does not change any bucket. If Redis comes back without its
 * data, keys do not get a new burst: a bucket restarts with enough permits for one request, or with
 * fewer if this process has seen the key use them up; see {@link #withoutMarker} for the
 * alternative.
 *
 * <p>After a change of the rate, a bucket keeps the time until it is full, not its number of
 * permits. Batches come from the whole bucket once a process has rejected four bursts' worth of
 * requests without a pause, or spends half of its time waiting for Redis.
 *
 * <p>Thread-safe. A call may block until the Redis client responds or times out.
 */
public final class SharedRateLimiter {
  /** How long a batch of permits is valid. */
  public static final Duration LEASE = Duration.ofMillis(50);

  /** The delay between a failure of Redis and the next probe. */
  public static final Duration PAUSE = Duration.ofSeconds(1);

  private static final long LEASE_NANOS = LEASE.toNanos();

  /** The most requests that share a round trip. */
  private static final int SHARING_MAX = 4_096;

  private record Waiter(int cost, Condition turn) {}

  /** The permits that this process holds for a key. Written under its lock. */
  private static final class Batch {
    final ReentrantLock lock = new ReentrantLock();
    final RedisBuckets.KeyFailure failure = new RedisBuckets.KeyFailure();

    /** The requests that need Redis, in order of arrival. Only the first one calls it. */
    final Deque<Waiter> waiters = new ArrayDeque<>(1);

    /** Their total cost, which later requests leave in the batch. */
    final AtomicLong waitingCost = new AtomicLong();

    /** How many of them the latest response has covered, with permits or without. */
    int answered;

    int permits;
    volatile long expiryNanos;

    /** When the bucket in Redis is full again, as far as this process has seen. */
    volatile long fullNanos;

    /** Until this time, requests that cost at least {@link #backoffCost} do not go to Redis. */
    long backoffNanos;

    int backoffCost;

    /** The permits requested in the current and the previous window of one lease. */
    long demand;

    long previousDemand;
    long windowNanos;

    /** The number of recent rejections; reset after four leases without one. */
    long rejections;

    long rejectedNanos;

    /** The round trips of the current window, and their total time. */
    int fetches;

    long fetchNanos;

    /** Until this time, requests arrive too fast to have a round trip each. */
    long busyUntilNanos;

    /** Whether the batch is being removed from the table, so that no request may use it. */
    boolean isDropped;

    /** Returns whether earlier requests still affect when and how permits are fetched. */
    boolean hasRecentTraffic(long now) {
      return now - windowNanos < 2 * LEASE_NANOS
          || now - rejectedNanos <= 4 * LEASE_NANOS
          || now - backoffNanos < 0
          || now - busyUntilNanos < 0;
    }

    void awaitTurn(int cost) {
      Waiter waiter = new Waiter(cost, lock.newCondition());
      waiters.add(waiter);
      waitingCost.addAndGet(cost);
      while (!waiter.equals(waiters.peek())) {
        waiter.turn.awaitUninterruptibly();
      }
    }

    void endTurn() {
      waitingCost.addAndGet(-waiters.remove().cost);
      if (!waiters.isEmpty()) {
        waiters.element().turn.signal();
      }
    }

    void fetched(long sent, long received) {
      fetchNanos += received - sent;
      if (++fetches > 1 && fetchNanos > LEASE_NANOS / 2) {
        busyUntilNanos = received + PAUSE.toNanos();
      }
    }

    void count(int cost, long now) {
      if (now - windowNanos >= LEASE_NANOS) {
        previousDemand = now - windowNanos < 2 * LEASE_NANOS ? demand : 0;
        demand = 0;
        fetches = 0;
        fetchNanos = 0;
        windowNanos = now;
      }
      demand += cost;
      if (now - rejectedNanos > 4 * LEASE_NANOS) {
        rejections = 0;
      }
    }

    Batch(long nowNanos) {
      expiryNanos = nowNanos;
      fullNanos = nowNanos;
      backoffNanos = nowNanos;
      windowNanos = nowNanos;
      rejectedNanos = nowNanos;
      busyUntilNanos = nowNanos;
    }
  }

  /** Evicting a batch is harmless, because the bucket itself is in Redis. */
  private static final class BatchLifecycle implements KeyTable.Lifecycle<Batch> {
    @Override
    public Batch create(long nowNanos) {
      return new Batch(nowNanos);
    }

    @Override
    public boolean tryExpire(Batch batch, long nowNanos) {
      if (!batch.lock.tryLock()) {
        return false;
      }
      try {
        batch.isDropped =
            batch.waiters.isEmpty()
                && remainingNanos(batch, nowNanos) < 0
                && !batch.hasRecentTraffic(nowNanos)
                && !batch.failure.isRecent(nowNanos);
        return batch.isDropped;
      } finally {
        batch.lock.unlock();
      }
    }

    @Override
    public long rank(Batch batch, long nowNanos) {
      return batch.lock.isLocked() || batch.waitingCost.get() > 0
          ? Long.MAX_VALUE
          : remainingNanos(batch, nowNanos);
    }

    private static long remainingNanos(Batch batch, long nowNanos) {
      return Math.max(batch.fullNanos - nowNanos, batch.expiryNanos - nowNanos);
    }
  }

  private final double intervalNanos;
  private final int burst;
  private final int batchMax;
  private final RedisBuckets redis;
  private final RateLimiter fallback;
  private final Ticker ticker;
  private final KeyTable<Batch> batches;

  SharedRateLimiter(
      String name,
      int permits,
      Duration period,
      int burst,
      RedisScript redis,
      RateLimiter fallback,
      Ticker ticker) {
    this(
        new RedisBuckets(name, (double) period.toNanos() / permits, burst, redis, true, ticker),
        fallback,
        ticker);
  }

  private SharedRateLimiter(RedisBuckets redis, RateLimiter fallback, Ticker ticker) {
    intervalNanos = redis.intervalNanos;
    burst = redis.burst;
    this.redis = redis;
    this.fallback = fallback;
    this.ticker = ticker;
    batchMax = Math.clamp((long) (LEASE_NANOS / intervalNanos), 1, burst);
    batches = new KeyTable<>(RateLimiter.KEYS_MAX, new BatchLifecycle(), ticker);
  }

  /**
   * Creates a limiter. Redis is not contacted before the first request.
   *
   * @param name the prefix of its keys in Redis; the same in all processes
   * @param permits the number of permits that a key gets per {@code period}, in all processes
   *     together; at least 1
   * @param burst the size of a bucket: how many permits a key may use without a delay; at least 1
   * @param meanwhile the fallback that limits this process while Redis is unavailable, typically to
   *     its fraction of the rate
   */
  public static SharedRateLimiter of(
      String name,
      int permits,
      Duration period,
      int burst,
      RedisScript redis,
      RateLimiter meanwhile) {
    RateLimiter.requireRate(permits, period, burst);
    return new SharedRateLimiter(
        requireNonNull(name, "name"),
        permits,
        period,
        burst,
        requireNonNull(redis, "redis"),
        requireNonNull(meanwhile, "meanwhile"),
        Ticker.system());
  }

  /**
   * Returns a new limiter with these settings that does not detect a loss of data. A bucket that
   * Redis has lost is then full, unless this process has seen it used. A key may thus get a second
   * burst, but no other key is locked out.
   */
  public SharedRateLimiter withoutMarker() {
    return new SharedRateLimiter(redis.withoutMarker(), fallback, ticker);
  }

  /** Takes one permit if it is available now. */
  public boolean tryAcquire(String key) {
    return decide(key, 1).isAllowed();
  }

  /**
   * Takes {@code cost} permits if all of them are available now, and none otherwise.
   *
   * @throws IllegalArgumentException if the cost is less than 1 or greater than the burst
   */
  public boolean tryAcquire(String key, int cost) {
    return decide(key, cost).isAllowed();
  }

  /**
   * Takes permits like {@link #tryAcquire(String, int)}, and reports when to retry if they are not
   * available. During an outage, a cost above the fallback's burst needs a full local bucket and
   * overdraws it.
   *
   * @throws IllegalArgumentException if the cost is less than 1 or greater than the burst
   */
  public RateLimitDecision decide(String key, int cost) {
    return decide(key, cost, () -> {});
  }

  /**
   * Decides like {@link #decide(String, int)}, and runs {@code onFallback} if Redis is unavailable.
   */
  public RateLimitDecision decide(String key, int cost, Runnable onFallback) {
    requireNonNull(onFallback, "onFallback");
    RateLimiter.requireCost(cost, burst);
    RateLimitDecision shared = decideShared(key, cost);
    if (shared != null) {
      return shared;
    }
    onFallback.run();
    long untilRefilled = batches.get(key).fullNanos - ticker.nanos() - nanos(burst - cost);
    return untilRefilled > 0
        ? RateLimitDecision.rejected(untilRefilled)
        : fallback.decideOnCredit(key, cost);
  }

  /** Returns null if Redis is unavailable. */
  private @Nullable RateLimitDecision decideShared(String key, int cost) {
    Batch batch = lockBatch(key);
    try {
      long arrival = ticker.nanos();
      batch.count(cost, arrival);
      RateLimitDecision local = decideLocally(batch, cost, batch.waitingCost.get(), arrival);
      if (local != null) {
        return local;
      }
      if (!batch.waiters.isEmpty() && (redis.isUnavailable() || batch.failure.isRecent(arrival))) {
        return null; // The first may be the probe, for which no other request waits.
      }
      batch.awaitTurn(cost);
      try {
        local = decideLocally(batch, cost, 0, arrival);
        if (batch.answered > 0) {
          batch.answered--;
          return local != null ? local : reject(batch, cost, ticker.nanos());
        }
        return local != null ? local : fetch(batch, key, cost, arrival);
      } finally {
        batch.endTurn();
      }
    } finally {
      batch.lock.unlock();
    }
  }

  @SuppressWarnings("LockNotBeforeTry") // The caller unlocks the batch that is returned.
  private Batch lockBatch(String key) {
    for (; ; ) {
      Batch batch = batches.get(key);
      batch.lock.lock();
      if (!batch.isDropped) {
        return batch;
      }
      batch.lock.unlock();
    }
  }

  /** Returns null unless the latest response also holds for a request that arrived at this time. */
  private @Nullable RateLimitDecision decideLocally(
      Batch batch, int cost, long reserved, long arrival) {
    if (batch.permits - reserved >= cost && arrival - batch.expiryNanos < 0) {
      batch.permits -= cost;
      return RateLimitDecision.ALLOWED;
    }
    return arrival - batch.backoffNanos < 0 && cost >= batch.backoffCost
        ? reject(batch, cost, arrival)
        : null;
  }

  /** Asks Redis for all waiters. Releases the lock meanwhile, so that more can queue. */
  private @Nullable RateLimitDecision fetch(Batch batch, String key, int cost, long arrival) {
    long now = ticker.nanos();
    if (arrival - batch.expiryNanos >= 0) {
      batch.permits = 0;
    }
    int needed = cost - batch.permits;
    int size = Math.clamp(Math.max(batch.demand, batch.previousDemand) / 2, 1, batchMax);
    int wanted = Math.max(needed, size);
    boolean isSaturated = batch.rejections > 4L * burst || now - batch.busyUntilNanos < 0;
    long refillNanos = Math.max(0, batch.fullNanos - now);
    int[] waiting =
        batch.waiters.stream().limit(SHARING_MAX).skip(1).mapToInt(Waiter::cost).toArray();
    int reserve = isSaturated ? 0 : burst - burst / 4;
    OptionalLong response;
    batch.lock.unlock();
    try {
      response = redis.take(key, batch.failure, needed, waiting, wanted, reserve, refillNanos);
    } finally {
      batch.lock.lock();
    }
    if (response.isEmpty()) {
      return null;
    }
    long received = ticker.nanos();
    batch.fetched(now, received);
    long result = response.getAsLong();
    if (result > 0 || batch.permits == 0) {
      batch.expiryNanos = now + LEASE_NANOS;
    }
    if (result <= 0) {
      batch.fullNanos = received - result * 1_000;
      if (isSaturated) {
        backOff(batch, size, cost, now);
      } else {
        batch.backoffNanos =
            now + Math.clamp(-result * 1_000 - nanos(burst - needed), 1, LEASE_NANOS);
        batch.backoffCost = cost;
      }
      return reject(batch, cost, received);
    }
    int granted = (int) result & Integer.MAX_VALUE;
    batch.permits = granted - needed;
    batch.fullNanos = now + Math.min(nanos(burst), refillNanos + nanos(granted));
    if (isSaturated && granted < wanted) {
      batch.fullNanos = now + nanos(burst);
      backOff(batch, size, 1, now);
    } else if (result != granted) {
      batch.fullNanos = received + (long) (RedisBuckets.usedShare(result) * nanos(burst));
    }
    batch.answered = waiting.length;
    return RateLimitDecision.ALLOWED;
  }

  /**
   * Keeps requests away from Redis until about one batch has accumulated there. The delay has
   * jitter: if processes always asked in the same order, the one after the longest gap would get
   * nearly all permits.
   */
  private void backOff(Batch batch, int size, int cost, long now) {
    long delay = Math.min(nanos(size), LEASE_NANOS);
    batch.backoffNanos = now + delay / 2 + ThreadLocalRandom.current().nextLong(delay + 1);
    batch.backoffCost = cost;
  }

  /** Permits left in the batch are not counted: they may have expired by the time of the retry. */
  private RateLimitDecision reject(Batch batch, int cost, long now) {
    batch.rejections++;
    batch.rejectedNanos = now;
    long untilRefilled = batch.fullNanos - now - nanos(burst - cost);
    return RateLimitDecision.rejected(
        Math.max(1, Math.max(untilRefilled, batch.backoffNanos - now)));
  }

  private long nanos(long permits) {
    return (long) (permits * intervalNanos);
  }
}
