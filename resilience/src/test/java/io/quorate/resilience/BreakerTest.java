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

/** When a circuit breaker opens, and how it closes again; in virtual time. */
class BreakerTest {
  private static final Duration OPEN = Duration.ofSeconds(1);
  private static final Duration LEASE = Duration.ofSeconds(2);
  private static final long FAST = Duration.ofMillis(1).toNanos();
  private static final Exception FAILURE = new IllegalStateException("down");

  /** What resilience4j takes the time from. */
  private static final class MachineClock extends Clock {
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
  private final MachineClock machineClock = new MachineClock();
  private final CircuitBreaker window = window();
  private final Breaker breaker = breaker(1);

  private CircuitBreaker window() {
    return CircuitBreaker.of(
        "test",
        CircuitBreakerConfig.custom()
            .slidingWindow(10, 10, CircuitBreakerConfig.SlidingWindowType.COUNT_BASED)
            .slowCallDurationThreshold(Duration.ofMillis(100))
            .slowCallRateThreshold(50)
            .clock(machineClock)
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
  void it_opens_tries_and_closes() {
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
  void a_call_that_fails_opens_it_again_for_longer() {
    open();
    world.advance(OPEN);
    fail(enter());

    world.advance(OPEN.dividedBy(2));
    assertThat(enter()).isEqualTo(Breaker.REFUSED);
    world.advance(OPEN.multipliedBy(2));
    assertThat(enter()).isNotEqualTo(Breaker.REFUSED);
  }

  @Test
  void slow_calls_open_it_too() {
    for (int i = 0; i < 10; i++) {
      breaker.ended(enter(), world.nanos(), Duration.ofSeconds(1).toNanos(), null);
    }
    assertThat(enter()).isEqualTo(Breaker.REFUSED);
  }

  /** Resilience4j would stay half-open for ever. */
  @Test
  void calls_that_never_end_do_not_keep_it_half_open() {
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
  void a_call_that_comes_while_it_closes_finds_it_closed() {
    open();
    world.advance(OPEN);
    long first = enter();
    long last = enter();
    succeed(first);
    // Calls may try again now, unless the last result comes before them.
    world.advance(LEASE);
    window.getEventPublisher().onStateTransition(closes -> fail(enter()));

    succeed(last);
    assertThat(breaker.isClosed()).isTrue();
    assertThat(window.getMetrics().getNumberOfFailedCalls()).isEqualTo(1);
  }

  @Test
  void a_call_that_was_not_made_leaves_its_place_to_another() {
    open();
    world.advance(OPEN);
    breaker.cancel(enter());
    enter();

    assertThat(enter()).isNotEqualTo(Breaker.REFUSED);
    assertThat(enter()).isEqualTo(Breaker.REFUSED);
  }

  @ParameterizedTest(name = "{0} h")
  @ValueSource(longs = {-1, 1})
  void a_change_of_the_machines_clock_has_no_effect(long hours) {
    open();
    machineClock.now = machineClock.now.plus(Duration.ofHours(hours));
    world.advance(OPEN.dividedBy(2).minusMillis(1));
    assertThat(enter()).isEqualTo(Breaker.REFUSED);

    world.advance(OPEN.dividedBy(2).plusMillis(1));
    succeed(enter());
    succeed(enter());
    assertThat(window.getState()).isEqualTo(CircuitBreaker.State.CLOSED);
  }

  @Test
  void results_of_calls_from_before_are_ignored() {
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
  void breakers_that_open_together_do_not_try_together() {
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
  void it_follows_what_others_do_with_the_window() {
    window.transitionToOpenState();
    assertThat(enter()).isEqualTo(Breaker.REFUSED);
    window.transitionToClosedState();
    assertThat(enter()).isNotEqualTo(Breaker.REFUSED);
    window.transitionToForcedOpenState();
    world.advance(OPEN.multipliedBy(100));
    assertThat(enter()).isEqualTo(Breaker.REFUSED);
    window.transitionToDisabledState();
    open10Times();
    assertThat(enter()).isNotEqualTo(Breaker.REFUSED);
  }

  private void open10Times() {
    for (int i = 0; i < 10; i++) {
      fail(enter());
    }
  }

  @Test
  void it_says_why_it_is_open() {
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

  /** Successes that a window does not get change nothing about what it says. */
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3})
  void window_is_as_if_every_call_was_written(long seed) {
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
  void window_that_others_see_gets_every_success() {
    AtomicInteger seen = new AtomicInteger();
    window.getEventPublisher().onSuccess(event -> seen.incrementAndGet());
    ResultWindow results = ResultWindow.shared(window);
    for (int i = 0; i < 300; i++) {
      results.succeeded(FAST);
    }
    assertThat(seen).hasValue(300);
  }
}
