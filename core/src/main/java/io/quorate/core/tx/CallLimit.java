package io.quorate.core.tx;

import io.quorate.core.internal.Require;
import java.util.concurrent.Semaphore;

/**
 * A fair semaphore that limits concurrent calls to one participant. Slots are granted in request
 * order. Thread-safe.
 */
public final class CallLimit {
  private final Semaphore slots;

  /**
   * Creates a limit with the given number of slots.
   *
   * @param calls the maximum number of concurrent calls; at least 1
   */
  public CallLimit(int calls) {
    Require.atLeast("atMost", calls, 1);
    slots = new Semaphore(calls, true);
  }

  /** Acquires a slot, blocking until one is free. */
  public void acquire() throws InterruptedException {
    slots.acquire();
  }

  /** Releases a slot that was obtained with {@link #acquire}. */
  public void release() {
    slots.release();
  }
}
