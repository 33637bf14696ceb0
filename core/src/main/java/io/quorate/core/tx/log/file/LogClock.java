package io.quorate.core.tx.log.file;

import io.quorate.core.time.Ticker;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.wal.WalException;
import java.time.Duration;
import java.time.Instant;

/**
 * The log's clock. It reads the wall clock once, and then advances with monotonic time.
 *
 * <p>{@link #now} never goes backwards, even if the process crashes and the wall clock is set back
 * before the restart. A durable record with timestamp {@code t} permits the clock to return times
 * up to the ceiling {@code t + AHEAD}, and after a crash the clock resumes no earlier than that. A
 * busy log raises the ceiling with its ordinary appends; an idle one writes at most one TIME record
 * per {@link #AHEAD}.
 */
final class LogClock {
  /** How far {@link #now} may run ahead of the timestamp of the last durable record. */
  static final Duration AHEAD = Duration.ofSeconds(1);

  /** How close to the ceiling a record's timestamp must be to raise it. */
  private static final Duration RAISE_WITHIN = AHEAD.minus(AHEAD.dividedBy(4));

  /** Writes a TIME record and waits until it is durable. */
  interface Mark {
    void write(Instant time);
  }

  private final Ticker ticker;
  private final Mark mark;
  private final Instant base;
  private final long baseNanos;
  private final Object extending = new Object();

  /** The ceiling that was recovered when the log was opened. */
  private final Instant floor;

  /** The latest time that {@link #now} may return. Never below {@link #floor}. */
  private volatile Instant ceiling;

  /**
   * Creates a clock that starts at the later of {@code floor} and {@code wall}.
   *
   * @param floor an upper bound on the times returned before the restart; {@link Instant#MIN} for a
   *     new log
   * @param wall the current wall-clock time
   */
  LogClock(Ticker ticker, Instant floor, Instant wall, Mark mark) {
    this.ticker = ticker;
    this.floor = floor;
    this.ceiling = floor;
    this.base = wall.isAfter(floor) ? wall : floor;
    this.baseNanos = ticker.nanos();
    this.mark = mark;
  }

  /**
   * Returns the time regardless of the ceiling, for timestamping records and checking due times.
   */
  Instant reading() {
    return base.plusNanos(ticker.nanos() - baseNanos);
  }

  /** Raises the ceiling after a record with this timestamp has become durable. */
  void recorded(Instant time) {
    // Raised in coarse steps, so that appenders rarely contend for the lock.
    if (time.plus(RAISE_WITHIN).isAfter(ceiling)) {
      raise(time.plus(AHEAD));
    }
  }

  private void raise(Instant allowed) {
    synchronized (extending) {
      if (allowed.isAfter(ceiling)) {
        ceiling = allowed;
      }
    }
  }

  /** Returns the current time. If the log cannot be written, the clock stops at the ceiling. */
  Instant now() {
    Instant now = reading();
    if (!now.isAfter(ceiling)) {
      return now;
    }
    synchronized (extending) {
      try {
        if (now.isAfter(ceiling)) {
          mark.write(now);
          ceiling = now.plus(AHEAD);
        }
        return now;
      } catch (WalException | LogUnavailableException unavailable) {
        return ceiling.equals(Instant.MIN) ? base : ceiling;
      }
    }
  }

  /** Whether the ceiling was raised since the log was opened. */
  boolean wasUsed() {
    return ceiling.isAfter(floor);
  }
}
