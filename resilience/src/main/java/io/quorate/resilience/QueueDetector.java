package io.quorate.resilience;

import org.jspecify.annotations.Nullable;

/**
 * Detects a growing queue in front of a saturated service.
 *
 * <p>A saturated service has a constant throughput, so its latency is proportional to the number of
 * calls in flight. That is assumed only if, over several windows, throughput stays the same while
 * latency quickly doubles, even for the fastest call. A service that has merely become slower, and
 * a burst of calls with different latencies, do not match this pattern. Not thread-safe.
 */
final class QueueDetector {
  /** Throughput counts as constant within this factor. */
  private static final double STEADY = 1.5;

  /** Latency grows at this rate, in seconds per second, when the load is 10 % above capacity. */
  private static final double GROWTH_MIN = 0.1;

  /** No call overtakes a queue, so even the fastest takes this ratio of the mean latency. */
  private static final double FASTEST = 0.6;

  private static final int WINDOWS_MIN = 3;

  /** With fewer calls in flight, a queue is too short to measure or to matter. */
  private static final int IN_FLIGHT_MIN = 32;

  /** The window in which the queue may have begun to grow. */
  private @Nullable LoadSample first;

  private long firstNanos;
  private int windows;
  private long calls;
  private long spans;
  private double capacity;
  private boolean hasQueue;

  /** Records a window, and returns whether its calls waited in a queue. */
  boolean observe(long now, LoadSample sample, int inFlightNow) {
    LoadSample start = first;
    boolean isShrinking = inFlightNow * STEADY < sample.inFlight();
    if (start == null || isShrinking || !continues(now, start, sample)) {
      first = sample;
      firstNanos = now;
      windows = 1;
      hasQueue = false;
      calls = 0;
      spans = 0;
      capacity = 0;
      return false;
    }
    calls += sample.calls() - 1;
    spans += sample.span();
    capacity = Math.max(sample.throughput(), (double) calls / Math.max(1, spans));
    hasQueue |=
        ++windows >= WINDOWS_MIN
            && sample.inFlight() >= IN_FLIGHT_MIN
            && sample.inFlight() >= 1.5 * start.inFlight()
            && sample.latency() >= 2 * start.latency()
            && sample.latencyMin() > start.latency();
    return hasQueue;
  }

  private boolean continues(long now, LoadSample start, LoadSample sample) {
    double growth = sample.latency() - start.latency();
    double ratio = sample.throughput() / start.throughput();
    return ratio < STEADY
        && ratio > 1 / STEADY
        && sample.latencyMin() > sample.latency() * FASTEST
        && (hasQueue ? growth > 0 : growth > (now - firstNanos) * GROWTH_MIN);
  }

  /**
   * Returns the calls that the service completes per nanosecond, by the higher of two estimates.
   */
  double capacity() {
    return capacity;
  }

  boolean hasQueue() {
    return hasQueue;
  }

  /** Returns the latency before the queue grew, in nanoseconds. */
  double latencyBefore() {
    return first == null ? 0 : first.latency();
  }

  void reset() {
    first = null;
    hasQueue = false;
  }
}
