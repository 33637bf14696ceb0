package io.quorate.core.internal.tx.call;

import io.quorate.core.tx.CallLimit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;

/** A {@link CallLimit} that counts its calls, so that it can report a wait. Thread-safe. */
public final class CountedLimit {
  private final CallLimit limit;
  private final int slots;

  /** The number of calls that hold a slot or wait for one. */
  private final AtomicInteger demand = new AtomicInteger();

  /** Keeps a later call from taking the slot that an earlier one has found free. */
  private final ReentrantLock arrival = new ReentrantLock(true);

  public CountedLimit(int slots) {
    this.limit = new CallLimit(slots);
    this.slots = slots;
  }

  /** Returns the limit itself, whose direct users are not counted. */
  public CallLimit limit() {
    return limit;
  }

  /** Acquires a slot. If none is free, runs {@code beforeWait} and blocks. */
  public void acquire(Runnable beforeWait) throws InterruptedException {
    try {
      if (!acquireIfFree()) {
        beforeWait.run();
        limit.acquire();
      }
    } catch (Throwable notAcquired) {
      demand.decrementAndGet();
      throw notAcquired;
    }
  }

  private boolean acquireIfFree() throws InterruptedException {
    arrival.lock();
    try {
      boolean isFree = demand.incrementAndGet() <= slots;
      if (isFree) {
        limit.acquire();
      }
      return isFree;
    } finally {
      arrival.unlock();
    }
  }

  /** Returns whether any call waits for a slot. */
  public boolean hasWaiting() {
    return demand.get() > slots;
  }

  /** Releases a slot that was obtained with {@link #acquire}. */
  public void release() {
    limit.release();
    demand.decrementAndGet();
  }
}
