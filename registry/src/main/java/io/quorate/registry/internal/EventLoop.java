package io.quorate.registry.internal;

import io.grpc.Context;
import io.grpc.SynchronizationContext;
import io.quorate.core.retry.Retry;
import io.quorate.core.time.Ticker;
import io.quorate.core.time.Timers;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serializes all changes to a registry's state, which therefore needs no locks. The loop has no
 * thread of its own: tasks run one at a time on the threads that submit them, so a single-threaded
 * test is deterministic.
 *
 * <p>Tasks run in gRPC's root {@link Context}. The submitting thread may be handling a request, and
 * gRPC cancels every call that was started in a request's context when that request ends.
 */
public final class EventLoop implements Executor {
  private static final Logger log = LoggerFactory.getLogger(EventLoop.class);

  private final SynchronizationContext tasks =
      new SynchronizationContext((thread, failure) -> log.error("registry.task.failed", failure));
  private final Timers timers;
  private final Ticker ticker;
  private final long seed;
  private volatile boolean isClosed;

  /**
   * Creates an event loop.
   *
   * @param timers schedules delayed tasks; the caller closes it
   * @param seed the random seed for jitter
   */
  public EventLoop(Timers timers, Ticker ticker, long seed) {
    this.timers = timers;
    this.ticker = ticker;
    this.seed = seed;
  }

  @Override
  public void execute(Runnable task) {
    tasks.execute(Context.ROOT.wrap(task));
  }

  /** Returns the monotonic time. Thread-safe. */
  public long nanos() {
    return ticker.nanos();
  }

  /** Runs a task on this loop after a delay, unless the timer is cancelled before it begins. */
  public Timers.Timer after(Duration delay, Runnable task) {
    if (isClosed) {
      return () -> {};
    }
    Scheduled scheduled = new Scheduled(task);
    scheduled.timer = timers.after(delay, () -> execute(scheduled));
    return scheduled;
  }

  /** Schedules a retry, after the backoff for the given number of failures. */
  public Timers.Timer again(Retry retry, int failures, Runnable task) {
    return after(retry.pauseAfter(failures, seed ^ nanos()), task);
  }

  /** Returns a random delay between 0 and {@code longest}. */
  public Duration jitter(Duration longest) {
    return new Retry(longest, longest, 1, 1).pauseAfter(1, seed ^ nanos());
  }

  /** Disables all pending and future timers. {@link #execute} still runs tasks. */
  public void close() {
    isClosed = true;
  }

  private final class Scheduled implements Timers.Timer, Runnable {
    private final Runnable task;
    private volatile Timers.Timer timer = () -> {};
    private volatile boolean isCancelled;

    Scheduled(Runnable task) {
      this.task = task;
    }

    @Override
    public void run() {
      if (!isCancelled && !isClosed) {
        task.run();
      }
    }

    @Override
    public void cancel() {
      isCancelled = true;
      timer.cancel();
    }
  }
}
