package io.quorate.registry;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.core.time.Timers;
import io.quorate.registry.internal.EventLoop;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a health check periodically, with a timeout. The status changes only after several
 * consecutive failures or successes, which prevents flapping. Used on the {@link EventLoop}.
 */
final class HealthCheck {
  static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

  private static final Logger log = LoggerFactory.getLogger(HealthCheck.class);
  private static final int FAILURES = 3;
  private static final int SUCCESSES = 2;

  /**
   * Bounds the threads in checks that ignore their interrupt. It is not 1, so that a single stuck
   * check does not keep a recovered instance out of service forever.
   */
  private static final int RUNNING_MAX = 2;

  private final EventLoop loop;
  private final Executor executor;
  private final String instance;
  private final Duration every;
  private final Duration timeout;
  private final BooleanSupplier check;
  private final Consumer<Boolean> listener;

  private boolean lastResult;

  /** How often in a row {@link #lastResult} has occurred. */
  private long consecutive;

  /** The checks that occupy a thread, including those that have timed out. */
  private int running;

  /** The number of checks that were started. */
  private long started;

  /** The latest check, while its result is awaited. */
  private @Nullable Future<Boolean> current;

  /** The timeout of the current check, or the start of the next one. */
  private Timers.Timer timer = () -> {};

  /**
   * Creates a health check.
   *
   * @param executor runs the check, which may block
   * @param instance the name for the log
   * @param listener receives the health whenever a series of equal results reaches its threshold,
   *     even if it is unchanged: the application may have set the status in the meantime
   */
  HealthCheck(
      EventLoop loop,
      Executor executor,
      String instance,
      Duration every,
      Duration timeout,
      BooleanSupplier check,
      Consumer<Boolean> listener) {
    this.loop = loop;
    this.executor = executor;
    this.instance = instance;
    this.every = Require.positive("every", every);
    this.timeout = Require.positive("timeout", timeout);
    this.check = requireNonNull(check, "check");
    this.listener = listener;
  }

  void begin() {
    timer = loop.after(every, this::start);
  }

  private void start() {
    if (running == RUNNING_MAX) {
      record(false);
      return;
    }
    FutureTask<Boolean> task = new FutureTask<>(check::getAsBoolean);
    current = task;
    running++;
    long number = ++started;
    timer = loop.after(timeout, this::timedOut);
    executor.execute(() -> {
      task.run();
      // The interrupt of a timeout must not reach the loop's tasks, which may run here next.
      Thread.interrupted();
      loop.execute(() -> returned(task, number));
    });
  }

  private void returned(Future<Boolean> task, long number) {
    running--;
    if (current == null || number != started) {
      return;
    }
    current = null;
    timer.cancel();
    boolean hasFailed = task.state() == Future.State.FAILED;
    if (hasFailed) {
      log.error("registry.health.failed instance={}", instance, task.exceptionNow());
    }
    record(!hasFailed && task.resultNow());
  }

  private void timedOut() {
    log.warn("registry.health.timeout instance={} timeout={}", instance, timeout);
    cancelCurrent();
    record(false);
  }

  private void record(boolean isHealthy) {
    consecutive = isHealthy == lastResult ? consecutive + 1 : 1;
    lastResult = isHealthy;
    if (consecutive == (isHealthy ? SUCCESSES : FAILURES)) {
      listener.accept(isHealthy);
    }
    begin();
  }

  private void cancelCurrent() {
    if (current != null) {
      current.cancel(true);
      current = null;
    }
  }

  /** Stops checking, and interrupts a check in progress. */
  void close() {
    timer.cancel();
    cancelCurrent();
  }
}
