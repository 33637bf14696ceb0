package io.quorate.core.internal.concurrent;

import java.time.Duration;

/**
 * Repeats a task until it is closed. No {@code Throwable} and no interrupt ends the loop: a failure
 * is passed to a handler, and the task runs again after the interval. Thread-safe.
 *
 * <p>Each periodic task has its own platform thread. On a shared executor, one hanging query could
 * delay a lease renewal.
 */
public final class BackgroundLoop implements AutoCloseable {
  /** One iteration of a loop. */
  @FunctionalInterface
  public interface Task {
    /** Does the work, and returns the delay before the next iteration. */
    Duration run() throws Exception;
  }

  /** Reports the failures of a loop that is still open. */
  @FunctionalInterface
  public interface FailureHandler {
    /**
     * Handles the failure of one iteration.
     *
     * @param isFirst false if the previous iteration failed too
     */
    void onFailure(Throwable failure, boolean isFirst);
  }

  private final String name;
  private final Duration interval;
  private final Task task;
  private final FailureHandler handler;
  private final InFlightCounter running = new InFlightCounter();
  private volatile Runnable wakeUp = () -> {};
  private volatile boolean isNudged;
  private volatile boolean isFailing;
  private volatile boolean closed;

  /**
   * Creates a loop that a {@link Scheduler} can start.
   *
   * @param interval the delay after a failure, which a nudge does not shorten
   */
  public BackgroundLoop(String name, Duration interval, Task task, FailureHandler handler) {
    this.name = name;
    this.interval = interval;
    this.task = task;
    this.handler = handler;
  }

  /** Returns the name of the loop and its thread. */
  public String name() {
    return name;
  }

  /** Ends the current delay, or skips the next one if the task is running. */
  public void nudge() {
    if (!isNudged) {
      isNudged = true;
      wakeUp.run();
    }
  }

  /** Starts no more iterations, and does not wait for a running one. Idempotent. */
  @Override
  public void close() {
    closed = true;
    wakeUp.run();
  }

  /** Returns whether {@link #close} has been called. */
  public boolean isClosed() {
    return closed;
  }

  /** Waits until no iteration is running, or for the timeout. Preserves the interrupt status. */
  void awaitIdle(Duration timeout) {
    running.awaitNone(timeout);
  }

  /** For schedulers: sets the action that runs when the loop is nudged or closed. */
  public void onWakeUp(Runnable action) {
    wakeUp = action;
  }

  /** For schedulers: returns whether the next iteration should run without further delay. */
  public boolean isNudged() {
    return isNudged && !isFailing;
  }

  /** For schedulers: runs one iteration unless closed, and returns the delay. Never throws. */
  public Duration runOnce() {
    running.begin();
    try {
      isNudged = false;
      Duration delay = closed ? interval : task.run();
      isFailing = false;
      return delay;
    } catch (Throwable failure) {
      report(failure);
      return interval;
    } finally {
      running.end();
    }
  }

  private void report(Throwable failure) {
    boolean isFirst = !isFailing;
    isFailing = true;
    try {
      if (!closed) {
        handler.onFailure(failure, isFirst);
      }
    } catch (Throwable unreported) {
      // The handler itself failed, most likely for lack of memory. Treat the next failure as the
      // first one, so that the handler gets another chance to log it.
      isFailing = false;
    }
  }
}
