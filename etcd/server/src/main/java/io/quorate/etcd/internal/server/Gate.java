package io.quorate.etcd.internal.server;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** A pausable executor: it delegates tasks while open, and queues them while closed. */
final class Gate implements Executor {
  private final Executor delegate;
  private final ReentrantLock lock = new ReentrantLock();

  /** The queued tasks; null while the gate is open. */
  private volatile @Nullable Queue<Runnable> waiting;

  Gate(Executor delegate) {
    this.delegate = delegate;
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
    delegate.execute(task);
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
