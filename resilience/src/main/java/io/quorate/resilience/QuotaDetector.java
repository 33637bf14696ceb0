package io.quorate.resilience;

import java.time.Duration;

/**
 * Tells rejections that depend on the load from those that do not, such as one tenant's quota.
 *
 * <p>A lower limit ends the rejections of an overloaded service. If they persist, their ratio is
 * taken as a baseline and the limit is lifted. A ratio that then rises clearly above the baseline
 * shows overload after all. Ratios are measured over periods much longer than a call, because
 * rejections end sooner than the calls that began with them. Not thread-safe.
 *
 * <p>The baseline is dropped once the ratio of rejections has stayed low for a minute.
 */
final class QuotaDetector {
  private static final long PERIOD = Duration.ofSeconds(1).toNanos();
  private static final int CALLS_MIN = 30;
  private static final int QUIET_PERIODS = 60;

  /** Below the ratio that starts shedding, which short windows also reach by chance. */
  private static final double PERSISTENT_RATIO = 0.05;

  /** If lifting the limit increased the rejections, it is not tried again for this many periods. */
  private static final int BACKOFF_PERIODS = 30;

  private LoadSample period = new LoadSample();
  private LoadSample previous = new LoadSample();

  /** The periods since shedding began or the baseline was set. The first one is a transition. */
  private int periods;

  private int backoff;
  private int quiet;
  private double baseline;

  /** Returns whether rejections are currently attributed to a quota rather than to overload. */
  boolean isTolerating() {
    return baseline > 0;
  }

  /** Records a call, and returns whether the limit should be lifted now. */
  boolean observe(long now, long latencyNanos, ConcurrencyLimit.Signal signal, boolean isShedding) {
    period.add(now, latencyNanos, 0, 0, signal);
    if (period.calls() < CALLS_MIN
        || period.span() < Math.max(PERIOD, (long) (2 * period.latency()))) {
      return false;
    }
    double calls = previous.calls() + period.calls();
    double ratio = (previous.rejections() + period.rejections()) / calls;
    boolean isFalling = ratioOf(period) < ratio / 2;
    previous = period;
    period = new LoadSample();
    periods = isShedding || isTolerating() ? periods + 1 : 0;
    backoff = Math.max(0, backoff - 1);
    if (isTolerating()) {
      if (periods > 1) {
        updateBaseline(ratioOf(previous));
      }
      return false;
    }
    if (periods < 3 || backoff > 0 || ratio <= PERSISTENT_RATIO || isFalling) {
      return false;
    }
    baseline = ratio;
    periods = 0;
    return true;
  }

  private void updateBaseline(double ratio) {
    double noise =
        3 * Math.sqrt(baseline * (1 - baseline) / Math.min(previous.calls(), 2 * CALLS_MIN));
    boolean hasRisen = ratio > baseline + noise + 2 * PERSISTENT_RATIO * (1 - baseline);
    // A tenant that sends in bursts must not have to be recognized anew each time.
    quiet = ratio < baseline / 2 ? quiet + 1 : 0;
    baseline += quiet > 0 ? 0 : (ratio - baseline) / (ratio > baseline ? 2 : 8);
    if (hasRisen || quiet > QUIET_PERIODS) {
      quiet = 0;
      backoff = hasRisen && periods == 2 ? BACKOFF_PERIODS : 0;
      baseline = 0;
      periods = 0;
    }
  }

  private static double ratioOf(LoadSample sample) {
    return (double) sample.rejections() / sample.calls();
  }
}
