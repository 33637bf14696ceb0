package io.quorate.core.tx.runtime;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import java.util.List;
import java.util.function.Consumer;

/** Brings transactions from the log into the memory of the runtime that has their protocol. */
final class TransactionLoader {
  private TransactionLoader() {}

  /**
   * Loads a transaction unless it is in memory.
   *
   * @param quiet runs when it has no calls out, at once where it is not loaded here
   * @param also gets the transaction before it can leave memory again
   * @return false where it cannot be loaded
   */
  static boolean load(
      TransactionRuntime asked, TxId tx, Runnable quiet, Consumer<LiveTransaction<?>> also) {
    List<LogRecord> history = asked.log().read(tx);
    if (history.isEmpty()) {
      asked.recovery().forget(tx);
      quiet.run();
      return false;
    }
    TransactionProtocol<?> protocol;
    try {
      protocol = asked.views().reader(history.getFirst());
    } catch (UnreadableHistoryException unreadable) {
      if (isOfAnotherKind(asked, history.getFirst()) && asked.recovery().whySetAside(tx) == null) {
        // Logged only at the next attempt: the coordinator of that kind may be about to open.
        boolean unused = asked.recovery().setAside(tx, unreadable.getMessage() + " yet");
      } else {
        asked.broken(tx, unreadable);
      }
      quiet.run();
      return false;
    }
    TransactionRuntime runtime = asked.shared().of(protocol.id().family()).orElse(asked);
    if (!runtime.protocols().families().contains(protocol.id().family())) {
      quiet.run(); // Its runtime has stopped a moment ago.
      return false;
    }
    if (!runtime.equals(asked)) {
      asked.recovery().forget(tx);
    }
    LiveTransaction<?> mine = LiveTransaction.recovering(runtime, protocol, tx, quiet);
    LiveTransaction<?> other = runtime.admit(mine);
    if (other != null) {
      quiet.run();
      also.accept(other);
    } else {
      also.accept(mine);
      mine.go();
    }
    return true;
  }

  private static boolean isOfAnotherKind(TransactionRuntime runtime, LogRecord begin) {
    try {
      return runtime.shared().of(ProtocolId.of(begin).family()).isEmpty();
    } catch (RuntimeException namesNoProtocol) {
      return false;
    }
  }
}
