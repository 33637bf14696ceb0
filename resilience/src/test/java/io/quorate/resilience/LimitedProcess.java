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
 * A child process that acquires permits from a shared rate limiter as fast as it can. It prints the
 * time of each grant, from the machine's monotonic clock.
 */
final class LimitedProcess {
  private LimitedProcess() {}

  static ChildProcess start(int port, Duration run, Path log) throws IOException {
    return Command.java(LimitedProcess.class, Command.SHORT_LIVED, "-Xmx64m")
        .with(port, run.toNanos())
        .logTo(log)
        .start();
  }

  public static void main(String[] args) throws IOException {
    List<Long> times = new ArrayList<>();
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
        if (limiter.tryAcquire("user")) {
          times.add(System.nanoTime());
        } else if (!isLimited && times.size() > SharedRateLimiterTest.BURST) {
          isLimited = true;
          System.out.println("limited");
        }
        Thread.yield();
      }
    }
    times.forEach(System.out::println);
  }
}
