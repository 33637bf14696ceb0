package io.quorate.resilience;

/**
 * A streaming estimate of a latency percentile, in constant memory. Each sample above the estimate
 * raises it and each other sample lowers it, with steps that balance at the target percentile.
 * Concurrent updates are safe, but one of them may be lost.
 */
final class LatencyPercentile {
  private static final double STEP = 0.05;

  private final double quantile;
  private volatile double nanos;

  /**
   * Creates an estimator without samples.
   *
   * @param quantile the percentile to estimate, from 0 to 1
   */
  LatencyPercentile(double quantile) {
    this.quantile = quantile;
  }

  void record(long latencyNanos) {
    double estimate = nanos;
    if (estimate == 0) {
      nanos = latencyNanos;
    } else {
      nanos =
          latencyNanos > estimate
              ? estimate * (1 + STEP * quantile)
              : estimate * (1 - STEP * (1 - quantile));
    }
  }

  /** Returns the estimate, or 0 before the first sample. */
  long nanos() {
    return (long) nanos;
  }
}
