package io.quorate.raft.internal;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.time.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the event loop, including turns that run on a calling thread or on the stand-in executor.
 */
@Timeout(300)
@Tag("repeat")
class EventLoopTest {
  private static final int CALLERS = 4;
  private static final int TASKS = 20_000;

  private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final Thread caller = Thread.currentThread();
  private final EventLoop loop = EventLoop.plain("loop", failures::add);

  @AfterEach
  void close() {
    loop.close();
    assertThat(failures).isEmpty();
  }

  /**
   * Retries until the task runs on the calling thread, which requires the loop thread to be parked.
   */
  private void runOnCallerThread(Runnable task) {
    await().until(() -> lend(task), caller::equals);
  }

  /** Returns the thread that ran the turn; {@code task} runs only if that is the caller. */
  private Thread lend(Runnable task) {
    CompletableFuture<Thread> runner = new CompletableFuture<>();
    loop.lend(() ->
        loop.execute(() -> {
          if (Thread.currentThread().equals(caller)) {
            task.run();
          }
          runner.complete(Thread.currentThread());
        }));
    return runner.join();
  }

  @Test
  void an_idle_loop_runs_tasks_on_the_calling_thread() {
    AtomicBoolean ran = new AtomicBoolean();

    runOnCallerThread(() -> ran.set(true));

    assertThat(ran).isTrue();
  }

  @Test
  void a_nested_task_runs_after_the_current_task() {
    List<String> order = new ArrayList<>();

    runOnCallerThread(() -> {
      loop.lend(() -> loop.execute(() -> order.add("inner")));
      order.add("outer");
    });

    assertThat(order).containsExactly("outer", "inner");
  }

  @Test
  void a_busy_loop_runs_its_tasks_itself() {
    CountDownLatch busy = new CountDownLatch(1);
    CountDownLatch go = new CountDownLatch(1);
    loop.execute(() -> {
      busy.countDown();
      block(go);
    });
    block(busy);
    CompletableFuture<Thread> ran = new CompletableFuture<>();

    loop.lend(() -> loop.execute(() -> ran.complete(Thread.currentThread())));
    go.countDown();

    assertThat(ran.join()).isNotEqualTo(caller);
  }

  @Test
  void a_task_on_the_calling_thread_can_close_the_loop() {
    runOnCallerThread(loop::close);

    loop.close();
    CompletableFuture<Thread> late = new CompletableFuture<>();
    loop.execute(() -> late.complete(Thread.currentThread()));
    assertThat(late).isCompletedWithValue(caller);
  }

  private EventLoop withStandIn(Duration tick, Executor standIn) {
    return EventLoop.pulsing(
        "pulsing", Ticker.system(), tick.toNanos(), () -> {}, () -> {}, failures::add, standIn);
  }

  @Test
  void an_idle_loop_runs_tasks_on_the_stand_in_executor() {
    ExecutorService standIn = Executors.newSingleThreadExecutor();
    try (standIn;
        EventLoop pulsing = withStandIn(Duration.ofHours(1), standIn)) {
      Thread other = CompletableFuture.supplyAsync(Thread::currentThread, standIn).join();
      // The loop's own thread may not have gone to sleep yet.
      await()
          .until(
              () -> CompletableFuture.supplyAsync(Thread::currentThread, pulsing).join(),
              other::equals);
    }
  }

  @Test
  void tasks_run_at_the_next_tick_if_the_stand_in_is_busy() {
    List<Runnable> never = new CopyOnWriteArrayList<>();
    try (EventLoop pulsing = withStandIn(Duration.ofMillis(1), never::add)) {
      await()
          .until(() -> {
            CompletableFuture.runAsync(() -> {}, pulsing).join();
            return !never.isEmpty();
          });
      CompletableFuture.runAsync(() -> {}, pulsing).join();
      never.forEach(Runnable::run); // The delayed turns find an empty queue.
    }
  }

  @Test
  void the_loop_keeps_running_after_the_stand_in_shuts_down() {
    ExecutorService standIn = Executors.newSingleThreadExecutor();
    standIn.shutdown();
    try (EventLoop pulsing = withStandIn(Duration.ofHours(1), standIn)) {
      for (int i = 0; i < TASKS; i++) {
        CompletableFuture.runAsync(() -> {}, pulsing).join();
      }
    }
  }

  /** The counters are unsynchronized, so lost or concurrent tasks would produce a wrong total. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tasks_and_ticks_of_all_threads_run_one_at_a_time(boolean hasStandIn) throws Exception {
    ExecutorService standIn = Executors.newSingleThreadExecutor();
    int[] tasks = new int[3];
    EventLoop pulsing =
        EventLoop.pulsing(
            "pulsing",
            Ticker.system(),
            Duration.ofNanos(1_000).toNanos(),
            () -> tasks[1]++,
            () -> tasks[2]++,
            failures::add,
            hasStandIn ? standIn : null);
    List<Thread> callers = new ArrayList<>();
    for (int i = 0; i < CALLERS; i++) {
      boolean lends = i % 2 == 0;
      callers.add(
          Thread.ofPlatform()
              .start(() -> {
                for (int n = 0; n < TASKS; n++) {
                  Runnable submit = () -> pulsing.execute(() -> tasks[0]++);
                  if (lends) {
                    pulsing.lend(submit);
                  } else {
                    submit.run();
                  }
                }
              }));
    }
    for (Thread each : callers) {
      each.join();
    }
    standIn.close();
    pulsing.close();

    assertThat(tasks[0]).isEqualTo(CALLERS * TASKS);
    assertThat(tasks[1]).isPositive();
  }

  @Test
  void ticks_continue_while_callers_run_the_turns() {
    CountDownLatch ticks = new CountDownLatch(100);
    try (EventLoop pulsing =
        EventLoop.pulsing(
            "pulsing",
            Ticker.system(),
            1_000_000,
            ticks::countDown,
            () -> {},
            failures::add,
            null)) {
      while (ticks.getCount() > 50) {
        pulsing.lend(() -> pulsing.execute(() -> {}));
      }
      block(ticks);
    }
    assertThat(ticks.getCount()).isZero();
  }

  private static void block(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
