package io.quorate.core.tx.runtime;

import io.quorate.core.internal.Internal;
import io.quorate.core.internal.tx.engine.Views;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.machine.TransactionProtocol;
import java.util.List;
import java.util.Optional;

/**
 * Reads transactions of a log without holding it. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class TransactionReader {
  private final Views views;

  /** Reads by these protocols. */
  public TransactionReader(TransactionLog log, List<? extends TransactionProtocol<?>> protocols) {
    List<TransactionProtocol<?>> all = List.copyOf(protocols);
    views = new Views(log, Epoch.NONE, () -> all, false);
  }

  /** What is durably known of a transaction; empty where the log does not know the id. */
  public Optional<Outcome<byte[]>> outcome(TxId tx) {
    return views.outcome(tx, false, protocol -> false);
  }

  /**
   * Checks that a start asks for the very transaction that has its id.
   *
   * @param history the records under that id
   * @throws ReusedIdException when they are of another definition or input, or cannot be seen
   */
  public static void requireSame(
      TransactionProtocol<?> protocol, TxId tx, List<LogRecord> history, byte[] input) {
    Views.requireSame(protocol, tx, history, input);
  }
}
