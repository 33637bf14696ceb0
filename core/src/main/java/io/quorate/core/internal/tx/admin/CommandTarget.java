package io.quorate.core.internal.tx.admin;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.runtime.TransactionView;
import io.quorate.core.tx.search.TxQuery;
import io.quorate.core.tx.search.VersionUsage;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The operations of the public {@code Operator} that the HTTP API, the console and the actuator
 * share.
 */
public interface CommandTarget {
  /** Returns the details of a transaction, or empty if it is unknown. */
  Optional<TransactionView> show(TxId tx);

  /** Resolves a branch that is waiting for an operator. */
  Standing resolve(TxId tx, Resolution resolution);

  /** Marks a saga step as done, with its encoded result. */
  Standing takeAsDone(TxId tx, String branch, byte[] result, String by, String why);

  /** Sends an encoded value to a saga step that awaits a signal. */
  Standing signal(TxId tx, String branch, byte[] value, String by, String why);

  /** Requests a rollback, which has no effect after the point of no return. */
  Standing cancel(TxId tx, String by, String why);

  /** Gives a waiting saga step another end time. */
  Standing moveTimer(TxId tx, String branch, Instant until, String by, String why);

  /**
   * Ends a saga whose definition is no longer registered, without completing or compensating it.
   */
  Standing abandon(TxId tx, String by, String why);

  /** Retries the parked transactions of a search, and returns their number. */
  int retryAll(TxQuery query, String by, String why);

  /** Counts the log's unfinished transactions by version. */
  List<VersionUsage> inventory();

  /** Returns whether the coordinator has this version, or a migration from it. */
  boolean canRun(ProtocolId definition);

  /** Returns whether the coordinator is responsible for a protocol family. */
  boolean coordinates(String family);
}
