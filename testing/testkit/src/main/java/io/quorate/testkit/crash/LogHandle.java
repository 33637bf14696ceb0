package io.quorate.testkit.crash;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TransactionLog;
import java.util.List;
import java.util.Set;

/** One coordinator process's handle on the log. Not thread-safe. */
interface LogHandle {

  /** Returns the log that the coordinator uses. */
  TransactionLog log();

  /** Returns the prefix of this run's transaction IDs. */
  String prefix();

  /** Returns the records to append in place of the given ones. */
  default List<LogRecord> toWrite(List<LogRecord> records) {
    return records;
  }

  /**
   * Returns the number of this process's volatile appends: those that are not yet durable and that
   * a crash could lose.
   */
  int volatileAppends();

  /**
   * Simulates a crash of the process.
   *
   * @param kept the number of volatile appends that survive, oldest first
   * @return the handle for the next process
   */
  LogHandle crash(int kept);

  /** Opens the log for another process while this one is paused. No appends are lost. */
  LogHandle pause();

  /**
   * Returns the locks that a transaction holds, or an empty set if the log does not expose them.
   */
  Set<String> locks(TxId tx);

  /** Releases the resources of this run. */
  void end();
}
