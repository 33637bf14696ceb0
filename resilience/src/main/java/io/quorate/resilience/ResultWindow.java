package io.quorate.resilience;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sliding window of a resilience4j circuit breaker. All writes take one lock, so a success is
 * skipped while the window holds nothing but successes, unless other code shares it.
 */
final class ResultWindow {
  /** The size of a shared window, which receives every success. */
  private static final int SHARED = 0;

  private static final Logger LOG = LoggerFactory.getLogger(Policy.class);
  private static final int UNKNOWN_RUN = 50;

  private final CircuitBreaker breaker;
  private final CircuitBreakerConfig config;

  /** After this many consecutive successes the window holds nothing else. */
  private final int size;

  private final long slowNanos;

  /**
   * The low 32 bits count consecutive successes. The high 32 bits count resets, so that a success
   * that races with a failure cannot be added to the new streak.
   */
  private final AtomicLong streak = new AtomicLong();

  private final AtomicInteger unknownSinceSuccess = new AtomicInteger();
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  private ResultWindow(CircuitBreaker breaker, int size) {
    this.breaker = breaker;
    this.size = size;
    config = breaker.getCircuitBreakerConfig();
    slowNanos = config.getSlowCallDurationThreshold().toNanos();
  }

  /** Returns a window that only one policy uses. */
  static ResultWindow own(CircuitBreaker breaker) {
    return new ResultWindow(breaker, breaker.getCircuitBreakerConfig().getSlidingWindowSize());
  }

  /** Returns a window that other code uses too, and whose metrics count every call. */
  static ResultWindow shared(CircuitBreaker breaker) {
    return new ResultWindow(breaker, SHARED);
  }

  CircuitBreaker breaker() {
    return breaker;
  }

  /**
   * Returns the exception to record for an attempt, or null to record a success. A shared breaker
   * receives the exception and applies its own predicates. If it is configured to record every
   * exception, known caller errors and overload are recorded as successes instead.
   */
  @Nullable Throwable toRecord(
      Classification classification, @Nullable Object result, @Nullable Throwable failure) {
    boolean isFailure = classification.kind() == Classification.Kind.FAILURE;
    if (failure == null) {
      return isFailure || recordsResult(result)
          ? new FailedResultException(result, isFailure ? classification : Classification.failure())
          : null;
    }
    if (size != SHARED) {
      return isFailure ? failure : null;
    }
    boolean isRecorded =
        isFailure
            || classification == Classification.UNRECOGNIZED
            || isIgnored(failure)
            || !config.getRecordExceptionPredicate().test(new Unlisted());
    return isRecorded ? failure : null;
  }

  /**
   * Returns whether unrecognized exceptions are left out of the window. Warns once if many occur
   * without a success in between, because they may indicate an outage.
   */
  boolean skipsUnknown(Throwable failure) {
    if (size != SHARED
        && unknownSinceSuccess.incrementAndGet() == UNKNOWN_RUN
        && !hasWarned.getAndSet(true)) {
      LOG.warn(
          "resilience.exception.unknown policy={} type={}: add a classifier if it means an outage",
          breaker.getName(),
          Failures.unwrap(failure).getClass().getName());
    }
    return size != SHARED;
  }

  /**
   * An exception that no application can have listed, used to detect a record-everything predicate.
   */
  private static final class Unlisted extends Throwable {
    private static final long serialVersionUID = 1;

    Unlisted() {
      super("", null, false, false);
    }
  }

  /** Returns whether a shared breaker's {@code recordResult} takes this result for a failure. */
  boolean recordsResult(@Nullable Object result) {
    return size == SHARED && result != null && config.getRecordResultPredicate().test(result);
  }

  boolean isIgnored(Throwable failure) {
    return config.getIgnoreExceptionPredicate().test(Failures.unwrap(failure));
  }

  boolean isFailure(Throwable failure) {
    return isRecordedResult(failure)
        || config.getRecordExceptionPredicate().test(Failures.unwrap(failure));
  }

  private boolean isRecordedResult(Throwable failure) {
    return failure instanceof FailedResultException failed && recordsResult(failed.result());
  }

  boolean isSlow(long latencyNanos) {
    return latencyNanos > slowNanos;
  }

  void succeeded(long latencyNanos) {
    if (unknownSinceSuccess.get() != 0) {
      unknownSinceSuccess.set(0);
    }
    long before = streak.get();
    if (latencyNanos > slowNanos) {
      breaker.onSuccess(latencyNanos, NANOSECONDS);
      resetStreak();
    } else if (size == SHARED) {
      breaker.onSuccess(latencyNanos, NANOSECONDS);
    } else if ((int) before < size) {
      breaker.onSuccess(latencyNanos, NANOSECONDS);
      streak.compareAndSet(before, before + 1);
    }
  }

  void failed(long latencyNanos, Throwable failure) {
    if (isRecordedResult(failure)) {
      breaker.onResult(latencyNanos, NANOSECONDS, ((FailedResultException) failure).result());
    } else {
      breaker.onError(latencyNanos, NANOSECONDS, Failures.unwrap(failure));
    }
    resetStreak();
  }

  /** Forgets all results. */
  void clear() {
    breaker.transitionToClosedState();
    resetStreak();
  }

  private void resetStreak() {
    streak.updateAndGet(now -> ((now >>> 32) + 1) << 32);
  }
}
