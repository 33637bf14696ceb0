package io.quorate.sagasim;

import static java.util.Objects.requireNonNullElse;

import io.quorate.core.internal.concurrent.BackgroundLoop;
import io.quorate.core.internal.concurrent.Scheduler;
import io.quorate.core.time.Ticker;
import io.quorate.core.time.Timers;
import io.quorate.core.tx.log.LogUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The threads and the monotonic clock of a process that can be paused, suspended and killed. */
final class SimProcess implements Scheduler {
  final String name;

  private final EventLoop events;
  private final List<Runnable> onExit = new ArrayList<>();
  private long pausedUntilNanos;
  private long suspendedUntilNanos;
  private long suspendedNanos;
  private boolean isKilled;

  SimProcess(String name, EventLoop events) {
    this.name = name;
    this.events = events;
  }

  boolean isDead() {
    return isKilled || events.violation() != null;
  }

  boolean isPaused() {
    return events.world.nanos() < pausedUntilNanos;
  }

  void kill() {
    isKilled = true;
    onExit.forEach(Runnable::run);
  }

  /** Registers what the operating system does when the process ends. */
  void onExit(Runnable action) {
    onExit.add(action);
  }

  /** Blocks the running job, unless another one is blocked already. */
  void stall(Duration length) {
    if (!events.isStalled()) {
      events.stall(() -> waitUntil(() -> false, length));
    }
  }

  /** Stops all threads, like a long garbage collection. */
  void pause(Duration length) {
    pausedUntilNanos = events.world.nanos() + length.toNanos();
  }

  /** Stops all threads and the clock, like the suspension of a virtual machine. */
  void suspend(Duration length) {
    pause(length);
    suspendedUntilNanos = pausedUntilNanos;
    suspendedNanos += length.toNanos();
  }

  private long nanos() {
    return Math.max(events.world.nanos(), suspendedUntilNanos) - suspendedNanos;
  }

  @Override
  public Ticker ticker() {
    return this::nanos;
  }

  /** Runs a task after a delay on this process's clock, plus a jitter that reorders threads. */
  Timers.Timer after(Duration delay, Runnable task) {
    Task timer = new Task(nanos() + delay.toNanos(), task);
    timer.schedule();
    return timer;
  }

  @Override
  public void execute(Runnable task) {
    after(Duration.ZERO, task);
  }

  @Override
  public void start(BackgroundLoop loop, Duration initialDelay) {
    Runnable iteration =
        () -> {
          loop.onWakeUp(() -> {});
          if (!loop.isClosed()) {
            start(loop, loop.runOnce());
          }
        };
    Timers.Timer timer = after(loop.isNudged() ? Duration.ZERO : initialDelay, iteration);
    loop.onWakeUp(() -> {
      if (loop.isNudged()) {
        timer.cancel();
        start(loop, Duration.ZERO);
      }
    });
  }

  @Override
  public void awaitStopped(BackgroundLoop loop, Duration timeout) {
    // An unfinished iteration is lower on the stack, so this wait could only time out.
  }

  @Override
  public void await(CompletableFuture<?> future, Duration timeout) {
    waitUntil(future::isDone, timeout);
    requireAlive();
  }

  @Override
  public Executor executor(Executor threads) {
    return this::execute;
  }

  @Override
  public void awaitInterruptibly(CompletableFuture<?> future, @Nullable Duration timeout) {
    await(future, requireNonNullElse(timeout, Duration.ofDays(1)));
  }

  @Override
  public <T> T join(CompletableFuture<T> future) {
    waitUntil(future::isDone);
    requireAlive();
    return Scheduler.super.join(future);
  }

  @Override
  public void runBounded(String name, Duration timeout, Runnable task) {
    task.run();
  }

  void waitUntil(BooleanSupplier condition, Duration timeout) {
    AtomicBoolean hasExpired = new AtomicBoolean();
    after(timeout, () -> hasExpired.set(true));
    waitUntil(() -> hasExpired.get() || condition.getAsBoolean());
  }

  private void waitUntil(BooleanSupplier condition) {
    events.runUntil(() -> isDead() || (!isPaused() && condition.getAsBoolean()));
  }

  /** Unwinds the stack frames of a dead process. */
  void requireAlive() {
    if (isDead()) {
      throw new LogUnavailableException("the process is dead");
    }
  }

  private final class Task implements Timers.Timer {
    private final long dueNanos;
    private final Runnable action;
    private boolean isCancelled;

    Task(long dueNanos, Runnable action) {
      this.dueNanos = dueNanos;
      this.action = action;
    }

    private long remainingNanos() {
      return Math.max(0, Math.max(dueNanos - nanos(), pausedUntilNanos - events.world.nanos()));
    }

    void schedule() {
      events.after(events.millis(0, 3).plusNanos(remainingNanos()), this::fire);
    }

    private void fire() {
      if (isCancelled || isDead()) {
        return;
      }
      if (remainingNanos() > 0) {
        schedule();
      } else {
        action.run();
      }
    }

    @Override
    public void cancel() {
      isCancelled = true;
    }
  }
}
