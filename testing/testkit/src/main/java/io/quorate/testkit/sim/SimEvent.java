package io.quorate.testkit.sim;

import io.quorate.core.time.Timers;

/** A scheduled event in a {@link SimWorld}, which can be cancelled before it runs. */
public final class SimEvent implements Timers.Timer {
  private final long atNanos;
  private final long order;
  private final Runnable action;
  private boolean cancelled;

  SimEvent(long atNanos, long order, Runnable action) {
    this.atNanos = atNanos;
    this.order = order;
    this.action = action;
  }

  long atNanos() {
    return atNanos;
  }

  void run() {
    cancelled = true;
    action.run();
  }

  @Override
  public void cancel() {
    cancelled = true;
  }

  /** Returns whether the event was cancelled or has already run. */
  public boolean isCancelled() {
    return cancelled;
  }

  /** Orders events by time, and simultaneous ones in the order in which they were scheduled. */
  static int inOrder(SimEvent a, SimEvent b) {
    int byTime = Long.compare(a.atNanos, b.atNanos);
    return byTime != 0 ? byTime : Long.compare(a.order, b.order);
  }
}
