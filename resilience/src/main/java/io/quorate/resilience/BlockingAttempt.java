package io.quorate.resilience;

import java.time.Duration;

/** An attempt that runs on the caller's thread, and interrupts it on a timeout. */
final class BlockingAttempt extends Attempt {
  /**
   * The interrupt is repeated at this interval: a nested policy that timed out at the same moment
   * may have consumed it.
   */
  private static final long REPEAT_NANOS = Duration.ofMillis(50).toNanos();

  private final Interruption interruption = new Interruption();

  /** Begins an attempt on this thread; see {@link Attempt}. */
  BlockingAttempt(
      Environment environment,
      PolicySettings settings,
      Importance importance,
      int granted,
      long now,
      long endNanos) {
    super(environment, settings, importance, granted, now, endNanos, isLateRetryOfStep());
  }

  @Override
  void expire(long now) {
    if (interruption.interrupt()) {
      dueNanos = now + REPEAT_NANOS;
    }
  }

  /** Stops the interrupts, and returns whether the attempt had expired. */
  boolean end() {
    return interruption.end();
  }
}
