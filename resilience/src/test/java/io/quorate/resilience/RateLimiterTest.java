package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.seed.SeededRandom;
import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The local rate limiter, in virtual time. */
class RateLimiterTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final SimWorld world = new SimWorld(1);

  private RateLimiter limiter(int permits, int burst, int keysMax) {
    return RateLimiter.of(permits, SECOND, burst, keysMax, world.ticker());
  }

  /** Any interval T allows at most rate * T + burst permits, for any arrival pattern. */
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void no_sliding_window_exceeds_the_rate_plus_the_burst(long seed) {
    RateLimiter limiter = limiter(100, 10, 10);
    SeededRandom random = new SeededRandom(seed);
    Deque<Long> granted = new ArrayDeque<>();
    int total = 0;
    for (int i = 0; i < 50_000; i++) {
      world.advance(
          Duration.ofNanos(1_000L * (random.chance(0.01) ? 200_000 : random.below(4_000))));
      if (limiter.tryAcquire("a")) {
        granted.add(world.nanos());
        total++;
      }
      while (!granted.isEmpty() && world.nanos() - granted.getFirst() >= SECOND.toNanos()) {
        granted.removeFirst();
      }
      assertThat(granted).hasSizeLessThanOrEqualTo(110);
    }
    assertThat(total / (world.nanos() / 1e9)).isBetween(60.0, 100.2);
  }

  @Test
  void reservations_are_served_in_order() {
    RateLimiter limiter = limiter(10, 1, 10);

    assertThat(limiter.reserve("a", SECOND)).contains(Duration.ZERO);
    assertThat(limiter.reserve("a", SECOND)).contains(Duration.ofMillis(100));
    assertThat(limiter.reserve("a", SECOND)).contains(Duration.ofMillis(200));
    assertThat(limiter.reserve("a", Duration.ofMillis(299))).isEmpty();
    assertThat(limiter.reserve("a", Duration.ofMillis(300))).contains(Duration.ofMillis(300));
    assertThat(limiter.reserve("b", Duration.ZERO)).contains(Duration.ZERO);
  }

  @Test
  void a_request_takes_its_whole_cost_or_nothing() {
    RateLimiter limiter = limiter(10, 10, 10);

    assertThat(limiter.tryAcquire("a", 7)).isTrue();
    assertThat(limiter.tryAcquire("a", 4)).isFalse();
    assertThat(limiter.tryAcquire("a", 3)).isTrue();
    assertThat(limiter.tryAcquire("a")).isFalse();
    assertThat(limiter.reserve("a", 5, SECOND)).contains(Duration.ofMillis(500));
    assertThat(limiter.reserve("a", 10, SECOND)).isEmpty();
    assertThat(limiter.reserve("a", 10, ChronoUnit.FOREVER.getDuration()))
        .contains(Duration.ofMillis(1_500));
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3})
  void a_rejection_reports_the_earliest_successful_retry(long seed) {
    RateLimiter limiter = limiter(7, 10, 10);
    SeededRandom random = new SeededRandom(seed);
    int rejections = 0;
    for (int i = 0; i < 1_000; i++) {
      world.advance(Duration.ofMillis(random.below(500)));
      int cost = 1 + random.below(10);
      RateLimitDecision decision = limiter.decide("a", cost);
      if (decision.isAllowed()) {
        assertThat(decision.retryAfter()).isZero();
        continue;
      }
      rejections++;
      world.advance(decision.retryAfter().minusNanos(1));
      assertThat(limiter.decide("a", cost).retryAfter()).isEqualTo(Duration.ofNanos(1));
      world.advance(Duration.ofNanos(1));
      assertThat(limiter.tryAcquire("a", cost)).isTrue();
    }
    assertThat(rejections).isGreaterThan(100);
  }

  @Test
  void keys_beyond_the_maximum_get_buckets_of_their_own_in_bounded_memory() {
    RateLimiter limiter = RateLimiter.of(1, Duration.ofHours(1), 1);
    assertThat(limiter.tryAcquire("abuser")).isTrue();
    assertThat(limiter.tryAcquire("abuser")).isFalse();

    assertThat(IntStream.range(0, 250_000).filter(i -> !limiter.tryAcquire("user " + i))).isEmpty();

    assertThat(limiter.keys()).isBetween(100_000, 112_500);
    assertThat(limiter.tryAcquire("user 249999")).isFalse();
    assertThat(limiter.tryAcquire("abuser")).isFalse();
  }

  @Test
  void the_fullest_buckets_are_evicted_first() {
    RateLimiter limiter = limiter(10, 5, 100);
    for (int i = 0; i < 90; i++) {
      assertThat(limiter.tryAcquire("heavy " + i, 5)).isTrue();
    }
    for (int i = 0; i < 1_000; i++) {
      assertThat(limiter.tryAcquire("light " + i)).isTrue();
    }
    assertThat(limiter.keys()).isBetween(100, 112);
    assertThat(IntStream.range(0, 90).filter(i -> limiter.tryAcquire("heavy " + i))).isEmpty();
  }

  @Test
  void idle_keys_never_displace_active_ones() {
    RateLimiter limiter = limiter(1, 1, 100);
    for (int round = 0; round < 20; round++) {
      for (int i = 0; i < 100; i++) {
        assertThat(limiter.tryAcquire(round + "/" + i)).isTrue();
      }
      for (int i = 0; i < 100; i++) {
        assertThat(limiter.tryAcquire(round + "/" + i)).isFalse();
      }
      world.advance(SECOND);
    }
    assertThat(limiter.keys()).isLessThanOrEqualTo(112);
  }

  @Test
  void long_keys_with_a_common_prefix_have_separate_buckets() {
    RateLimiter limiter = limiter(1, 1, 10);
    String prefix = "x".repeat(10_000);
    assertThat(limiter.tryAcquire(prefix + "a")).isTrue();
    assertThat(limiter.tryAcquire(prefix + "b")).isTrue();
    assertThat(limiter.tryAcquire(prefix + "a")).isFalse();
  }

  @Test
  void concurrent_threads_cannot_exceed_the_burst() throws Exception {
    RateLimiter limiter = RateLimiter.of(1, Duration.ofHours(1), 1_000);
    AtomicInteger granted = new AtomicInteger();
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      threads.add(
          Thread.ofPlatform()
              .start(() -> {
                for (int n = 0; n < 1_000; n++) {
                  granted.addAndGet(limiter.tryAcquire("a") ? 1 : 0);
                }
              }));
    }
    for (Thread thread : threads) {
      thread.join();
    }
    assertThat(granted).hasValue(1_000);
  }

  @Test
  void invalid_arguments_are_rejected() {
    assertThatThrownBy(() -> RateLimiter.of(0, SECOND, 1))
        .hasMessage("permits: 0 (expected: >= 1)");
    assertThatThrownBy(() -> RateLimiter.of(1, SECOND, 0)).hasMessage("burst: 0 (expected: >= 1)");
    assertThatThrownBy(() -> RateLimiter.of(2, Duration.ofNanos(1), 1))
        .hasMessage("period: PT0.000000001S for 2 permits (expected: at least 1 ns for each)");
    assertThatThrownBy(() -> RateLimiter.of(1, SECOND, 1, 0))
        .hasMessage("keysMax: 0 (expected: 1..100000000)");
    for (int cost : new int[] {-1, 0, 6}) {
      assertThatThrownBy(() -> limiter(1, 5, 1).decide("a", cost))
          .hasMessage("cost: %d (expected: 1..5, the burst)", cost);
    }
  }

  /**
   * The ticker simulates a second thread, which expires the bucket in the middle of an acquisition.
   */
  @Test
  void a_bucket_that_expires_during_an_acquisition_grants_no_extra_permit() {
    AtomicLong now = new AtomicLong();
    AtomicReference<Runnable> meanwhile = new AtomicReference<>(() -> {});
    RateLimiter limiter =
        RateLimiter.of(
            1,
            Duration.ofSeconds(1),
            1,
            1,
            () -> {
              meanwhile.getAndSet(() -> {}).run();
              return now.get();
            });
    assertThat(limiter.tryAcquire("first")).isTrue();
    assertThat(limiter.tryAcquire("fills the table")).isTrue();
    now.addAndGet(Duration.ofSeconds(10).toNanos());
    meanwhile.set(() -> assertThat(limiter.tryAcquire("second")).isTrue());
    assertThat(limiter.tryAcquire("first")).isTrue();
    assertThat(limiter.tryAcquire("first")).isFalse();
  }
}
