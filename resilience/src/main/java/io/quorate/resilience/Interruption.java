package io.quorate.resilience;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Lets other threads interrupt the thread that created this object, but only during one task.
 *
 * <p>No interrupt may be delivered after {@link #end} returns, because it would hit unrelated work
 * on the same thread. An interrupter therefore holds the state {@code INTERRUPTING} while it calls
 * {@link Thread#interrupt}, and {@code end} waits for it to finish before clearing the interrupt
 * flag.
 */
final class Interruption {
  private static final int RUNNING = 0;
  private static final int INTERRUPTING = 1;
  private static final int INTERRUPTED = 2;
  private static final int ENDED = 3;

  private static final VarHandle STATE;

  static {
    try {
      STATE = MethodHandles.lookup().findVarHandle(Interruption.class, "state", int.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final Thread thread = Thread.currentThread();
  private volatile int state;

  /**
   * Interrupts the task, even if it was interrupted before, and returns whether it did.
   * Thread-safe.
   */
  boolean interrupt() {
    return interruptIf(RUNNING) || interruptIf(INTERRUPTED);
  }

  /** Interrupts the task unless it has ended or was already interrupted. Thread-safe. */
  void interruptOnce() {
    interruptIf(RUNNING);
  }

  private boolean interruptIf(int expected) {
    if (STATE.compareAndSet(this, expected, INTERRUPTING)) {
      thread.interrupt();
      state = INTERRUPTED;
      return true;
    }
    return false;
  }

  /**
   * Ends the task, and returns whether this object interrupted it, in which case the interrupt flag
   * is cleared. Must be called once, on the task's thread.
   */
  boolean end() {
    if (STATE.compareAndSet(this, RUNNING, ENDED)) {
      return false;
    }
    while (!STATE.compareAndSet(this, INTERRUPTED, ENDED)) {
      Thread.onSpinWait();
    }
    Thread.interrupted();
    return true;
  }
}
