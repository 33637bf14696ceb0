package io.quorate.resilience;

import io.quorate.resilience.ConcurrencyLimit.Signal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Hands out permits up to a concurrency limit. While calls of a higher priority keep arriving, part
 * of the limit is reserved for them. Thread-safe.
 *
 * <p>The reserve is a fifth of the limit, at least 4 permits and at most half. While load is being
 * shed, a critical call waits for a permit if its timeout leaves room for a later attempt. The
 * timeouts of a service that is overloaded but still responding lower the limit, and do not open
 * the circuit breaker.
 */
final class ConcurrencyGate {
  /** Returned instead of a permit when a call is rejected. */
  static final int REFUSED = 0;

  /** How long permits stay reserved after a call of a higher priority. */
  private static final long RESERVED_NANOS = Duration.ofSeconds(10).toNanos();

  /** The time of such a call is written at most this often, to avoid contention. */
  private static final long NOTED_NANOS = Duration.ofSeconds(1).toNanos();

  /** A fifth of the limit is reserved, and at least this many permits, but never more than half. */
  private static final int RESERVED_MIN = 4;

  private final ConcurrencyLimit limit;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final PermitQueue waiting = new PermitQueue(this::tryEnter, inFlight::decrementAndGet);
  private volatile long criticalAt;
  private volatile long normalAt;

  /**
   * Creates a gate with an adaptive limit, or with a fixed one if {@code min} equals {@code max}.
   */
  ConcurrencyGate(int min, int max, StateListener listener, long now) {
    limit =
        min == max
            ? new ConcurrencyLimit.Fixed(max)
            : new AdaptiveLimit(min, max, inFlight::get, listener);
    criticalAt = now - RESERVED_NANOS;
    normalAt = now - RESERVED_NANOS;
  }

  /**
   * Takes a permit if one is free.
   *
   * @return the number of calls in flight including this one, or {@link #REFUSED}
   */
  int tryEnter(Importance importance, long now) {
    do {
      int allowed = allowed(importance, now);
      for (int taken = inFlight.get(); taken < allowed; taken = inFlight.get()) {
        if (inFlight.compareAndSet(taken, taken + 1)) {
          return taken + 1;
        }
      }
    } while (limit.reached(now));
    return REFUSED;
  }

  /** Queues for a permit; see {@link PermitQueue#add}. */
  CompletableFuture<Integer> enqueue(Importance importance, long now) {
    return waiting.add(importance, now);
  }

  /** Returns how much of a limit is reserved for a higher priority. */
  static int reserved(int limit) {
    return Math.min(limit / 2, Math.max(RESERVED_MIN, limit / 5));
  }

  private int allowed(Importance importance, long now) {
    if (importance == Importance.CRITICAL) {
      if (now - criticalAt > NOTED_NANOS) {
        criticalAt = now;
      }
      return limit.critical();
    }
    int all = limit.current();
    int reserved = reserved(all);
    int allowed = now - criticalAt < RESERVED_NANOS ? all - reserved : all;
    if (importance == Importance.NORMAL) {
      if (now - normalAt > NOTED_NANOS) {
        normalAt = now;
      }
      return allowed;
    }
    return now - normalAt < RESERVED_NANOS ? Math.max(1, allowed - reserved) : allowed;
  }

  /** Returns the permit of a call that has ended; see {@link ConcurrencyLimit#ended}. */
  void leave(int permit, long now, long latencyNanos, long timeoutNanos, Signal signal) {
    limit.ended(now, latencyNanos, timeoutNanos, permit, signal);
    cancel(now);
  }

  /** Returns the permit of a call whose end is no evidence about the service. */
  void cancel(long now) {
    inFlight.decrementAndGet();
    if (!waiting.isEmpty()) {
      waiting.admit(now);
    }
  }

  /** Keeps a lowered limit in force while the circuit breaker holds calls back. */
  void bypassed(long now) {
    if (limit.isShedding()) {
      limit.reached(now);
    }
  }

  /** See {@link ConcurrencyLimit#isExcess}. */
  boolean isExcess(int permit) {
    return limit.isExcess(permit);
  }

  boolean isShedding() {
    return limit.isShedding();
  }

  int inFlight() {
    return inFlight.get();
  }

  int limit() {
    return limit.current();
  }
}
