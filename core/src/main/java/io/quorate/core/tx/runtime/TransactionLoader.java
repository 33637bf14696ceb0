package io.quorate.core.tx.runtime;

import io.quorate.core.internal.tx.StoredTrace;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.machine.Recovery;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.machine.Transition;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Brings transactions from the log into the memory of the runtime that has their protocol. */
final class TransactionLoader {
  /** After a single crash, recovery costs no additional write. */
  private static final int SUSPECT_AFTER_EPOCHS = 2;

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
    return load(asked, tx, quiet, also, /* handsOver= */ false);
  }

  /**
   * As {@link #load}, for the recovery loop. A transaction of another runtime is left to the loop
   * of that runtime, which keeps to its own limits.
   */
  static void loadDue(TransactionRuntime asked, TxId tx, Runnable quiet) {
    boolean unused = load(asked, tx, quiet, loaded -> {}, /* handsOver= */ true);
  }

  private static boolean load(
      TransactionRuntime asked,
      TxId tx,
      Runnable quiet,
      Consumer<LiveTransaction<?>> also,
      boolean handsOver) {
    List<LogRecord> history = asked.log().read(tx);
    if (history.isEmpty()) {
      asked.recovery().forget(tx);
      quiet.run();
      return false;
    }
    TransactionProtocol<?> protocol;
    try {
      protocol = asked.views().reader(history);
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
      if (handsOver) {
        runtime.recovery().revisit(tx);
        runtime.nudge();
        quiet.run();
        return false;
      }
    }
    LiveTransaction<?> mine = LiveTransaction.recovering(runtime, protocol, tx, quiet);
    LiveTransaction<?> other = runtime.admit(mine);
    if (other != null) {
      quiet.run();
      also.accept(other);
    } else {
      also.accept(mine);
      mine.go(runtime.detached());
    }
    return true;
  }

  /** The transition that recovers a transaction from its records. */
  static <S> LogWriter.Move<S> recovery(
      TransactionRuntime runtime, TransactionProtocol<S> protocol, List<LogRecord> history) {
    long lastWriter = runtime.log().head(history.getFirst().tx()).map(TxHead::epoch).orElse(0L);
    long epochsSince = runtime.epoch().number() - lastWriter;
    Recovery recovery = new Recovery(history, runtime.epoch(), runtime.now(), epochsSince != 0);
    return busy -> {
      Transition<S> recovered =
          epochsSince < SUSPECT_AFTER_EPOCHS
              ? protocol.recover(recovery, busy)
              : protocol.recoverSuspect(recovery, busy);
      protocol.requireReadable(recovered.next());
      return recovered;
    };
  }

  /** Enters the caller's trace, for a transaction that was enlisted and has not run yet. */
  @SuppressWarnings("MustBeClosedChecker") // Closed by the caller.
  static CallScope.Scope enterTrace(TransactionProtocol<?> protocol, List<LogRecord> history) {
    Optional<String> trace =
        history.size() == 1 ? protocol.trace(history.getFirst()) : Optional.empty();
    return trace.isEmpty()
        ? Observers.NOTHING
        : StoredTrace.restore(trace.get()).makeCurrent()::close;
  }

  private static boolean isOfAnotherKind(TransactionRuntime runtime, LogRecord begin) {
    try {
      return runtime.shared().of(ProtocolId.of(begin).family()).isEmpty();
    } catch (RuntimeException namesNoProtocol) {
      return false;
    }
  }
}
