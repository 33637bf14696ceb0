package io.quorate.resilience;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The result of a task that runs on its own virtual thread, in the context of the thread that
 * started it. Cancelling it interrupts the task.
 */
final class TaskThread<T extends @Nullable Object> extends CompletableFuture<T> {
  private final Thread thread;

  private TaskThread(Callable<T> task) {
    CallerContext caller = CallerContext.capture();
    thread =
        Thread.ofVirtual().name("quorate-attempt").unstarted(() -> caller.run(() -> run(task)));
  }

  static <T extends @Nullable Object> TaskThread<T> start(Callable<T> task) {
    TaskThread<T> result = new TaskThread<>(task);
    result.thread.start();
    return result;
  }

  private void run(Callable<T> task) {
    try {
      T result = task.call();
      if (!complete(result)) {
        HttpResponses.discard(result);
      }
    } catch (Throwable e) {
      completeExceptionally(e);
    }
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    boolean isCancelled = super.cancel(mayInterrupt);
    if (isCancelled) {
      thread.interrupt();
    }
    return isCancelled;
  }
}
