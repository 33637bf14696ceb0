package io.quorate.core.tx.runtime;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.machine.TxObserver;

/**
 * An observer that also propagates a context, such as a trace context or a logger's MDC, to the
 * threads that work on a transaction. Register it like any other observer, with {@link
 * RuntimeConfig#withObserver}. A coordinator without one incurs no overhead.
 *
 * <p>All methods must return quickly and must not block. If one throws, the exception is logged and
 * the work runs without the context.
 */
public interface CallScope extends TxObserver {

  /**
   * Captures the calling thread's context. It is called on the thread that starts a transaction.
   * The result is entered on the thread that drives the transaction, while the transaction begins
   * and its {@code Began} event is reported.
   */
  Surroundings here();

  /**
   * Sets the context of a call on the thread that runs the participant's code, after the {@code
   * Called} event has been reported. The scope is closed on the same thread when that code returns.
   */
  Scope around(BranchRef ref);

  /** A captured context, which can be set on another thread. */
  @FunctionalInterface
  interface Surroundings {
    /**
     * Sets this context on the calling thread, until the returned scope is closed on that thread.
     */
    Scope enter();
  }

  /** A context that is active on the current thread. */
  @FunctionalInterface
  interface Scope extends AutoCloseable {
    /** Restores the previous context. */
    @Override
    void close();
  }
}
