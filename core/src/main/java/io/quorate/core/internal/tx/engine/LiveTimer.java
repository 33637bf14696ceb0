package io.quorate.core.internal.tx.engine;

import io.quorate.core.internal.tx.engine.RuntimePort.Mailbox;
import io.quorate.core.time.Timers;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The timer of one in-memory transaction. If the log reports the transaction as due at the same
 * time, the transaction can leave memory instead of waiting. Accessed only by its jobs.
 */
final class LiveTimer {
  /**
   * From this length on, a wait is reported to observers as a handover. That ends the transaction's
   * tracing span, which cannot be exported while it is open.
   */
  private static final Duration LONG_WAIT = Duration.ofMinutes(1);

  private final Mailbox mailbox;
  private Timers.@Nullable Timer pending;
  private Instant at = Instant.MIN;
  private Duration delay = Duration.ZERO;

  LiveTimer(Mailbox mailbox) {
    this.mailbox = mailbox;
  }

  /** Sets the time of the next wake-up, without starting the timer. */
  void plan(Instant wakeAt, Instant now) {
    at = wakeAt;
    delay = Duration.between(now, wakeAt);
  }

  void start(Runnable task) {
    pending = mailbox.wakeAfter(delay, task);
  }

  boolean isPending() {
    return pending != null;
  }

  boolean isPlannedFor(@Nullable Instant time) {
    return at.equals(time);
  }

  boolean isLongWait() {
    return delay.compareTo(LONG_WAIT) >= 0;
  }

  boolean isWorthEviction() {
    return mailbox.shouldEvictFor(delay);
  }

  void onFired() {
    pending = null;
  }

  void cancel() {
    if (pending != null) {
      pending.cancel();
      pending = null;
    }
  }
}
