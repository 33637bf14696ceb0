package io.quorate.core.internal.tx.ownership;

import io.quorate.core.internal.tx.engine.Engine;
import io.quorate.core.internal.tx.engine.LiveTable;
import io.quorate.core.internal.tx.engine.LiveTransaction;
import io.quorate.core.internal.tx.engine.Ownership;
import io.quorate.core.internal.tx.engine.Quarantine;
import io.quorate.core.internal.tx.engine.ResumePoint;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import io.quorate.core.tx.runtime.RuntimePort.Context;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Loads transactions from a log that this process owns into the engine that has their protocol. */
final class TransactionLoader {
  /**
   * The number of epochs without progress after which a transaction is suspected of crashing the
   * process, so that its calls are recorded before they are made. With a value of two, recovery
   * after a single crash needs no such writes.
   */
  private static final int SUSPECT_AFTER_EPOCHS = 2;

  private final LiveTable live;
  private final Quarantine quarantine;
  private final TransactionLog log;
  private final Engine engine;
  private final SharedEpoch shared;

  TransactionLoader(TransactionLog log, Engine engine, SharedEpoch shared) {
    this.log = log;
    this.engine = engine;
    this.shared = shared;
    live = engine.live();
    quarantine = engine.quarantine();
  }

  /** Implements {@link Ownership#load}. */
  boolean loadForRequest(TxId tx, Consumer<LiveTransaction<?>> onLoaded) {
    return load(tx, null, () -> {}, onLoaded, other -> other.load(tx, onLoaded));
  }

  /**
   * Loads a transaction for the recovery loop. A transaction of another engine is left to the loop
   * of that engine, which applies its own limits.
   *
   * @param head its head, if the caller has read it
   * @param onIdle runs when it has no calls in flight, or immediately if it is not loaded here
   */
  void loadDue(TxId tx, @Nullable TxHead head, Runnable onIdle) {
    Predicate<Ownership> handOver =
        other -> {
          other.retryLater(tx);
          other.nudge();
          return false;
        };
    if (!load(tx, head, onIdle, loaded -> {}, handOver)) {
      onIdle.run();
    }
  }

  /** Implements {@link Ownership#reload}. */
  Optional<ResumePoint> read(TxId tx) {
    List<LogRecord> history = log.read(tx);
    return history.isEmpty() ? Optional.empty() : Optional.of(resumePoint(history, null));
  }

  private boolean load(
      TxId tx,
      @Nullable TxHead head,
      Runnable onIdle,
      Consumer<LiveTransaction<?>> onLoaded,
      Predicate<Ownership> handOver) {
    while (true) {
      LiveTable.Ticket ticket = live.beginLoad(tx);
      try {
        List<LogRecord> history = log.read(tx);
        TransactionProtocol<?> protocol = protocolOf(tx, history);
        if (protocol == null) {
          return false;
        }
        String family = protocol.id().family();
        if (!engine.protocols().families().contains(family)) {
          quarantine.forget(tx);
          Engine other = shared.of(family).orElse(null);
          return other != null && handOver.test(other.ownership());
        }
        LiveTransaction<?> loaded = engine.resuming(protocol, resumePoint(history, head), onIdle);
        LiveTransaction<?> admitted = live.admit(loaded, ticket);
        if (admitted != null) {
          onLoaded.accept(admitted);
          if (admitted.equals(loaded)) {
            loaded.runAsync(Context.DETACHED);
          } else {
            deferTo(admitted);
            onIdle.run();
          }
          return true;
        }
      } finally {
        live.endLoad(tx, ticket);
      }
    }
  }

  /**
   * Finishes a load that has found the transaction in memory. That instance may belong to a start
   * that will be rejected, or may have resumed before an earlier load failed. It therefore either
   * lifts the quarantine or, if it is evicted first, has the load repeated.
   */
  private void deferTo(LiveTransaction<?> existing) {
    if (needsLoad(existing)) {
      existing.submit(
          () -> engine.events().onResumed(existing),
          () -> {
            if (needsLoad(existing)) {
              engine.ownership().retryLater(existing.tx());
            }
          });
    }
  }

  private boolean needsLoad(LiveTransaction<?> existing) {
    return existing.firstRecord() == null || quarantine.contains(existing.tx());
  }

  /** Returns {@code null} if the history is empty, or unreadable and therefore quarantined. */
  private @Nullable TransactionProtocol<?> protocolOf(TxId tx, List<LogRecord> history) {
    if (history.isEmpty()) {
      quarantine.forget(tx);
      return null;
    }
    try {
      return engine.views().reader(history);
    } catch (UnreadableHistoryException unreadable) {
      if (isOfAnotherKind(history.getFirst()) && shared.quarantineReason(tx) == null) {
        // Quarantine the transaction without logging an error, because the coordinator for its
        // protocol family may be about to open. The error is logged if the next attempt fails too.
        quarantine.put(tx, unreadable.getMessage() + " yet", false);
      } else {
        engine.events().onLoadFailure(tx, unreadable);
      }
      return null;
    }
  }

  private ResumePoint resumePoint(List<LogRecord> history, @Nullable TxHead head) {
    LogRecord last = history.getLast();
    long lastWriter =
        head != null && head.seq() == last.seq()
            ? head.epoch()
            : log.head(last.tx()).map(TxHead::epoch).orElse(0L);
    long epochsSince = engine.epoch().number() - lastWriter;
    return new ResumePoint(
        history, engine.epoch(), epochsSince != 0, epochsSince >= SUSPECT_AFTER_EPOCHS);
  }

  private boolean isOfAnotherKind(LogRecord begin) {
    try {
      return shared.of(ProtocolId.of(begin).family()).isEmpty();
    } catch (RuntimeException namesNoProtocol) {
      return false;
    }
  }
}
