package io.quorate.resilience;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bounds on the requests that wait for a hung Redis. The test controls when each call returns. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("integration")
class RedisOutageTest {
  private static final int THREADS = 30;
  private static final Duration HOUR = Duration.ofHours(1);

  private final AtomicLong now = new AtomicLong();
  private final Semaphore returns = new Semaphore(0);
  private final AtomicInteger blocked = new AtomicInteger();
  private final AtomicInteger allowed = new AtomicInteger();
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private volatile boolean blocks = true;
  private volatile boolean fails = true;

  private final RedisScript redis =
      (script, keys, arguments) -> {
        if (blocks) {
          blocked.incrementAndGet();
          returns.acquire();
          if (fails) {
            throw new SocketTimeoutException("Read timed out");
          }
        }
        return 1L;
      };

  private SharedRateLimiter limiter = limiter(1_000);

  private SharedRateLimiter limiter(int localBurst) {
    RateLimiter fallback = RateLimiter.of(1, HOUR, localBurst, 1_000, now::get);
    return new SharedRateLimiter("api", 1, HOUR, 100, redis, fallback, now::get);
  }

  @AfterEach
  void stop() throws InterruptedException {
    returns.release(1_000);
    for (Thread each : threads) {
      each.join();
    }
  }

  private void startRequests(int keys) {
    for (int i = 0; i < THREADS; i++) {
      String key = "key " + i % keys;
      threads.add(
          Thread.ofPlatform()
              .daemon()
              .start(() -> allowed.addAndGet(limiter.tryAcquire(key) ? 1 : 0)));
    }
  }

  private void awaitAllWaiting(int inRedis) {
    await()
        .until(() ->
            blocked.get() >= inRedis
                && threads.stream().allMatch(each -> each.getState() == Thread.State.WAITING));
  }

  private void connect() {
    blocks = false;
    assertThat(limiter.tryAcquire("first")).isTrue();
    blocks = true;
  }

  @ParameterizedTest(name = "{0} keys")
  @ValueSource(ints = {1, THREADS})
  void one_timeout_releases_all_threads_and_only_one_waits_for_each_probe(int keys) {
    startRequests(keys);
    awaitAllWaiting(1);
    returns.release();
    await().until(() -> allowed.get() == THREADS);
    assertThat(blocked).hasValue(1);

    for (int round = 2; round <= 4; round++) {
      int total = round * THREADS;
      now.addAndGet(SharedRateLimiter.PAUSE.toNanos());
      startRequests(keys);
      await().until(() -> allowed.get() == total - 1);
      returns.release();
      await().until(() -> allowed.get() == total);
      assertThat(blocked).hasValue(round);
    }
  }

  @Test
  void few_threads_enter_a_client_that_has_stopped_responding() {
    connect();
    startRequests(THREADS);
    awaitAllWaiting(RedisBreaker.UNANSWERED_MAX);
    returns.release();
    await().until(() -> allowed.get() == THREADS - RedisBreaker.UNANSWERED_MAX + 1);
    assertThat(blocked).hasValue(RedisBreaker.UNANSWERED_MAX);
  }

  @Test
  void each_response_of_a_slow_redis_admits_more_concurrent_requests() {
    fails = false;
    connect();
    startRequests(THREADS);
    awaitAllWaiting(RedisBreaker.UNANSWERED_MAX);
    returns.release();
    await().until(() -> blocked.get() == 2 * RedisBreaker.UNANSWERED_MAX);
    returns.release(THREADS);
    await().until(() -> allowed.get() == THREADS);
    assertThat(blocked).hasValue(THREADS);
  }

  @Test
  void a_cost_above_the_burst_of_the_fallback_overdraws_its_bucket() {
    limiter = limiter(2);
    returns.release();
    assertThat(limiter.tryAcquire("ann", 10)).isTrue();
    assertThat(limiter.decide("ann", 1))
        .isEqualTo(new RateLimitDecision(false, HOUR.multipliedBy(9)));
  }

  @Test
  void an_interrupted_request_falls_back_and_keeps_its_flag() {
    Thread.currentThread().interrupt();
    assertThat(limiter.tryAcquire("ann")).isTrue();
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void repeated_interrupts_while_redis_hangs_count_as_an_outage() {
    RedisScript silent =
        (script, keys, arguments) -> {
          blocked.incrementAndGet();
          now.addAndGet(Duration.ofMillis(100).toNanos());
          throw new InterruptedException();
        };
    limiter =
        new SharedRateLimiter("api", 1, HOUR, 100, silent, RateLimiter.of(1, HOUR, 100), now::get);

    for (int i = 0; i < 10; i++) {
      limiter.tryAcquire("ann");
      Thread.interrupted();
    }

    assertThat(blocked).hasValue(1);
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void a_dead_shard_affects_only_its_own_keys(long seed) {
    Random random = new Random(seed);
    boolean hangs = seed % 2 == 0;
    boolean holdsMarker = seed > 4;
    RedisScript cluster =
        (script, keys, arguments) -> {
          if (keys.getFirst().contains("dead") || (holdsMarker && keys.contains("api#marker"))) {
            now.addAndGet(Duration.ofMillis(hangs ? 200 : 1).toNanos());
            throw new ConnectException();
          }
          return 1L;
        };
    limiter =
        new SharedRateLimiter("api", 1, HOUR, 100, cluster, RateLimiter.of(1, HOUR, 1), now::get);

    for (int i = 0; i < 5_000; i++) {
      assertThat(limiter.tryAcquire("healthy")).as("request %d", i).isTrue();
      while (random.nextInt(3) == 0) {
        limiter.tryAcquire("dead " + random.nextInt());
      }
      for (int busy = random.nextInt(200); busy > 0; busy--) {
        limiter.tryAcquire("dead and busy");
      }
    }
  }

  @Test
  void five_timeouts_of_different_keys_open_the_breaker_until_a_probe_succeeds() {
    connect();
    returns.release(100);
    for (int i = 0; i < 100; i++) {
      limiter.tryAcquire("key " + i);
    }
    assertThat(blocked).hasValue(5);

    fails = false;
    now.addAndGet(SharedRateLimiter.PAUSE.toNanos());
    limiter.tryAcquire("probe");
    blocked.set(0);
    limiter.tryAcquire("next");
    assertThat(blocked).hasValue(1);
  }
}
