package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.quorate.core.retry.Retry;
import io.quorate.testkit.seed.SeededRandom;
import io.quorate.testkit.sim.SimWorld;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The state transitions of the circuit breaker, in virtual time. */
class BreakerTest {
  private static final Duration OPEN = Duration.ofSeconds(1);
  private static final Duration LEASE = Duration.ofSeconds(2);
  private static final long FAST = Duration.ofMillis(1).toNanos();
  private static final Exception FAILURE = new IllegalStateException("down");

  /** An adjustable wall clock for resilience4j. */
  private static final class WallClock extends Clock {
    private Instant now = Instant.EPOCH;

    @Override
    public Instant instant() {
      return now;
    }

    @Override
    public ZoneId getZone() {
      return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return this;
    }
  }

  private final SimWorld world = new SimWorld(1);
  private final WallClock wallClock = new WallClock();
  private final CircuitBreaker window = window();
  private final Breaker breaker = breaker(1);

  private CircuitBreaker window() {
    return CircuitBreaker.of(
        "test",
        CircuitBreakerConfig.custom()
            .slidingWindow(10, 10, CircuitBreakerConfig.SlidingWindowType.COUNT_BASED)
            .slowCallDurationThreshold(Duration.ofMillis(100))
            .slowCallRateThreshold(50)
            .clock(wallClock)
            .build());
  }

  private Breaker breaker(long seed) {
    return new Breaker(
        ResultWindow.own(window),
        Retry.exponential(OPEN, OPEN.multipliedBy(8)),
        2,
        LEASE.toNanos(),
        seed,
        StateListener.NONE);
  }

  private long enter() {
    return breaker.tryEnter(world.nanos());
  }

  private void succeed(long entered) {
    breaker.ended(entered, world.nanos(), FAST, null);
  }

  private void fail(long entered) {
    breaker.ended(entered, world.nanos(), FAST, FAILURE);
  }

  private void open() {
    for (int i = 0; i < 10; i++) {
      fail(enter());
    }
    assertThat(enter()).isEqualTo(Breaker.REFUSED);
  }

  @Test
  void failures_open_the_breaker_and_successful_probes_close_it() {
    open();
    world.advance(OPEN);
    long first = enter();
    long second = enter();
    assertThat(enter()).isEqualTo(Breaker.REFUSED);

    succeed(first);
    assertThat(enter()).isEqualTo(Breaker.REFUSED);
    succeed(second);
    assertThat(enter()).isNotEqualTo(Breaker.REFUSED);
    assertThat(window.getState()).isEqualTo(CircuitBreaker.State.CLOSED);
  }

  @Test
  void a_failed_probe_reopens_the_breaker_with_a_longer_backoff() {
    open();
    world.advance(OPEN);
    fail(enter());

    world.advance(OPEN.dividedBy(2));
    assertThat(enter()).isEqualTo(Breaker.REFUSED);
    world.advance(OPEN.multipliedBy(2));
    assertThat(enter()).isNotEqualTo(Breaker.REFUSED);
  }

  @Test
  void slow_calls_open_the_breaker() {
    for (int i = 0; i < 10; i++) {
      breaker.ended(enter(), world.nanos(), Duration.ofSeconds(1).toNanos(), null);
    }
    assertThat(enter()).isEqualTo(Breaker.REFUSED);
  }

  /** Resilience4j would stay half-open for ever. */
  @Test
  void hung_probes_are_replaced_after_their_lease() {
    open();
    world.advance(OPEN);
    enter();
    enter();
    assertThat(enter()).isEqualTo(Breaker.REFUSED);

    world.advance(LEASE);
    succeed(enter());
    succeed(enter());
    assertThat(window.getState()).isEqualTo(CircuitBreaker.State.CLOSED);
  }

  @Test
  void a_call_during_the_transition_to_closed_does_not_reopen_the_breaker() {
    open();
    world.advance(OPEN);
    long first = enter();
    long last = enter();
    succeed(first);
    // The lease has expired, so a new call could start another round of probes.
    world.advance(LEASE);
    window.getEventPublisher().onStateTransition(closes -> fail(enter()));

    succeed(last);
    assertThat(breaker.isClosed()).isTrue();
    assertThat(window.getMetrics().getNumberOfFailedCalls()).isEqualTo(1);
  }

  @Test
  void a_cancelled_probe_releases_its_permit() {
    open();
    world.advance(OPEN);
    breaker.cancel(enter());
    enter();

    assertThat(enter()).isNotEqualTo(Breaker.REFUSED);
    assertThat(enter()).isEqualTo(Breaker.REFUSED);
  }

  @ParameterizedTest(name = "{0} h")
  @ValueSource(longs = {-1, 1})
  void wall_clock_jumps_do_not_affect_the_backoff(long hours) {
    open();
    wallClock.now = wallClock.now.plus(Duration.ofHours(hours));
    world.advance(OPEN.dividedBy(2).minusMillis(1));
    assertThat(enter()).isEqualTo(Breaker.REFUSED);

    world.advance(OPEN.dividedBy(2).plusMillis(1));
    succeed(enter());
    succeed(enter());
    assertThat(window.getState()).isEqualTo(CircuitBreaker.State.CLOSED);
  }

  @Test
  void results_from_an_earlier_state_are_ignored() {
    long early = enter();
    open();
    world.advance(OPEN);
    long probe = enter();

    fail(early);
    succeed(early);
    succeed(probe);
    succeed(enter());
    assertThat(window.getState()).isEqualTo(CircuitBreaker.State.CLOSED);
    fail(early);
    assertThat(window.getMetrics().getNumberOfFailedCalls()).isZero();
  }

  @Test
  void jitter_spreads_the_probes_of_breakers_that_open_together() {
    Set<Long> times = new HashSet<>();
    for (int i = 0; i < 10; i++) {
      fail(enter());
    }
    for (long seed = 0; seed < 100; seed++) {
      SimWorld other = new SimWorld(seed);
      Breaker each = breaker(seed);
      while (each.tryEnter(other.nanos()) == Breaker.REFUSED) {
        other.advance(Duration.ofMillis(10));
      }
      times.add(other.nanos());
    }
    assertThat(times).hasSizeGreaterThan(25);
  }

  @Test
  void the_breaker_follows_transitions_made_through_resilience4j() {
    window.transitionToOpenState();
    assertThat(enter()).isEqualTo(Breaker.REFUSED);
    window.transitionToClosedState();
    assertThat(enter()).isNotEqualTo(Breaker.REFUSED);
    window.transitionToForcedOpenState();
    world.advance(OPEN.multipliedBy(100));
    assertThat(enter()).isEqualTo(Breaker.REFUSED);
    window.transitionToDisabledState();
    failTenTimes();
    assertThat(enter()).isNotEqualTo(Breaker.REFUSED);
  }

  private void failTenTimes() {
    for (int i = 0; i < 10; i++) {
      fail(enter());
    }
  }

  @Test
  void the_description_reports_the_state_and_its_reason() {
    assertThat(breaker.describe(world.nanos())).isEqualTo("closed");
    open();
    assertThat(breaker.describe(world.nanos()))
        .startsWith("open for 0.0 s: 100 % of the last 10 calls failed, 0 % were slow; tries again")
        .endsWith(" s");
    world.advance(OPEN);
    enter();
    assertThat(breaker.describe(world.nanos()))
        .isEqualTo("half-open: 2 more calls have to succeed");
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3})
  void skipping_redundant_successes_does_not_change_the_window_metrics(long seed) {
    SeededRandom random = new SeededRandom(seed);
    CircuitBreaker all = window();
    ResultWindow results = ResultWindow.own(window());
    for (int i = 0; i < 10_000; i++) {
      long latency = random.below(50) == 0 ? FAST * 200 : FAST;
      if (random.below(30) == 0) {
        all.onError(latency, TimeUnit.NANOSECONDS, FAILURE);
        results.failed(latency, FAILURE);
      } else {
        all.onSuccess(latency, TimeUnit.NANOSECONDS);
        results.succeeded(latency);
      }
      CircuitBreaker.Metrics expected = all.getMetrics();
      CircuitBreaker.Metrics found = results.breaker().getMetrics();
      assertThat(found.getFailureRate()).isEqualTo(expected.getFailureRate());
      assertThat(found.getSlowCallRate()).isEqualTo(expected.getSlowCallRate());
      if (all.getState() != CircuitBreaker.State.CLOSED) {
        assertThat(results.breaker().getState()).isEqualTo(all.getState());
        all.transitionToClosedState();
        results.clear();
      }
    }
  }

  @Test
  void a_shared_window_records_every_success() {
    AtomicInteger seen = new AtomicInteger();
    window.getEventPublisher().onSuccess(event -> seen.incrementAndGet());
    ResultWindow results = ResultWindow.shared(window);
    for (int i = 0; i < 300; i++) {
      results.succeeded(FAST);
    }
    assertThat(seen).hasValue(300);
  }
}
