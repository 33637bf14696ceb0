package io.quorate.resilience;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.quorate.core.retry.Retry;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A circuit breaker. resilience4j provides the sliding window, its thresholds and its metrics. When
 * to probe the service again is decided here, by a monotonic clock:
 *
 * <pre>
 *           too many failures           the backoff has passed
 *   closed ───────────────────▶ open ─────────────────────▶ half-open
 *     ▲                          ▲                           │  │
 *     │                          └────── a probe failed ─────┘  │
 *     └────────────────── all probes succeeded ─────────────────┘
 * </pre>
 *
 * <p>States are numbered, and a call carries the number of the state in which it began, so that a
 * late result from an earlier state is ignored. Probes that do not end are replaced after a lease.
 * The backoff has jitter, so that many processes do not probe together.
 *
 * <p>New probes are admitted after {@code attemptTimeout}, or 1 s if that is longer; otherwise one
 * lost probe would block all calls forever. A probe that ends in an unknown exception is replaced
 * immediately.
 */
final class Breaker {
  /** Returned by {@link #tryEnter} for a rejected call. */
  static final long REFUSED = -1;

  /** The shortest time for which a probe that has not ended keeps others from being sent. */
  private static final Duration LEASE_MIN = Duration.ofSeconds(1);

  private sealed interface State {
    /** Returns the generation of this state, by which results from earlier states are ignored. */
    long number();

    /**
     * Admits all calls. While {@code isClearing}, the resilience4j window has not been reset yet,
     * so its open state must not reopen this breaker.
     */
    record Closed(long number, boolean isClearing) implements State {}

    record Open(long number, int openings, long sinceNanos, long untilNanos) implements State {}

    /** Admits {@code free} more probes, and closes after {@code missing} more successes. */
    record HalfOpen(long number, int openings, long sinceNanos, int free, int missing)
        implements State {

      HalfOpen free(int more) {
        return new HalfOpen(number, openings, sinceNanos, free + more, missing);
      }

      HalfOpen succeeded() {
        return new HalfOpen(number, openings, sinceNanos, free, missing - 1);
      }
    }
  }

  private final ResultWindow results;
  private final CircuitBreaker rates;
  private final Retry backoff;
  private final int probes;
  private final long probeTimeoutNanos;
  private final long seed;
  private final StateListener listener;
  private final AtomicReference<State> state = new AtomicReference<>(new State.Closed(0, false));

  /**
   * Creates a closed breaker.
   *
   * @param shared provides the window; null for one of its own
   * @param seed for the jitter
   */
  static Breaker of(
      String name,
      PolicyConfig config,
      @Nullable CircuitBreaker shared,
      long seed,
      StateListener listener) {
    Duration lease =
        config.attemptTimeout().compareTo(LEASE_MIN) < 0 ? LEASE_MIN : config.attemptTimeout();
    return new Breaker(
        shared == null ? ResultWindow.own(window(name, config)) : ResultWindow.shared(shared),
        Retry.exponential(config.openFirst(), config.openMax()),
        config.probes(),
        lease.toNanos(),
        seed,
        listener);
  }

  private static CircuitBreaker window(String name, PolicyConfig config) {
    return CircuitBreaker.of(
        name,
        CircuitBreakerConfig.custom()
            .slidingWindowType(CircuitBreakerConfig.SlidingWindowType.COUNT_BASED)
            .slidingWindowSize(config.window())
            .minimumNumberOfCalls(config.windowMin())
            .failureRateThreshold((float) (config.failureRate() * 100))
            .slowCallRateThreshold((float) (config.slowRate() * 100))
            .slowCallDurationThreshold(config.slowAfter())
            .build());
  }

  /**
   * Creates a closed breaker.
   *
   * @param results if other code opens or closes its breaker, this one follows
   * @param backoff the backoff between rounds of probes
   * @param probes how many calls must succeed to close the breaker
   */
  Breaker(
      ResultWindow results,
      Retry backoff,
      int probes,
      long probeTimeoutNanos,
      long seed,
      StateListener listener) {
    this.listener = listener;
    this.results = results;
    this.rates = results.breaker();
    this.backoff = backoff;
    this.probes = probes;
    this.probeTimeoutNanos = probeTimeoutNanos;
    this.seed = seed;
  }

  /**
   * Admits or rejects a call.
   *
   * @return the number of the state, for {@link #ended}; or {@link #REFUSED}
   */
  long tryEnter(long now) {
    for (; ; ) {
      State current = state.get();
      CircuitBreaker.State shared = rates.getState();
      if (shared == CircuitBreaker.State.FORCED_OPEN) {
        return REFUSED;
      }
      boolean isWindowClosed =
          shared != CircuitBreaker.State.OPEN && shared != CircuitBreaker.State.HALF_OPEN;
      switch (current) {
        case State.Closed closed -> {
          if (isWindowClosed || closed.isClearing) {
            return closed.number;
          }
          open(closed, 1, now);
        }
        case State.Open open -> {
          if (isWindowClosed) {
            if (state.compareAndSet(open, new State.Closed(open.number + 1, false))) {
              listener.changed(PolicyEvent.Type.BREAKER_CLOSED, "closed through resilience4j");
            }
          } else if (now - open.untilNanos < 0) {
            return REFUSED;
          } else {
            probe(open, open.openings, now);
          }
        }
        case State.HalfOpen half -> {
          if (half.free > 0) {
            if (state.compareAndSet(half, half.free(-1))) {
              return half.number;
            }
          } else if (now - half.sinceNanos < probeTimeoutNanos) {
            return REFUSED;
          } else {
            probe(half, half.openings, now);
          }
        }
      }
    }
  }

  private boolean open(State from, int openings, long now) {
    long number = from.number() + 1;
    long pause = backoff.pauseAfter(openings, seed + number).toNanos();
    if (!state.compareAndSet(from, new State.Open(number, openings, now, now + pause))) {
      return false;
    }
    listener.changed(
        PolicyEvent.Type.BREAKER_OPENED,
        String.format(
            Locale.ROOT,
            "%s; tries again in %.1f s",
            openings == 1 ? failureRates() : "a probe failed",
            pause / 1e9));
    return true;
  }

  private void probe(State from, int openings, long now) {
    State next = new State.HalfOpen(from.number() + 1, openings, now, probes, probes);
    if (state.compareAndSet(from, next) && from instanceof State.Open) {
      listener.changed(PolicyEvent.Type.BREAKER_HALF_OPENED, probes + " calls have to succeed");
    }
  }

  /**
   * Records the end of a call.
   *
   * @param entered the result of {@link #tryEnter}
   * @param failure null if it succeeded
   */
  void ended(long entered, long now, long latencyNanos, @Nullable Throwable failure) {
    State current = state.get();
    while (current instanceof State.HalfOpen half && half.number == entered) {
      if (probed(half, now, latencyNanos, failure)) {
        return;
      }
      current = state.get();
    }
    if (current.number() != entered) {
      return;
    }
    if (failure == null) {
      results.succeeded(latencyNanos);
    } else {
      results.failed(latencyNanos, failure);
    }
    if (rates.getState() == CircuitBreaker.State.OPEN
        && current instanceof State.Closed closed
        && !closed.isClearing) {
      open(current, 1, now);
    }
  }

  /** Applies a probe's result. Returns false if another thread has changed the state meanwhile. */
  private boolean probed(
      State.HalfOpen half, long now, long latencyNanos, @Nullable Throwable failure) {
    if (failure != null && results.isIgnored(failure)) {
      return state.compareAndSet(half, half.free(1));
    }
    if ((failure != null && results.isFailure(failure)) || results.isSlow(latencyNanos)) {
      return open(half, half.openings + 1, now);
    }
    if (half.missing > 1) {
      return state.compareAndSet(half, half.succeeded());
    }
    State.Closed closed = new State.Closed(half.number + 1, true);
    if (!state.compareAndSet(half, closed)) {
      return false;
    }
    listener.changed(PolicyEvent.Type.BREAKER_CLOSED, probes + " calls have succeeded");
    results.clear();
    state.compareAndSet(closed, new State.Closed(closed.number, false));
    return true;
  }

  /** Records that an admitted call was inconclusive. If it was a probe, another one is admitted. */
  void cancel(long entered) {
    while (state.get() instanceof State.HalfOpen half
        && half.number == entered
        && !state.compareAndSet(half, half.free(1))) {
      Thread.onSpinWait();
    }
  }

  boolean isClosed() {
    return state.get() instanceof State.Closed;
  }

  ResultWindow window() {
    return results;
  }

  private String failureRates() {
    CircuitBreaker.Metrics metrics = rates.getMetrics();
    return String.format(
        Locale.ROOT,
        "%.0f %% of the last %d calls failed, %.0f %% were slow",
        Math.max(0, metrics.getFailureRate()),
        metrics.getNumberOfBufferedCalls(),
        Math.max(0, metrics.getSlowCallRate()));
  }

  /** Returns a human-readable description of the state. */
  String describe(long now) {
    return switch (state.get()) {
      case State.Closed closed -> "closed";
      case State.Open open ->
          String.format(
              Locale.ROOT,
              "open for %.1f s: %s; tries again in %.1f s",
              (now - open.sinceNanos) / 1e9,
              failureRates(),
              Math.max(0, open.untilNanos - now) / 1e9);
      case State.HalfOpen half ->
          "half-open: %d more calls have to succeed".formatted(half.missing);
    };
  }
}
