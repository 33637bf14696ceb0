package io.quorate.resilience;

import io.quorate.resilience.Classification.Kind;
import io.quorate.resilience.ConcurrencyLimit.Signal;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a call. It holds a permit of the circuit breaker and one of the concurrency limit
 * until either {@link #close} or {@link #cancel} is called.
 */
abstract class Attempt extends CallWatch.Watched {
  /**
   * The attempts of a saga's call with default retries whose errors the circuit breaker counts.
   * They last up to an hour, so one order with a bug would keep a quiet service's breaker open.
   */
  private static final int STEP_ATTEMPTS_COUNTED = 3;

  private static final VarHandle COUNTED;

  static {
    try {
      COUNTED = MethodHandles.lookup().findVarHandle(Attempt.class, "counted", boolean.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final Environment environment;
  private final PolicySettings settings;
  private final long entered;
  private final int permit;
  private final long begunNanos;
  private final long slowNanos;
  private final long endNanos;
  private final boolean isLateRetryOfStep;

  /** Whether the breaker has received the result. */
  private volatile boolean counted;

  /**
   * Enters the circuit breaker and the concurrency limit.
   *
   * @param granted a permit that the call has waited for, or {@link ConcurrencyGate#REFUSED}
   * @param endNanos the deadline of the whole call
   * @param isLateRetryOfStep the result of {@link #isLateRetryOfStep()} on the caller's thread
   * @throws CallRefusedException if either rejects the attempt
   */
  Attempt(
      Environment environment,
      PolicySettings settings,
      Importance importance,
      int granted,
      long now,
      long endNanos,
      boolean isLateRetryOfStep) {
    this.isLateRetryOfStep = isLateRetryOfStep;
    this.environment = environment;
    this.settings = settings;
    ConcurrencyGate gate = settings.gate();
    entered = settings.breaker().tryEnter(now);
    if (entered == Breaker.REFUSED) {
      if (granted != ConcurrencyGate.REFUSED) {
        gate.cancel(now);
      }
      gate.bypassed(now);
      throw environment.refuse(CallRefusedException.Reason.BREAKER_OPEN);
    }
    permit = granted == ConcurrencyGate.REFUSED ? gate.tryEnter(importance, now) : granted;
    if (permit == ConcurrencyGate.REFUSED) {
      settings.breaker().cancel(entered);
      throw environment.refuse(CallRefusedException.Reason.TOO_MANY_CALLS);
    }
    begunNanos = now;
    long own = now + settings.attemptNanos();
    this.endNanos = own - endNanos < 0 ? own : endNanos;
    long slow = now + settings.slowNanos();
    slowNanos = slow - this.endNanos < 0 ? slow : this.endNanos;
    dueNanos = slowNanos;
  }

  /** A step with a fixed number of attempts needs the open breaker, whose rejections cost none. */
  static boolean isLateRetryOfStep() {
    var step = io.quorate.core.internal.tx.call.Attempt.current();
    return step != null && step.isRetriedByTime() && step.ref().attempt() > STEP_ATTEMPTS_COUNTED;
  }

  @Override
  void due(long now) {
    if (now - endNanos >= 0) {
      expire(now);
    } else if (now - slowNanos >= 0) {
      // Counted now, because a call that hangs must not keep the breaker closed.
      count(now, null);
      dueNanos = endNanos;
    } else {
      dueNanos = slowNanos;
    }
  }

  /** Ends the attempt on its timeout. Runs on the timer thread, and must be quick. */
  abstract void expire(long now);

  /**
   * Records the outcome.
   *
   * @param isLate whether the attempt has expired, even if it still returned a result
   * @param failure null if it returned {@code result}
   */
  Classification close(
      long now,
      boolean isLate,
      ClassificationRules rules,
      @Nullable Object result,
      @Nullable Throwable failure) {
    Classification found =
        failure == null ? rules.ofResult(result) : rules.ofException(failure, settings.retryOn());
    if (found == Classification.success() && failure == null && !isLate) {
      succeeded(now, result);
    } else {
      record(now, isLate, found, result, failure);
    }
    return found;
  }

  /** The usual case of {@link #record}, kept small so that it is inlined. */
  private void succeeded(long now, @Nullable Object result) {
    long latency = now - begunNanos;
    settings.responses().responded(now, latency, endNanos - begunNanos);
    leave(now, Signal.RESPONSE);
    count(now, settings.breaker().window().toRecord(Classification.success(), result, null));
    environment.ended(latency, null);
  }

  private void record(
      long now,
      boolean isLate,
      Classification found,
      @Nullable Object result,
      @Nullable Throwable failure) {
    if (found.kind() == Kind.IGNORED) {
      if (failure != null && Failures.isCancellation(failure)) {
        cancel(now);
      } else {
        release(now);
      }
      return;
    }
    long latency = now - begunNanos;
    if (found == Classification.TIMEOUT && failure != null) {
      timedOut(now, failure);
    } else {
      if (!found.isUnavailable()) {
        settings.responses().responded(now, latency, endNanos - begunNanos);
      }
      boolean isTooSlow = isLate && latency >= settings.attemptNanos();
      leave(
          now,
          found.kind() == Kind.OVERLOAD
              ? Signal.REJECTION
              : isTooSlow ? Signal.TIMEOUT : Signal.RESPONSE);
      if (found == Classification.UNRECOGNIZED
          && failure != null
          && settings.breaker().window().skipsUnknown(failure)) {
        uncount();
        // Release a second probe permit, so that inconclusive business exceptions widen a
        // half-open breaker instead of throttling a healthy service indefinitely.
        settings.breaker().cancel(entered);
      } else if (isLateRetryOfStep && found.kind() == Kind.FAILURE && !isLate) {
        uncount();
      } else {
        count(now, settings.breaker().window().toRecord(found, result, failure));
      }
    }
    environment.ended(
        latency,
        failure == null && found.isUnavailable()
            ? new FailedResultException(result, found)
            : failure);
  }

  private void timedOut(long now, Throwable failure) {
    ResponseTimes responses = settings.responses();
    if (!responses.timedOut(now, now - begunNanos, settings.attemptNanos(), permit)) {
      release(now);
      return;
    }
    leave(now, Signal.TIMEOUT);
    // A service that still responds is overloaded, not down, and the limit has already reacted. An
    // open breaker would also reject the calls that the service can serve.
    if (settings.gate().isExcess(permit) && responses.wasRespondingAt(begunNanos)) {
      uncount();
    } else {
      count(now, failure);
    }
  }

  /**
   * Ends an attempt whose caller no longer waits. Just before the deadline that is a timeout: the
   * deadline of a remote caller expires a little earlier than its copy in this process.
   */
  void cancel(long now) {
    if (endNanos - now < (endNanos - begunNanos) / 10) {
      timedOut(now, timeout(now, null));
    } else {
      release(now);
    }
  }

  /** Returns both permits without recording anything. */
  void release(long now) {
    settings.gate().cancel(now);
    uncount();
  }

  private void leave(long now, Signal signal) {
    settings.gate().leave(permit, now, now - begunNanos, endNanos - begunNanos, signal);
  }

  private void count(long now, @Nullable Throwable failure) {
    if (COUNTED.compareAndSet(this, false, true)) {
      settings.breaker().ended(entered, now, now - begunNanos, failure);
    }
  }

  private void uncount() {
    if (COUNTED.compareAndSet(this, false, true)) {
      settings.breaker().cancel(entered);
    }
  }

  /** Returns the exception for the caller of an expired attempt. */
  CallTimeoutException timeout(long now, @Nullable Throwable cause) {
    return new CallTimeoutException(
        environment.policy(), Duration.ofNanos(now - begunNanos), cause);
  }

  long latency(long now) {
    return now - begunNanos;
  }
}
