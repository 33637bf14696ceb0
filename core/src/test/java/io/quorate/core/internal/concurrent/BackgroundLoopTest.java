package io.quorate.core.internal.concurrent;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that a background loop survives failures and interrupts, and stops only when closed. A
 * nudge is a request to run the next iteration without waiting for the delay.
 */
@Tag("repeat")
@Timeout(300)
final class BackgroundLoopTest {
  private static final Duration NEVER = Duration.ofDays(1);

  private final Scheduler scheduler = Scheduler.system();
  private final AtomicInteger runs = new AtomicInteger();
  private final List<Boolean> reported = new CopyOnWriteArrayList<>();

  private BackgroundLoop loop(Duration interval, BackgroundLoop.Task task) {
    return new BackgroundLoop(
        "test-loop", interval, task, (failure, isFirst) -> reported.add(isFirst));
  }

  @Test
  void it_survives_any_failure_and_marks_the_first_of_each_series() {
    BackgroundLoop.Task task =
        () ->
            switch (runs.incrementAndGet()) {
              case 1 -> throw new NoClassDefFoundError();
              case 2 -> throw new IOException();
              case 3 -> Duration.ZERO;
              case 4 -> throw new InterruptedException();
              default -> NEVER;
            };
    try (BackgroundLoop loop = loop(Duration.ZERO, task)) {
      scheduler.start(loop, Duration.ZERO);
      await().until(() -> runs.get() == 5);
    }

    assertThat(reported).containsExactly(true, false, true);
  }

  @Test
  void an_interrupt_does_not_reach_the_next_iteration() throws Exception {
    BlockingQueue<Boolean> interrupted = new LinkedBlockingQueue<>();
    BackgroundLoop.Task task =
        () -> {
          interrupted.add(Thread.currentThread().isInterrupted());
          Thread.currentThread().interrupt();
          return runs.incrementAndGet() == 1 ? Duration.ZERO : NEVER;
        };
    try (BackgroundLoop loop = loop(NEVER, task)) {
      scheduler.start(loop, Duration.ZERO);

      assertThat(List.of(interrupted.take(), interrupted.take())).containsOnly(false);
    }
  }

  @Test
  void after_a_failing_handler_the_next_failure_counts_as_the_first() {
    BackgroundLoop loop =
        new BackgroundLoop(
            "test-loop",
            NEVER,
            () -> {
              throw new IOException();
            },
            (failure, isFirst) -> {
              reported.add(isFirst);
              throw new OutOfMemoryError();
            });

    assertThat(List.of(loop.runOnce(), loop.runOnce())).containsOnly(NEVER);
    assertThat(reported).containsExactly(true, true);
  }

  @Test
  void a_nudge_ends_the_current_delay_or_skips_the_next() {
    CountDownLatch resume = new CountDownLatch(1);
    BackgroundLoop.Task task =
        () -> {
          runs.incrementAndGet();
          resume.await();
          return NEVER;
        };
    try (BackgroundLoop loop = loop(NEVER, task)) {
      scheduler.start(loop, NEVER);
      loop.nudge();
      await().until(() -> runs.get() == 1);

      loop.nudge();
      resume.countDown();
      await().until(() -> runs.get() == 2);
    }
  }

  @Test
  void a_nudge_does_not_shorten_the_delay_after_a_failure() {
    BackgroundLoop loop =
        loop(
            NEVER,
            () -> {
              throw new IOException();
            });
    assertThat(loop.runOnce()).isEqualTo(NEVER);

    loop.nudge();

    assertThat(loop.isNudged()).isFalse();
  }

  @Test
  void close_lets_the_iteration_finish_without_reporting_its_failure() throws Exception {
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    CountDownLatch resume = new CountDownLatch(1);
    BackgroundLoop loop =
        loop(
            NEVER,
            () -> {
              thread.complete(Thread.currentThread());
              resume.await();
              runs.incrementAndGet();
              throw new IOException("closed");
            });
    scheduler.start(loop, Duration.ZERO);
    Thread running = thread.get();

    loop.close();
    resume.countDown();
    scheduler.awaitStopped(loop, NEVER);

    assertThat(runs).hasValue(1);
    running.join();
    assertThat(reported).isEmpty();
  }
}
