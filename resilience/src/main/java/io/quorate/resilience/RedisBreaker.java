package io.quorate.resilience;

import io.quorate.core.time.Ticker;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which requests of a {@link SharedRateLimiter} go to Redis. Thread-safe.
 *
 * <p>A failure may concern only one shard, so it takes several keys that fail with no response
 * between them to open the breaker. A single request then probes Redis after each {@link
 * SharedRateLimiter#PAUSE}. Keys that have just failed are retried one at a time, and neither count
 * again nor use up that probe.
 *
 * <p>At most {@value #UNANSWERED_MAX} requests are sent after the latest response. Further threads
 * wait here, where a timeout releases all of them, and not in the client's connection pool, where
 * they would time out one after the other. Each response admits more threads, so this does not
 * limit the concurrency of a healthy Redis.
 *
 * <p>The breaker opens after 5 keys have failed by timeout, or 100 immediately. An interrupted
 * request goes to the fallback alone, unless it has waited 50 ms, which counts as a timeout.
 */
final class RedisBreaker {
  static final int UNANSWERED_MAX = 8;

  /** How long a failure counts as recent. */
  static final long RECENT_NANOS = 5 * SharedRateLimiter.PAUSE.toNanos();

  private static final int FAILURES_TO_OPEN = 100;

  /** A failure that made its caller wait counts as this many immediate ones. */
  private static final int TIMEOUT_WEIGHT = 20;

  /**
   * Raises the threshold while failures and responses alternate, as they do if one shard is down.
   */
  private static final int PARTIAL_OUTAGE_FACTOR = 4;

  private static final Logger LOG = LoggerFactory.getLogger(SharedRateLimiter.class);

  /**
   * The permission for one request.
   *
   * @param responses the number of responses before it
   */
  record Permit(boolean isRetry, boolean isProbe, long responses) {}

  private final String name;
  private final Ticker ticker;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition completed = lock.newCondition();
  private volatile boolean isOpen;

  // The following fields are guarded by the lock.
  private long responses;
  private long silentTimeouts;
  private int unanswered;
  private int failures;
  private boolean isProbing;
  private boolean isOutage;
  private boolean isPartial;
  private long failedNanos;
  private long nextProbeNanos;
  private long nextRetryNanos;

  RedisBreaker(String name, Ticker ticker) {
    this.name = name;
    this.ticker = ticker;
    nextRetryNanos = ticker.nanos();
  }

  boolean isOpen() {
    return isOpen;
  }

  /**
   * Returns null if the fallback must decide.
   *
   * @param isRetry whether the request's key has failed recently
   */
  @Nullable Permit admit(boolean isRetry) {
    lock.lock();
    try {
      long timeoutsBefore = silentTimeouts;
      // Until Redis has responded once, a single request finds out whether it is there.
      while (!isOpen && !isRetry && unanswered >= (responses == 0 ? 1 : UNANSWERED_MAX)) {
        completed.awaitUninterruptibly();
        if (silentTimeouts != timeoutsBefore) {
          return null;
        }
      }
      if (!isOpen && !isRetry) {
        unanswered++;
        return new Permit(false, false, responses);
      }
      if (isProbing || ticker.nanos() - (isRetry ? nextRetryNanos : nextProbeNanos) < 0) {
        return null;
      }
      isProbing = true;
      return new Permit(isRetry, true, responses);
    } finally {
      lock.unlock();
    }
  }

  /** Records a response, which need not be the last one of its request. */
  void responded() {
    boolean isBack;
    lock.lock();
    try {
      isBack = isOutage && (isOpen || ticker.nanos() - failedNanos >= RECENT_NANOS);
      isOutage &= !isBack;
      isPartial = isOutage;
      isOpen = false;
      responses++;
      unanswered = 0;
      failures = 0;
      completed.signalAll();
    } finally {
      lock.unlock();
    }
    if (isBack) {
      LOG.info("rate-limit.redis.back name={}", name);
    }
  }

  /** Records the failure of a request, before its {@link #release}. */
  void failed(Permit permit, Exception failure, boolean isTimeout) {
    boolean isFirst;
    lock.lock();
    try {
      isFirst = !isOutage;
      isOutage = true;
      failedNanos = ticker.nanos();
      long dueNanos = failedNanos + SharedRateLimiter.PAUSE.toNanos();
      if (!permit.isRetry && permit.responses == responses) {
        failures += isTimeout ? TIMEOUT_WEIGHT : 1;
        silentTimeouts += isTimeout ? 1 : 0;
        nextProbeNanos = dueNanos;
        if (failures >= FAILURES_TO_OPEN * (isPartial ? PARTIAL_OUTAGE_FACTOR : 1)
            || (isTimeout && responses == 0)) {
          isOpen = true;
        }
      }
      if (isOpen || (isTimeout && permit.isRetry)) {
        nextRetryNanos = dueNanos;
      }
    } finally {
      lock.unlock();
    }
    if (isFirst) {
      LOG.warn("rate-limit.redis.away name={}", name, failure);
    }
  }

  /** Ends a request, whatever its outcome. */
  void release(Permit permit) {
    lock.lock();
    try {
      if (permit.isProbe) {
        isProbing = false;
      } else if (permit.responses == responses) {
        unanswered--;
      }
      completed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
