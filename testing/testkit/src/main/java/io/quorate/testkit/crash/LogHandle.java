package io.quorate.testkit.crash;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TransactionLog;
import java.util.List;
import java.util.Set;

/** The log as one coordinator process has it open. Not thread-safe. */
interface LogHandle {

  /** What the coordinator sees. */
  TransactionLog log();

  /** What the ids of this run's transactions begin with. */
  String prefix();

  /** Records as they are appended. */
  default List<LogRecord> toWrite(List<LogRecord> records) {
    return records;
  }

  /** How many appends of this process a crash now could lose. */
  int volatileAppends();

  /**
   * The process dies.
   *
   * @param kept how many volatile appends survive, from the oldest
   * @return the log for the next process
   */
  LogHandle crash(int kept);

  /** Another process opens the log while this one is paused, and loses nothing. */
  LogHandle pause();

  /** The names of the locks that a transaction holds, where that can be seen. */
  Set<String> locks(TxId tx);

  /** Nothing more happens in this run. */
  void end();
}
