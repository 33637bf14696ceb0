package io.quorate.etcd.server;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Passes tasks on, or keeps them while it is closed. */
final class Gate implements Executor {
  private final Executor tasks;
  private final ReentrantLock lock = new ReentrantLock();

  /** What waits; null while the gate is open. */
  private volatile @Nullable Queue<Runnable> waiting;

  Gate(Executor tasks) {
    this.tasks = tasks;
  }

  @Override
  public void execute(Runnable task) {
    if (waiting != null) {
      lock.lock();
      try {
        Queue<Runnable> queue = waiting;
        if (queue != null) {
          queue.add(task);
          return;
        }
      } finally {
        lock.unlock();
      }
    }
    tasks.execute(task);
  }

  void close() {
    lock.lock();
    try {
      waiting = waiting == null ? new ArrayDeque<>() : waiting;
    } finally {
      lock.unlock();
    }
  }

  void open() {
    lock.lock();
    try {
      Queue<Runnable> queue = waiting;
      if (queue != null) {
        queue.forEach(Thread::startVirtualThread);
        waiting = null;
      }
    } finally {
      lock.unlock();
    }
  }
}
