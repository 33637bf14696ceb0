package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Sweeps of a rate limiter's table below its capacity, on a manual clock. */
class KeyTableTest {
  private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 1);

  private void advance(int seconds) {
    nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
  }

  private static long admitted(RateLimiter limiter, int callers) {
    return IntStream.range(0, callers).filter(i -> limiter.tryAcquire("caller" + i)).count();
  }

  @Test
  void a_new_key_drops_full_buckets_once_per_interval() {
    RateLimiter limiter = RateLimiter.of(1, Duration.ofSeconds(1), 1, 100_000, nanos::get);
    for (int round = 0; round < 2; round++) {
      assertThat(admitted(limiter, 2_000)).isEqualTo(2_000);
      advance(9);
      limiter.tryAcquire("early" + round);
      assertThat(limiter.keys()).isGreaterThan(2_000);
      advance(1);
      limiter.tryAcquire("due" + round);
      assertThat(limiter.keys()).isOne();
    }
  }

  @Test
  void active_keys_above_the_maximum_stay_limited_until_the_table_is_full() {
    RateLimiter limiter = RateLimiter.of(1, Duration.ofHours(1), 1, 2_000, nanos::get);
    assertThat(admitted(limiter, 2_200)).isEqualTo(2_200);
    advance(10);
    limiter.tryAcquire("new");
    assertThat(admitted(limiter, 2_200)).isZero();
  }

  @Test
  void a_sweep_does_not_change_what_a_shared_limiter_requests_from_redis() {
    assertThat(requestAfterPause(true)).isEqualTo(requestAfterPause(false));
  }

  /** Returns the script's arguments for a busy key whose permits have just expired. */
  private static List<String> requestAfterPause(boolean isSwept) {
    AtomicLong clock = new AtomicLong();
    List<List<String>> requests = new ArrayList<>();
    RedisScript redis =
        (script, keys, arguments) -> {
          requests.add(arguments);
          return 1L;
        };
    Duration second = Duration.ofSeconds(1);
    SharedRateLimiter limiter =
        new SharedRateLimiter(
            "limits", 10_000, second, 1_000, redis, RateLimiter.of(1, second, 1), clock::get);
    IntStream.range(0, 2_000).forEach(i -> limiter.tryAcquire("caller" + i));
    clock.set(Duration.ofMillis(9_990).toNanos());
    IntStream.range(0, 100).forEach(i -> limiter.tryAcquire("busy"));
    clock.addAndGet(SharedRateLimiter.LEASE.toNanos() + 1);
    limiter.tryAcquire(isSwept ? "new" : "caller0");
    limiter.tryAcquire("busy");
    return requests.getLast();
  }
}
