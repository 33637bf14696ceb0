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

  /** The consecutive successes in the low 32 bits; above them, how often a run has ended. */
  private final AtomicLong row = new AtomicLong();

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
   * applies its own predicates to the exception. It is spared only the errors that are known to be
   * the caller's or overload, and only if it would record any exception at all.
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
   * Returns whether an unknown exception is left out, and warns once if they may hide an outage.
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

  /** An exception that no application can have listed. */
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
    long before = row.get();
    if (latencyNanos > slowNanos) {
      breaker.onSuccess(latencyNanos, NANOSECONDS);
      endRow();
    } else if (size == SHARED) {
      breaker.onSuccess(latencyNanos, NANOSECONDS);
    } else if ((int) before < size) {
      breaker.onSuccess(latencyNanos, NANOSECONDS);
      row.compareAndSet(before, before + 1);
    }
  }

  void failed(long latencyNanos, Throwable failure) {
    if (isRecordedResult(failure)) {
      breaker.onResult(latencyNanos, NANOSECONDS, ((FailedResultException) failure).result());
    } else {
      breaker.onError(latencyNanos, NANOSECONDS, Failures.unwrap(failure));
    }
    endRow();
  }

  /** Forgets all results. */
  void clear() {
    breaker.transitionToClosedState();
    endRow();
  }

  private void endRow() {
    row.updateAndGet(now -> ((now >>> 32) + 1) << 32);
  }
}
