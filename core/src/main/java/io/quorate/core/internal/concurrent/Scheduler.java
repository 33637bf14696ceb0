package io.quorate.core.internal.concurrent;

import io.quorate.core.time.Ticker;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The threads and the clock of background work, which a simulator can replace. */
public interface Scheduler {
  /** Returns a scheduler whose threads have the caller's context class loader. */
  static Scheduler system() {
    return new ThreadScheduler();
  }

  /** Returns the monotonic clock by which delays are measured. */
  Ticker ticker();

  /** Runs a loop until it is closed. */
  void start(BackgroundLoop loop, Duration initialDelay);

  /** Waits until a closed loop has finished its last iteration, or for the timeout. */
  void awaitStopped(BackgroundLoop loop, Duration timeout);

  /** Runs a task, which may block, in the background. */
  void execute(Runnable task);

  /** Waits until a future is complete, or for the timeout. Preserves the interrupt status. */
  void await(CompletableFuture<?> future, Duration timeout);

  /** Waits for a future, and throws its unchecked exception without a wrapper. */
  default <T> T join(CompletableFuture<T> future) {
    try {
      return future.join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
    }
  }

  /** Runs a task that may hang in a driver, and abandons it after the timeout. */
  void runBounded(String name, Duration timeout, Runnable task);
}
