package io.quorate.core.tx;

import java.util.concurrent.Semaphore;

/** The slots for calls to one participant; given out in the order of the requests. Thread-safe. */
public final class CallLimit {
  private final Semaphore slots;

  /**
   * So many slots.
   *
   * @param calls at least 1
   */
  public CallLimit(int calls) {
    if (calls < 1) {
      throw new IllegalArgumentException("atMost: " + calls + " (expected: >= 1)");
    }
    slots = new Semaphore(calls, true);
  }

  /** Waits for a slot. */
  public void acquire() throws InterruptedException {
    slots.acquire();
  }

  /** Gives it back. */
  public void release() {
    slots.release();
  }
}
