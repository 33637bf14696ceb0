package io.quorate.core.internal.tx.ownership;

import io.quorate.core.time.Ticker;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Decides when a replica looks for stranded transactions, which it owns in the log but does not
 * have in memory. An audit runs after each failure, and once per lease, because a write that seemed
 * to fail can still commit later.
 *
 * <p>A complete audit reads the running transactions of all replicas, and every version of them
 * that a snapshot retains. On a healthy replica, most audits therefore read only what has become
 * due since the previous one. Only the claim loop calls {@link #next}; any thread may call the
 * rest.
 *
 * <p>Under a long snapshot, each replica thus reads all old versions about twice in two minutes,
 * and about every 10 s after a failure, or while members change or sagas are resumed. A job in the
 * transaction's mailbox decides whether it is stranded. That job runs after any load for the same
 * token, and releasing an older token has no effect.
 */
final class AuditSchedule {
  /** The number of complete audits after a sign of trouble, and of partial ones in a row. */
  static final int AUDITS = 12;

  private final Ticker ticker;
  private final InstantSource clock;
  private final Duration lease;
  private final AtomicInteger completeAuditsLeft = new AtomicInteger(1);
  private volatile long dueAtNanos;
  private int partialAudits;
  private Instant previous = Instant.EPOCH;

  AuditSchedule(Ticker ticker, InstantSource clock, Duration lease) {
    this.ticker = ticker;
    this.clock = clock;
    this.lease = lease;
    dueAtNanos = ticker.nanos();
  }

  /** Schedules a complete audit for the next turn. */
  void onFailure() {
    expectStranded();
    dueAtNanos = ticker.nanos();
  }

  /** Makes the following audits complete. */
  void expectStranded() {
    completeAuditsLeft.set(AUDITS);
  }

  /** Returns the earliest due time that an audit must cover now, or empty if none is scheduled. */
  Optional<Instant> next() {
    if (ticker.nanos() - dueAtNanos < 0) {
      return Optional.empty();
    }
    dueAtNanos = ticker.nanos() + lease.toNanos();
    boolean isComplete =
        completeAuditsLeft.getAndUpdate(left -> Math.max(0, left - 1)) > 0
            || partialAudits == AUDITS;
    partialAudits = isComplete ? 0 : partialAudits + 1;
    Instant from = isComplete ? Instant.MIN : previous.minus(lease);
    previous = clock.instant();
    return Optional.of(from);
  }
}
