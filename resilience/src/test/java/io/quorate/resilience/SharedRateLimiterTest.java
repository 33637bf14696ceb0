package io.quorate.resilience;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.ChildProcess;
import io.quorate.resilience.LimitedProcess.Grant;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.RedisClient;

/** One limit for several clients of an installed Redis. */
@Timeout(300)
@Tag("extended")
class SharedRateLimiterTest {
  static final int RATE = 200;
  static final int BURST = 20;
  static final int PROCESSES = 4;
  static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration RUN = Duration.ofSeconds(4);

  @TempDir Path directory;

  private final AtomicInteger requests = new AtomicInteger();
  private final List<RedisClient> clients = new ArrayList<>();
  private RedisServer redis;

  @BeforeEach
  void start() throws Exception {
    redis = new RedisServer(directory);
  }

  @AfterEach
  void stop() {
    clients.forEach(RedisClient::close);
    if (redis != null) {
      redis.close();
    }
  }

  /** A limiter with a client of its own, like that of another process. */
  private SharedRateLimiter limiter(int fallbackPermits) {
    RedisClient client = redis.client();
    clients.add(client);
    return SharedRateLimiter.of(
        "limits",
        RATE,
        SECOND,
        BURST,
        (script, keys, arguments) -> {
          requests.incrementAndGet();
          return client.eval(script, keys, arguments);
        },
        RateLimiter.of(fallbackPermits, Duration.ofHours(1), 1));
  }

  /** The bound also holds across a Redis crash and a restart without data. */
  @Test
  void four_processes_share_one_rate_limit_fairly(@TempDir Path logs) throws Exception {
    List<ChildProcess> processes = new ArrayList<>();
    for (int i = 0; i < PROCESSES; i++) {
      processes.add(LimitedProcess.start(redis.port(), RUN, logs.resolve(i + ".log")));
    }
    List<Grant> grants = new ArrayList<>();
    List<Integer> shares = new ArrayList<>();
    try {
      for (ChildProcess each : processes) {
        assertThat(each.readLine()).hasValue("ready");
      }
      for (ChildProcess each : processes) {
        each.send("go");
      }
      for (ChildProcess each : processes) {
        assertThat(each.readLine()).hasValue("limited");
      }
      redis.kill();
      redis.restart();
      for (ChildProcess each : processes) {
        List<Grant> own = each.remainingLines().stream().map(Grant::parse).toList();
        grants.addAll(own);
        shares.add(own.size());
      }
    } finally {
      processes.forEach(ChildProcess::close);
    }
    // Fairness: no process is starved.
    assertThat(Collections.min(shares)).as("%s", shares).isGreaterThan(Collections.max(shares) / 3);
    grants.sort(Comparator.comparingLong(Grant::endedNanos));
    int burst = BURST + PROCESSES; // Each fallback adds one permit during the outage.
    // An interval counts the requests that begin and end in it. A stalled process notes a grant
    // late, so the ends alone can lie closer together than the grants did.
    for (Grant first : grants) {
      int count = 0;
      for (Grant last : grants) {
        if (last.beganNanos() >= first.beganNanos()) {
          double seconds = (last.endedNanos() - first.beganNanos()) / 1e9;
          assertThat(++count)
              .as("within %.3f s", seconds)
              .isLessThanOrEqualTo((int) (1.05 * (RATE * seconds + burst)) + 1);
        }
      }
    }
    double seconds = (grants.getLast().endedNanos() - grants.getFirst().endedNanos()) / 1e9;
    assertThat(grants.size()).isGreaterThan((int) (RATE * seconds / 2));
  }

  @Test
  void the_local_fallback_applies_while_redis_is_unavailable() throws Exception {
    SharedRateLimiter limiter = limiter(1);
    assertThat(limiter.tryAcquire("user")).isTrue();
    redis.kill();
    await().until(() -> !limiter.tryAcquire("user"));
    int before = requests.get();
    assertThat(limiter.tryAcquire("another")).isTrue();
    assertThat(limiter.tryAcquire("another")).isFalse();
    assertThat(requests.get() - before).isLessThanOrEqualTo(1);

    redis.restart();
    int beforeRecovery = requests.get();
    for (int i = 0; i < BURST; i++) {
      await().until(() -> limiter.tryAcquire("third"));
    }
    assertThat(requests.get()).isGreaterThan(beforeRecovery);
  }
}
