package io.quorate.resilience;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.quorate.core.retry.Retry;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Options;
import org.jetbrains.lincheck.datastructures.StressOptions;
import org.jetbrains.lincheck.datastructures.Validate;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks with Lincheck that the lock-free components are linearizable: concurrent operations must
 * give the same results as some sequential order of them.
 */
@Order(0) // Lincheck instruments all loaded classes, so run before other tests load more.
@Tag("long")
class LockFreePartsTest {
  private static final long NOW = 0;
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final long LATER = PAUSE.toNanos();
  private static final long LEASE = Duration.ofSeconds(5).toNanos();

  private static void check(Options<?, ?> options, int invocations, Class<?> part) {
    options
        .threads(2)
        .actorsBefore(0)
        .actorsPerThread(2)
        .actorsAfter(2)
        .iterations(20)
        .invocationsPerIteration(invocations)
        .check(part);
  }

  private static void check(Class<?> part) {
    check(new ModelCheckingOptions(), 200, part);
  }

  /** The concurrency gate must neither leak a permit nor grant one twice. */
  public static class GateOperations {
    private final ConcurrencyGate gate = new ConcurrencyGate(22, 22, StateListener.NONE, NOW);

    /** Takes all but two of the permits. */
    public GateOperations() {
      for (int i = 0; i < 20; i++) {
        gate.tryEnter(Importance.NORMAL, NOW);
      }
    }

    @Operation
    public int enter() {
      return gate.tryEnter(Importance.NORMAL, NOW);
    }

    @Operation
    public void leave() {
      gate.leave(1, NOW, 1, 1, ConcurrencyLimit.Signal.RESPONSE);
    }

    @Operation
    public void cancel() {
      gate.cancel(NOW);
    }
  }

  @Test
  void the_concurrency_gate_is_linearizable() {
    check(GateOperations.class);
  }

  /** Concurrent deposits to and withdrawals from the retry budget. */
  public static class Retries {
    private final RetryBudget budget = new RetryBudget(0.5, 0, NOW);

    @Operation
    public void call() {
      budget.called();
    }

    @Operation
    public boolean retry() {
      return budget.tryRetry(NOW);
    }
  }

  @Test
  void the_retry_budget_is_linearizable() {
    check(Retries.class);
  }

  /** The permits of a user whose full bucket may expire while another key is added. */
  public static class Permits {
    private final AtomicLong time = new AtomicLong();
    private final RateLimiter limiter =
        RateLimiter.of(1, Duration.ofSeconds(1), 2, 1, time::incrementAndGet);

    /** Fills the table, so that the next new key causes a sweep. */
    public Permits() {
      limiter.tryAcquire("idle");
      limiter.tryAcquire("user");
      time.addAndGet(Duration.ofSeconds(10).toNanos());
    }

    @Operation
    public boolean acquire() {
      return limiter.tryAcquire("user");
    }

    @Operation(runOnce = true)
    public void acquireForAnother() {
      limiter.tryAcquire("other");
    }
  }

  @Test
  void the_rate_limiter_is_linearizable_while_buckets_expire() {
    check(Permits.class);
  }

  /** A half-open breaker that admits two probes, both of which must succeed. */
  public static class Probes {
    private static final Exception FAILURE = new IllegalStateException("down");

    private final Breaker breaker =
        new Breaker(
            ResultWindow.own(CircuitBreaker.ofDefaults("test")),
            Retry.exponential(PAUSE, PAUSE),
            2,
            LEASE,
            1,
            StateListener.NONE);

    private final long half;

    /** Opens the breaker, and makes it half-open after its backoff. */
    public Probes() {
      for (int i = 0; i < 100; i++) {
        breaker.ended(breaker.tryEnter(NOW), NOW, 1, FAILURE);
      }
      half = breaker.tryEnter(LATER);
      breaker.cancel(half);
    }

    @Operation
    public long enter() {
      return breaker.tryEnter(LATER);
    }

    @Operation
    public void cancel() {
      breaker.cancel(half);
    }

    @Operation
    public void succeed() {
      breaker.ended(half, LATER, 1, null);
    }

    @Operation
    public void fail() {
      breaker.ended(half, LATER, 1, FAILURE);
    }
  }

  @Test
  void the_half_open_breaker_is_linearizable() {
    // Stress testing instead of model checking: resilience4j looks up state transitions by
    // identity hash codes, which Lincheck's model checker replaces.
    check(new StressOptions(), 50, Probes.class);
  }

  /** A sliding window of two results, the latest of which is slow. */
  public static class Results {
    private static final long SLOW = Duration.ofHours(1).toNanos();
    private static final Exception FAILURE = new IllegalStateException("down");

    private final ResultWindow results =
        ResultWindow.own(
            CircuitBreaker.of(
                "test",
                CircuitBreakerConfig.custom()
                    .slidingWindowSize(2)
                    .failureRateThreshold(100)
                    .build()));

    /** Fills the window. The operations can never reach the thresholds that open the breaker. */
    public Results() {
      results.succeeded(1);
      results.succeeded(SLOW);
    }

    @Operation
    public void succeed() {
      results.succeeded(1);
    }

    @Operation(runOnce = true)
    public void fail() {
      results.failed(1, FAILURE);
    }

    /** Checks that two more successes displace all failed and slow calls from the window. */
    @Validate
    public void holdsTheLatest() {
      results.succeeded(1);
      results.succeeded(1);
      CircuitBreaker.Metrics metrics = results.breaker().getMetrics();
      if (metrics.getNumberOfFailedCalls() + metrics.getNumberOfSlowCalls() > 0) {
        throw new IllegalStateException("not two successes");
      }
    }
  }

  @Test
  void the_result_window_keeps_the_latest_results_under_concurrency() {
    check(Results.class);
  }
}
