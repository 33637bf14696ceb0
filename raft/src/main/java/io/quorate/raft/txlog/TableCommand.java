package io.quorate.raft.txlog;

import io.quorate.core.tx.log.LogRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The commands of a {@link TransactionTable}. Each carries a timestamp from the proposer's {@link
 * LogClock}, because a deterministic state machine cannot read a clock itself.
 */
sealed interface TableCommand {

  /** Returns the proposer's timestamp. The table's time is the highest timestamp applied so far. */
  Instant reading();

  /** Acquires the next epoch. */
  record Acquire(Instant reading, String owner, Duration lease, TableLimits limits)
      implements TableCommand {}

  /** Extends the lease of an epoch. */
  record Renew(Instant reading, long epoch) implements TableCommand {}

  /** Releases the lease of an epoch. */
  record Release(Instant reading, long epoch) implements TableCommand {}

  /**
   * Appends records.
   *
   * @param records one or more, of one transaction, consecutive, none after an END
   */
  record Append(Instant reading, long epoch, List<LogRecord> records) implements TableCommand {}

  /** Advances the time, without any other effect. */
  record Tick(Instant reading) implements TableCommand {}
}
