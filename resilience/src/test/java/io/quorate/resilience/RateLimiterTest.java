package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.seed.SeededRandom;
import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How often something may happen; in virtual time. */
class RateLimiterTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final SimWorld world = new SimWorld(1);

  private RateLimiter limiter(int permits, int burst, int keysMax) {
    return RateLimiter.of(permits, SECOND, burst, keysMax, world.ticker());
  }

  /** At most rate * T + burst in any window, however the calls come. */
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void no_window_has_more_than_allowed(long seed) {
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
  void who_asks_first_gets_the_first_permit() {
    RateLimiter limiter = limiter(10, 1, 10);

    assertThat(limiter.reserve("a", SECOND)).contains(Duration.ZERO);
    assertThat(limiter.reserve("a", SECOND)).contains(Duration.ofMillis(100));
    assertThat(limiter.reserve("a", SECOND)).contains(Duration.ofMillis(200));
    assertThat(limiter.reserve("a", Duration.ofMillis(299))).isEmpty();
    assertThat(limiter.reserve("a", Duration.ofMillis(300))).contains(Duration.ofMillis(300));
    assertThat(limiter.reserve("b", Duration.ZERO)).contains(Duration.ZERO);
  }

  @Test
  void keys_that_rest_are_forgotten_and_too_many_share_one_limit() {
    RateLimiter limiter = limiter(10, 1, 100);
    for (int i = 0; i < 1_000; i++) {
      limiter.tryAcquire("key " + i);
    }
    assertThat(limiter.keys()).isEqualTo(100);
    assertThat(limiter.tryAcquire("one more")).isFalse();

    world.advance(SECOND);
    assertThat(limiter.tryAcquire("one more")).isTrue();
    assertThat(limiter.keys()).isEqualTo(1);
  }

  @Test
  void threads_do_not_get_more_together() throws Exception {
    RateLimiter limiter = RateLimiter.of(1, Duration.ofHours(1), 1_000);
    AtomicInteger granted = new AtomicInteger();
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      threads.add(
          Thread.ofPlatform()
              .start(
                  () -> {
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
  void limits_that_cannot_be_are_refused() {
    assertThatThrownBy(() -> RateLimiter.of(0, SECOND, 1))
        .hasMessage("permits: 0 (expected: >= 1)");
    assertThatThrownBy(() -> RateLimiter.of(1, SECOND, 0)).hasMessage("burst: 0 (expected: >= 1)");
    assertThatThrownBy(() -> RateLimiter.of(2, Duration.ofNanos(1), 1))
        .hasMessage("period: PT0.000000001S for 2 permits (expected: at least 1 ns for each)");
  }

  /** The second thread is the clock, which is read in the middle of the first one's attempt. */
  @Test
  void a_key_that_is_forgotten_meanwhile_gets_no_more_than_others() {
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
    now.addAndGet(Duration.ofSeconds(10).toNanos());
    meanwhile.set(() -> assertThat(limiter.tryAcquire("second")).isTrue());
    assertThat(limiter.tryAcquire("first")).isTrue();
    assertThat(limiter.tryAcquire("first")).isFalse();
  }
}
