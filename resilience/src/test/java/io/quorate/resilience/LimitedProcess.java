package io.quorate.resilience;

import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import redis.clients.jedis.RedisClient;

/**
 * A child process that acquires permits from a shared rate limiter as fast as it can. It prints
 * when each granted request began and ended, by the machine's monotonic clock.
 */
final class LimitedProcess {
  /** A permit, which was granted at some moment of its request. */
  record Grant(long beganNanos, long endedNanos) {
    static Grant parse(String line) {
      String[] times = line.split(" ", 2);
      return new Grant(Long.parseLong(times[0]), Long.parseLong(times[1]));
    }
  }

  private LimitedProcess() {}

  static ChildProcess start(int port, Duration run, Path log) throws IOException {
    return Command.java(LimitedProcess.class, Command.SHORT_LIVED, "-Xmx64m")
        .with(port, run.toNanos())
        .logTo(log)
        .start();
  }

  public static void main(String[] args) throws IOException {
    List<Grant> grants = new ArrayList<>();
    try (RedisClient client = RedisServer.client(Integer.parseInt(args[0]))) {
      SharedRateLimiter limiter =
          SharedRateLimiter.of(
              "limits",
              SharedRateLimiterTest.RATE,
              SharedRateLimiterTest.SECOND,
              SharedRateLimiterTest.BURST,
              client::eval,
              RateLimiter.of(
                  SharedRateLimiterTest.RATE / SharedRateLimiterTest.PROCESSES,
                  SharedRateLimiterTest.SECOND,
                  1));
      System.out.println("ready");
      while (System.in.read() != '\n') {
        // Wait for the start signal, which comes once all processes are ready.
      }
      long end = System.nanoTime() + Long.parseLong(args[1]);
      boolean isLimited = false;
      while (System.nanoTime() - end < 0) {
        long began = System.nanoTime();
        if (limiter.tryAcquire("user")) {
          grants.add(new Grant(began, System.nanoTime()));
        } else if (!isLimited && grants.size() > SharedRateLimiterTest.BURST) {
          isLimited = true;
          System.out.println("limited");
        }
        Thread.yield();
      }
    }
    grants.forEach(grant -> System.out.println(grant.beganNanos() + " " + grant.endedNanos()));
  }
}
