package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import redis.clients.jedis.RedisClient;

/** The real scripts on an installed Redis, whose clock is replaced by the test's. */
@Timeout(300)
@Tag("extended")
class SharedLimitBoundsTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final int REQUESTS = 4_000;

  enum Traffic {
    EVEN,
    UNEVEN,
    BURSTY
  }

  private final AtomicLong now = new AtomicLong();

  static Stream<Object[]> loads() {
    return Stream.of(Traffic.values())
        .flatMap(traffic ->
            Stream.of(4, 10)
                .flatMap(processes ->
                    Stream.of(100, 1_000).map(rate -> new Object[] {traffic, processes, rate})));
  }

  @ParameterizedTest(name = "{0}, {1} processes, {2} a second, seed 1")
  @MethodSource("loads")
  void at_80_percent_load_rejections_are_close_to_those_of_one_local_limiter(
      Traffic traffic, int processes, int rate, @TempDir Path directory) throws Exception {
    try (RedisServer redis = new RedisServer(directory);
        RedisClient client = redis.client()) {
      RedisScript script = script(client, 0);
      int burst = rate / 2;
      var shared =
          Stream.generate(() ->
                  new SharedRateLimiter(
                      "api",
                      rate,
                      SECOND,
                      burst,
                      script,
                      RateLimiter.of(1, Duration.ofDays(1), 1),
                      now::get))
              .limit(processes)
              .toList();
      Bucket local = new Bucket(rate, burst);
      Bucket upperBound = new Bucket(rate, burst + rate * SharedRateLimiter.LEASE.toNanos() / 1e9);
      Random random = new Random(1);
      int extraRejections = 0;
      for (int i = 0; i < REQUESTS; i++) {
        int group = traffic == Traffic.BURSTY ? burst / 2 : 1;
        now.addAndGet(
            i % group == 0
                ? (long) (-Math.log(1 - random.nextDouble()) * group * 1e9 / (0.8 * rate))
                : 10_000);
        int process =
            traffic == Traffic.UNEVEN && random.nextInt(10) < 7 ? 0 : random.nextInt(processes);
        boolean isAllowed = shared.get(process).tryAcquire("tenant");
        assertThat(!isAllowed || upperBound.take()).as("the upper bound").isTrue();
        extraRejections += (local.take() ? 1 : 0) - (isAllowed ? 1 : 0);
      }
      System.out.printf(
          "%s %d %d: %d more rejections%n", traffic, processes, rate, extraRejections);
      assertThat(extraRejections).isLessThanOrEqualTo(REQUESTS / 100);
    }
  }

  private RedisScript script(RedisClient client, long roundTripNanos) {
    return (text, keys, arguments) ->
        client.eval(
            text.replace("redis.call('TIME')", "{1, ARGV[#ARGV]}").replace(", 'PX', millis", ""),
            keys,
            Stream.concat(
                    arguments.stream(),
                    Stream.of(Long.toString(now.addAndGet(roundTripNanos) / 1_000)))
                .toList());
  }

  @Test
  void excess_requests_are_rejected_rather_than_delayed_when_redis_is_slow(@TempDir Path directory)
      throws Exception {
    try (RedisServer redis = new RedisServer(directory);
        RedisClient client = redis.client()) {
      var limiter =
          new SharedRateLimiter(
              "api",
              1_000,
              SECOND,
              500,
              script(client, 2_000_000),
              RateLimiter.of(1, Duration.ofDays(1), 1),
              now::get);
      int allowed = 0;
      for (long i = 0; i < 12_000; i++) {
        now.accumulateAndGet(i * 500_000, Math::max);
        allowed += limiter.tryAcquire("tenant") ? 1 : 0;
      }

      assertThat(allowed).isBetween(6_000, 6_600);
    }
  }

  @Test
  void a_busy_key_does_not_cost_a_request_for_each_permit(@TempDir Path directory)
      throws Exception {
    try (RedisServer redis = new RedisServer(directory);
        RedisClient client = redis.client()) {
      AtomicInteger requests = new AtomicInteger();
      RedisScript counted =
          (text, keys, arguments) -> {
            requests.incrementAndGet();
            return script(client, 0).run(text, keys, arguments);
          };
      var limiter =
          new SharedRateLimiter(
              "api", 200, SECOND, 20, counted, RateLimiter.of(1, Duration.ofDays(1), 1), now::get);
      int granted = 0;
      while (granted < 80) {
        granted += limiter.tryAcquire("user") ? 1 : 0;
        now.addAndGet(10_000);
      }

      // The shortest backoff yields 5 permits, so its jitter cannot exceed this.
      assertThat(requests.get()).isLessThan(granted / 2);
    }
  }

  /** An exact token bucket. */
  private final class Bucket {
    private final double rate;
    private final double size;
    private double used;
    private long lastNanos;

    Bucket(double rate, double size) {
      this.rate = rate;
      this.size = size;
    }

    boolean take() {
      used = Math.max(0, used - (now.get() - lastNanos) * rate / 1e9);
      lastNanos = now.get();
      boolean isAllowed = used + 1 <= size;
      used += isAllowed ? 1 : 0;
      return isAllowed;
    }
  }
}
