package io.quorate.core.time;

import io.quorate.core.internal.Internal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Runs work that may hang in a driver, and waits for it for a limited time.
 *
 * @hidden
 */
@Internal
public final class BoundedWait {
  private BoundedWait() {}

  /**
   * Runs it on a daemon thread and throws what it throws in time. An interrupt is kept for later.
   *
   * @return whether it has ended; otherwise it goes on
   */
  public static boolean run(String thread, Duration atMost, Runnable work) {
    try {
      return CompletableFuture.runAsync(work, Thread.ofPlatform().daemon().name(thread)::start)
          .thenApply(ended -> true)
          .completeOnTimeout(false, atMost.toNanos(), TimeUnit.NANOSECONDS)
          .join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
    }
  }
}
