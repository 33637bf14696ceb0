package io.quorate.core.wal;

import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs recovery, preallocation and deletion, one task at a time. It uses a dedicated thread, which
 * exits when idle, so that interrupting a caller cannot close a file in the middle of a write. An
 * inline log runs the tasks on the caller's thread.
 */
final class Housekeeper implements AutoCloseable {
  private static final long KEEP_ALIVE_SECONDS = 1;

  private final Executor executor;

  Housekeeper(boolean inline) {
    if (inline) {
      executor = Runnable::run;
      return;
    }
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            1,
            1,
            KEEP_ALIVE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> Thread.ofPlatform().daemon().name("quorate-wal-housekeeper").unstarted(task));
    pool.allowCoreThreadTimeOut(true);
    executor = pool;
  }

  void execute(Runnable task) {
    executor.execute(task);
  }

  /** Runs a task, waits for it and rethrows its exception. Preserves the interrupt status. */
  <T> T call(Callable<T> task) throws Exception {
    FutureTask<T> future = new FutureTask<>(task);
    executor.execute(future);
    try {
      return uninterruptibly(future);
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case Exception cause -> throw cause;
        case Error cause -> throw cause;
        case null, default -> throw e;
      }
    }
  }

  private static <T> T uninterruptibly(Future<T> future) throws ExecutionException {
    boolean interrupted = false;
    try {
      for (; ; ) {
        try {
          return future.get();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Waits until a thread has terminated. Preserves the interrupt status. */
  static void join(Thread thread) {
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Waits for all submitted tasks to finish. */
  @Override
  public void close() {
    if (!(executor instanceof ThreadPoolExecutor pool)) {
      return;
    }
    pool.shutdown();
    boolean interrupted = false;
    boolean ended = false;
    while (!ended) {
      try {
        ended = pool.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
