package io.quorate.testkit.log;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.log.TransactionLog;
import java.time.Duration;

/** Shared by the groups of contract tests: the log under test and the ways to open it again. */
interface LogPromises {

  /**
   * The lease duration for most tests, long enough to expire only if the test advances the clock.
   */
  Duration LEASE = Duration.ofMinutes(10);

  LogHome home();

  /** The log that is open now. */
  TransactionLog log();

  /** Closes the log and opens it again. */
  TransactionLog reopen();

  /** Crashes the log and opens it again. */
  TransactionLog crashAndReopen();

  /** Opens one more log on the same storage; closed after the test. */
  TransactionLog openAnother();

  /** Returns the number of appends in the contention tests. */
  int contendedAppends();

  /** Acquires a new epoch of the current log for the default owner. */
  default Epoch acquire() {
    return acquire("node-1");
  }

  default Epoch acquire(String owner) {
    try {
      return log().acquire(owner, LEASE);
    } catch (io.quorate.core.tx.log.EpochHeldException held) {
      throw new AssertionError("no other owner should hold the log", held);
    }
  }
}
