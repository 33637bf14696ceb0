package io.quorate.resilience;

import io.quorate.core.time.Ticker;
import io.quorate.core.time.Timers;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The clock, threads, randomness and observers of a policy.
 *
 * @param policy its name
 * @param executor runs the application's code when a timer fires
 * @param seeds supplies the randomness of backoffs
 * @param reports records metrics; holds null if there are none
 */
record Environment(
    String policy,
    Ticker ticker,
    Timers timers,
    CallWatch watch,
    Executor executor,
    LongSupplier seeds,
    PolicyEvents events,
    AtomicReference<@Nullable CallReports> reports) {

  Environment(
      String policy,
      Ticker ticker,
      Timers timers,
      CallWatch watch,
      Executor executor,
      LongSupplier seeds) {
    this(
        policy,
        ticker,
        timers,
        watch,
        executor,
        seeds,
        new PolicyEvents(policy, executor),
        new AtomicReference<>());
  }

  /** Counts a rejection, and returns its exception. */
  CallRefusedException refuse(CallRefusedException.Reason reason) {
    CallReports metrics = reports.get();
    if (metrics != null) {
      metrics.refused(reason);
    }
    return new CallRefusedException(policy, reason);
  }

  /** Counts a retry or a hedge. */
  void retried() {
    CallReports metrics = reports.get();
    if (metrics != null) {
      metrics.retried();
    }
  }

  /**
   * Records an attempt that has ended.
   *
   * @param failure null if it succeeded
   */
  void ended(long latencyNanos, @Nullable Throwable failure) {
    CallReports metrics = reports.get();
    if (metrics != null) {
      metrics.ended(latencyNanos, failure);
    }
  }
}
