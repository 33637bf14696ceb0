package io.quorate.resilience;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Containers;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.testcontainers.containers.GenericContainer;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;

/** A paused Redis keeps its connections and its data, and responds to nothing. */
@Tag("containers")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RedisContainerTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final int SHARED_BURST = 5;
  private static final int LOCAL_BURST = 2;

  private final AtomicInteger responses = new AtomicInteger();

  private static long granted(SharedRateLimiter limiter, String key) {
    return IntStream.range(0, 20).filter(attempt -> limiter.tryAcquire(key)).count();
  }

  private SharedRateLimiter limiter(RedisClient client) {
    return SharedRateLimiter.of(
        "limits",
        1,
        HOUR,
        SHARED_BURST,
        (script, keys, arguments) -> {
          Object response = client.eval(script, keys, arguments);
          responses.incrementAndGet();
          return response;
        },
        RateLimiter.of(1, HOUR, LOCAL_BURST));
  }

  @Test
  void the_local_limit_applies_while_redis_is_paused_and_the_shared_one_afterwards() {
    try (GenericContainer<?> redis =
        Containers.of("redis", 6379)
            .withCommand("redis-server", "--protected-mode", "no")
            .waitingFor(Containers.logged("Ready to accept connections", 1))) {
      redis.start();
      try (RedisClient client =
          RedisClient.builder()
              .hostAndPort("127.0.0.1", redis.getFirstMappedPort())
              .clientConfig(DefaultJedisClientConfig.builder().socketTimeoutMillis(5_000).build())
              .build()) {
        SharedRateLimiter limiter = limiter(client);
        assertThat(granted(limiter, "ann")).isEqualTo(SHARED_BURST);

        redis.getDockerClient().pauseContainerCmd(redis.getContainerId()).exec();
        int before = responses.get();
        assertThat(granted(limiter, "bob")).isEqualTo(LOCAL_BURST);
        assertThat(responses).hasValue(before);

        redis.getDockerClient().unpauseContainerCmd(redis.getContainerId()).exec();
        AtomicInteger probes = new AtomicInteger();
        await()
            .pollInterval(Duration.ofMillis(10))
            .until(() -> {
              limiter.tryAcquire("probe-" + probes.getAndIncrement());
              return responses.get() > before;
            });
        // The local limit has never seen this key, and would grant it permits.
        assertThat(granted(limiter, "ann")).isZero();
      }
    }
  }
}
