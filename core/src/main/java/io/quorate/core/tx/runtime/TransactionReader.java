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
 * Reads the outcomes of transactions without acquiring their log. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class TransactionReader {
  private final Views views;

  /** Creates a reader that interprets records with the given protocols. */
  public TransactionReader(TransactionLog log, List<? extends TransactionProtocol<?>> protocols) {
    List<TransactionProtocol<?>> all = List.copyOf(protocols);
    views = new Views(log, Epoch.NONE, () -> all, false);
  }

  /** Returns the durable outcome of a transaction so far, or empty if the ID is unknown. */
  public Optional<Outcome<byte[]>> outcome(TxId tx) {
    return views.outcome(tx, false, protocol -> false);
  }

  /**
   * Checks that a repeated start has the same definition and input as the stored transaction.
   *
   * @param history the stored records with that ID
   * @throws ReusedIdException if the definition or input differs, or {@code history} is empty
   */
  public static void requireSame(
      TransactionProtocol<?> protocol, TxId tx, List<LogRecord> history, byte[] input) {
    Views.requireSame(protocol, tx, history, input);
  }
}
