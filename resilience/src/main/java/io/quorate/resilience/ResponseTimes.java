package io.quorate.resilience;

import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The recent response times of a service, which decide whether a missed deadline is the fault of
 * the service or of an impatient caller. Thread-safe.
 *
 * <p>Before the service has responded for the first time, a timeout counts if the call waited at
 * least 750 ms, or if calls have been timing out for a whole {@code attemptTimeout}.
 */
final class ResponseTimes {
  private static final int SAMPLES = 64;

  /** At most one response is recorded in this interval, so that a busy service costs no lock. */
  private static final long INTERVAL = Duration.ofMillis(1).toNanos();

  /** The service usually meets a deadline if this ratio of its responses did. */
  private static final double USUALLY = 0.75;

  /** Before the first response, any service is expected to meet a deadline of this length. */
  private static final long EXPECTED = Duration.ofMillis(750).toNanos();

  /** A missed deadline outweighs this many calls that responded or are still in flight. */
  private static final int WEIGHT = 4;

  private final ReentrantLock lock = new ReentrantLock();
  private volatile long respondedAt;

  // The remaining fields are guarded by the lock.
  private final long[] latencies = new long[SAMPLES];
  private final long[] timeouts = new long[SAMPLES];
  private long recorded;
  private int missedWeight;
  private long firstMissAt;

  ResponseTimes(long now) {
    respondedAt = now - INTERVAL;
  }

  /**
   * Records a response.
   *
   * @param timeoutNanos how long its caller was prepared to wait
   */
  void responded(long now, long latencyNanos, long timeoutNanos) {
    if (now - respondedAt >= INTERVAL) {
      record(now, latencyNanos, timeoutNanos);
    }
  }

  private void record(long now, long latencyNanos, long timeoutNanos) {
    if (!lock.tryLock()) {
      return;
    }
    try {
      respondedAt = now;
      int slot = (int) (recorded++ % SAMPLES);
      latencies[slot] = latencyNanos;
      timeouts[slot] = timeoutNanos;
      missedWeight = Math.max(0, missedWeight - 1);
    } finally {
      lock.unlock();
    }
  }

  /** Returns whether the service was still responding at that time, allowing for its latency. */
  boolean wasRespondingAt(long nanos) {
    lock.lock();
    try {
      return recorded > 0 && nanos - respondedAt < 2 * latencies[(int) ((recorded - 1) % SAMPLES)];
    } finally {
      lock.unlock();
    }
  }

  /**
   * Records a timeout, and returns whether it counts against the service. It always does if the
   * call had about the full timeout. A shorter deadline counts if the service usually meets it,
   * unless only a few of the calls in flight miss theirs: the results of the others will decide.
   *
   * @param elapsedNanos how long the call had waited
   * @param fullNanos the timeout that is configured for the service
   * @param inFlight the number of calls in flight when it began, including itself
   */
  boolean timedOut(long now, long elapsedNanos, long fullNanos, int inFlight) {
    if (elapsedNanos >= fullNanos - fullNanos / 10) {
      return true;
    }
    lock.lock();
    try {
      if (missedWeight == 0) {
        firstMissAt = now;
      }
      missedWeight = Math.min(missedWeight + WEIGHT, WEIGHT * inFlight);
      return missedWeight >= inFlight
          && (recorded == 0
              ? elapsedNanos >= EXPECTED || now - firstMissAt >= fullNanos
              : usuallyMeets(elapsedNanos));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Prefers the responses of more patient callers: an impatient caller only ever sees the fast
   * responses, however rare they are.
   */
  private boolean usuallyMeets(long deadlineNanos) {
    int all = (int) Math.min(recorded, SAMPLES);
    int patient = 0;
    int late = 0;
    for (int i = 0; i < all; i++) {
      boolean isLate = latencies[i] > deadlineNanos;
      late += isLate ? 1 : 0;
      patient += isLate || timeouts[i] / 2 > deadlineNanos ? 1 : 0;
    }
    // A single late response is an outlier among many, and a cold start if it was the first.
    boolean isColdStart = recorded <= SAMPLES && latencies[0] > deadlineNanos;
    return late <= patient * (1 - USUALLY) || (late == 1 && all >= (isColdStart ? 8 : SAMPLES / 2));
  }
}
