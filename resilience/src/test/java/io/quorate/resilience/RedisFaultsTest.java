package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.Scaled;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import redis.clients.jedis.Jedis;

/**
 * Runs concurrent requests in virtual time against an installed Redis that is slow, stalls,
 * restarts empty or turns read-only. Time advances only when every request has ended or waits.
 */
@Tag("extended")
@Tag("scaled")
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RedisFaultsTest {
  private static final long MILLI = 1_000_000;
  private static final long TIMEOUT = 500 * MILLI;

  enum Fault {
    NONE,
    STALL,
    RESTART,
    READ_ONLY
  }

  record Event(long at, int number, Runnable action) {}

  record Request(long began, long ended, int cost, boolean isAllowed, Duration retryAfter) {}

  private final Queue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingInt(Event::number));
  private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
  private final AtomicInteger fallbacks = new AtomicInteger();
  private volatile long now;
  private volatile long roundTrip;
  private int scheduled;
  private volatile Fault fault = Fault.NONE;
  private RedisServer server;
  private Jedis redis;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    server = new RedisServer(directory);
    redis = new Jedis("127.0.0.1", server.port(), 30_000);
  }

  @AfterEach
  void stop() {
    if (server != null) {
      redis.close();
      server.close();
    }
  }

  static LongStream seeds() {
    return Scaled.seeds(6, 60);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void a_caller_at_half_its_rate_is_never_rejected(long seed) {
    var random = new SplittableRandom(seed);
    int rate = List.of(2, 10, 100, 300).get(random.nextInt(4));
    Duration period = Duration.ofSeconds(rate == 300 ? 60 : 1);
    List<Replica> replicas = replicas(random.nextInt(1, 4), rate, period);
    long gap = 2 * period.toNanos() / rate;
    for (long at = 0; at < 600 * gap; at += random.nextLong(2_000 * MILLI)) {
      Fault next =
          random.nextBoolean() ? Fault.NONE : List.of(Fault.values()).get(random.nextInt(4));
      long delay = random.nextLong(random.nextBoolean() ? MILLI : TIMEOUT);
      after(at, () -> change(next, delay));
    }
    for (int i = 0; i < 600; i++) {
      after(i * gap, () -> replicas.get(random.nextInt(replicas.size())).request(1));
    }

    run();

    assertThat(requests)
        .hasSize(600)
        .allMatch(Request::isAllowed)
        .allMatch(each -> each.ended - each.began <= 2 * TIMEOUT);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void a_slow_redis_keeps_the_bound_and_builds_up_no_queue(long seed) {
    var random = new SplittableRandom(seed);
    int rate = random.nextInt(10, 100);
    int costMax = random.nextBoolean() ? 1 : 3;
    roundTrip = random.nextLong(20 * MILLI, 400 * MILLI);
    List<Replica> replicas = replicas(random.nextInt(1, 4), rate, Duration.ofSeconds(1));
    for (int i = 0; i < 600; i++) {
      after(
          random.nextLong(200_000 * MILLI / rate),
          () -> replicas.get(random.nextInt(replicas.size())).request(1 + random.nextInt(costMax)));
    }

    run();

    assertThat(fallbacks).hasValue(0);
    assertThat(requests)
        .hasSize(600)
        .allMatch(each -> each.ended - each.began <= (1 + costMax) * roundTrip);
    List<Request> allowed = requests.stream().filter(Request::isAllowed).toList();
    assertThat(allowed.stream().mapToInt(Request::cost).sum()).isGreaterThan(180);
    for (Request first : allowed) {
      double permits = 0;
      for (Request last : allowed.stream().filter(each -> each.began >= first.began).toList()) {
        permits += last.cost;
        assertThat(permits)
            .isLessThanOrEqualTo(
                rate + rate * (last.ended - first.began + SharedRateLimiter.LEASE.toNanos()) / 1e9);
      }
    }
  }

  @Test
  void a_rejected_waiter_takes_no_permits_from_the_others() {
    roundTrip = 100 * MILLI;
    Replica replica = new Replica(10, Duration.ofDays(1));
    List.of(1, 2, 8, 3, 5).forEach(replica::request);
    after(1_000 * MILLI, () -> replica.request(4));

    run();

    assertThat(requests)
        .filteredOn(Request::isAllowed)
        .extracting(Request::cost)
        .containsExactlyInAnyOrder(1, 2, 3, 4);
    // Four permits were left, and one more comes every 144 minutes.
    assertThat(requests)
        .filteredOn(each -> !each.isAllowed)
        .extracting(each -> each.retryAfter.plusSeconds(1).toMinutes())
        .containsExactlyInAnyOrder(144L, 4 * 144L);
  }

  private List<Replica> replicas(int count, int rate, Duration period) {
    return Stream.generate(() -> new Replica(rate, period)).limit(count).toList();
  }

  private void change(Fault next, long delay) {
    fault = next;
    roundTrip = delay;
    redis.replicaofNoOne();
    if (next == Fault.RESTART) {
      redis.flushAll();
    } else if (next == Fault.READ_ONLY) {
      redis.replicaof("127.0.0.1", server.port());
    }
  }

  private synchronized void after(long delay, Runnable action) {
    events.add(new Event(now + delay, scheduled++, action));
  }

  private void run() {
    for (Event next = events.poll(); next != null; next = events.poll()) {
      now = next.at;
      next.action.run();
    }
  }

  /** A limiter with the gateway's settings. */
  private final class Replica {
    private final SharedRateLimiter limiter;
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean isInRedis;

    Replica(int rate, Duration period) {
      limiter =
          new SharedRateLimiter(
                  "api",
                  rate,
                  period,
                  rate,
                  this::call,
                  RateLimiter.of(rate, period, rate, 1_000, () -> now),
                  () -> now)
              .withoutMarker();
    }

    void request(int cost) {
      long began = now;
      threads.add(
          Thread.ofPlatform()
              .daemon()
              .start(() -> {
                var decision = limiter.decide("caller", cost, fallbacks::incrementAndGet);
                requests.add(
                    new Request(began, now, cost, decision.isAllowed(), decision.retryAfter()));
              }));
      settle();
    }

    /** Returns once all requests have ended, or wait behind a call of Redis. */
    private void settle() {
      while (!threads.isEmpty()
          && !(isInRedis
              && threads.stream().allMatch(each -> each.getState() == Thread.State.WAITING))) {
        LockSupport.parkNanos(20_000);
        threads.removeIf(each -> !each.isAlive());
      }
    }

    private Object call(String script, List<String> keys, List<String> arguments) throws Exception {
      CompletableFuture<Object> response = new CompletableFuture<>();
      Fault met = fault;
      long delay = met == Fault.STALL ? TIMEOUT : roundTrip;
      FutureTask<Object> execution = new FutureTask<>(() -> execute(met, script, keys, arguments));
      after(delay / 2, execution);
      after(
          delay,
          () -> {
            isInRedis = false;
            response.complete(null);
            settle();
          });
      isInRedis = true;
      response.join();
      return execution.get();
    }
  }

  private Object execute(Fault met, String script, List<String> keys, List<String> arguments)
      throws IOException {
    if (met == Fault.RESTART) {
      throw new ConnectException();
    }
    Object result =
        redis.eval(
            script.replace("redis.call('TIME')", "{1, ARGV[#ARGV]}").replace(", 'PX', millis", ""),
            keys,
            Stream.concat(arguments.stream(), Stream.of(Long.toString(now / 1_000))).toList());
    if (met == Fault.STALL) {
      throw new SocketTimeoutException();
    }
    return result;
  }
}
