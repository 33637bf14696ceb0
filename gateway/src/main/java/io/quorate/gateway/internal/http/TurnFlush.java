package io.quorate.gateway.internal.http;

import java.util.concurrent.Executor;

/** Coalesces a connection's flushes into one per event loop iteration (a "turn"). */
public final class TurnFlush {
  private final Executor loop;
  private final Runnable flush;
  private boolean isDue;

  /** Creates a scheduler for the flushes of one connection. */
  public TurnFlush(Executor loop, Runnable flush) {
    this.loop = loop;
    this.flush = flush;
  }

  /** Schedules a flush for the end of this turn. */
  public void due() {
    if (!isDue) {
      isDue = true;
      loop.execute(this::now);
    }
  }

  /** Returns whether there are writes that wait for the end of this turn. */
  public boolean isDue() {
    return isDue;
  }

  private void now() {
    isDue = false;
    flush.run();
  }
}
