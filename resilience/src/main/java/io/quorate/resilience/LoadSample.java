package io.quorate.resilience;

import io.quorate.resilience.ConcurrencyLimit.Signal;

/** Totals over the calls that ended in one measurement window. Not thread-safe. */
final class LoadSample {
  /** Fewer timeouts or rejections than this are never evidence of overload. */
  private static final int DROPS_MIN = 5;

  /** Below this ratio, timeouts are the tail of the latency distribution. */
  private static final double TIMEOUT_RATIO = 0.4;

  private static final double REJECTION_RATIO = 0.1;

  private long from;
  private long to;
  private int calls;
  private int timeouts;
  private int rejections;
  private double inFlightSum;

  // Rejected calls are left out of these: their latency does not include the queue.
  private double latencySum;
  private double timeoutSum;
  private long latencyMin = Long.MAX_VALUE;

  void add(long now, long latencyNanos, long timeoutNanos, int inFlight, Signal signal) {
    if (calls++ == 0) {
      from = now;
    }
    to = now;
    inFlightSum += inFlight;
    if (signal == Signal.REJECTION) {
      rejections++;
      return;
    }
    timeouts += signal == Signal.TIMEOUT ? 1 : 0;
    latencySum += latencyNanos;
    timeoutSum += signal == Signal.TIMEOUT ? latencyNanos : timeoutNanos;
    latencyMin = Math.min(latencyMin, latencyNanos);
  }

  /** Returns when the first call ended. */
  long from() {
    return from;
  }

  /** Returns the time from the end of the first call to the end of the last. */
  long span() {
    return to - from;
  }

  int calls() {
    return calls;
  }

  int timeouts() {
    return timeouts;
  }

  int rejections() {
    return rejections;
  }

  /** Returns the mean number of calls that were in flight when these began. */
  double inFlight() {
    return inFlightSum / calls;
  }

  /** Returns the mean latency in nanoseconds, at least 1. */
  double latency() {
    return Math.max(1, latencySum / Math.max(1, calls - rejections));
  }

  long latencyMin() {
    return latencyMin;
  }

  /** Returns the mean time that callers were prepared to wait, in nanoseconds. */
  double timeout() {
    return timeoutSum / Math.max(1, calls - rejections);
  }

  /** Returns the calls served per nanosecond, by Little's law. */
  double throughput() {
    return inFlight() / latency();
  }

  boolean isTimingOut() {
    return timeouts >= Math.min(DROPS_MIN, calls) && timeouts >= calls * TIMEOUT_RATIO;
  }

  boolean isRejecting() {
    return rejections >= Math.min(DROPS_MIN, calls) && rejections > calls * REJECTION_RATIO;
  }
}
