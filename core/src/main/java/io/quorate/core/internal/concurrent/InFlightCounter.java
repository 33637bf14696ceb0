package io.quorate.core.internal.concurrent;

import io.quorate.core.time.Ticker;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** Counts operations in flight, and lets a thread wait until the count is zero. */
public final class InFlightCounter {
  private static final Ticker TICKER = Ticker.system();

  private final AtomicInteger count = new AtomicInteger();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition none = lock.newCondition();
  private volatile boolean awaited;

  /** Counts one more operation. */
  public void begin() {
    count.incrementAndGet();
  }

  /** Counts one operation less. */
  public void end() {
    if (count.decrementAndGet() == 0 && awaited) {
      lock.lock();
      try {
        none.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  /** Returns the number of operations in flight. */
  public int count() {
    return count.get();
  }

  /** Waits until the count is zero, or for the timeout. Preserves the interrupt status. */
  public void awaitNone(Duration atMost) {
    boolean interrupted = false;
    long deadline = TICKER.nanos() + atMost.toNanos();
    lock.lock();
    try {
      awaited = true;
      for (long left = atMost.toNanos(); count.get() > 0 && left > 0; ) {
        try {
          left = none.awaitNanos(left);
        } catch (InterruptedException e) {
          interrupted = true;
          left = deadline - TICKER.nanos();
        }
      }
    } finally {
      lock.unlock();
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
