package io.quorate.raft.internal;

import io.quorate.core.time.Ticker;
import java.util.concurrent.TimeUnit;

/** Waits for threads. */
final class Threads {
  private Threads() {}

  /** Joins a thread uninterruptibly, preserving the interrupt flag; returns false on timeout. */
  static boolean join(Thread thread, long nanos) {
    long began = Ticker.system().nanos();
    boolean interrupted = false;
    for (long left = nanos;
        left > 0 && thread.isAlive();
        left = nanos - (Ticker.system().nanos() - began)) {
      try {
        TimeUnit.NANOSECONDS.timedJoin(thread, left);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return !thread.isAlive();
  }
}
