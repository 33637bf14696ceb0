package io.quorate.raft.internal.storage;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs disk operations that the groups' threads must not wait for, one at a time: on a thread of
 * its own, or inside {@link #pump} if the store runs inline.
 */
final class Background implements AutoCloseable {
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final @Nullable ExecutorService thread;

  Background(boolean inline) {
    thread =
        inline
            ? null
            : new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> Thread.ofPlatform().daemon().name("quorate-raft-store").unstarted(task));
  }

  /** Queues a task. The queue needs no limit, because each caller has at most one task waiting. */
  void execute(Runnable task) {
    if (thread == null) {
      tasks.add(task);
      return;
    }
    try {
      thread.execute(task);
    } catch (RejectedExecutionException closed) {
      // The store is closed: no caller waits for the task any more.
    }
  }

  /** Blocks until all previously submitted tasks have run. */
  void drain() {
    if (thread == null) {
      pump();
    } else {
      CompletableFuture.runAsync(() -> {}, thread).join();
    }
  }

  void pump() {
    for (int due = tasks.size(); due > 0; due--) {
      tasks.remove().run();
    }
  }

  /** Runs the queued tasks, then shuts down the thread. */
  @Override
  public void close() {
    if (thread == null) {
      pump();
      return;
    }
    thread.shutdown();
    boolean interrupted = false;
    boolean terminated = false;
    while (!terminated) {
      try {
        terminated = thread.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
