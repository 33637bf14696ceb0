package io.quorate.core.internal.tx.engine;

import io.quorate.core.internal.tx.StoredTrace;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.machine.TxEvent;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import io.quorate.core.tx.runtime.CallScope;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Passes the events and failures of transactions to callers, observers and the quarantine. */
public final class TransactionEvents {
  private final FailureLog failures;
  private final TransactionLog log;
  private final Views views;
  private final LiveTable live;
  private final Quarantine quarantine;
  private final OutcomeWaiters waiters;
  private final Observers observers;
  private final Lifecycle lifecycle;
  private final Logger logger;

  TransactionEvents(
      TransactionLog log,
      Views views,
      LiveTable live,
      Quarantine quarantine,
      OutcomeWaiters waiters,
      Observers observers,
      Lifecycle lifecycle,
      Logger logger) {
    this.log = log;
    this.views = views;
    this.live = live;
    this.quarantine = quarantine;
    this.waiters = waiters;
    this.observers = observers;
    this.lifecycle = lifecycle;
    this.logger = logger;
    this.failures = new FailureLog(logger);
  }

  /** Registers a caller, and releases it if the engine has stopped and will report no outcome. */
  public void addCaller(TxId tx, OutcomeFuture caller) {
    waiters.add(tx, caller);
    if (lifecycle.isStopped()) {
      waiters.completeEach(waiters.lastKnown(tx), List.of(caller));
    }
  }

  void onOutcome(TxId tx, Outcome<byte[]> outcome, @Nullable OutcomeFuture starter) {
    waiters.complete(tx, outcome, starter);
  }

  /**
   * Saves a transaction's status for its waiting callers. The status is computed only if a caller
   * waits.
   */
  void remember(TxId tx, Supplier<Optional<Standing>> standing) {
    if (waiters.hasCallers(tx)) {
      standing.get().map(Views::pending).ifPresent(waiters::remember);
    }
  }

  /**
   * Releases the callers of a transaction whose append was rejected, if the log no longer has it.
   */
  void onNotReloaded(TxId tx) {
    if (log.head(tx).isEmpty()) {
      logger.error(
          "transaction is no longer in the log tx={}; unless another coordinator has finished it,"
              + " check its participants",
          tx);
      waiters.complete(tx, Views.unknown(tx), null);
    }
  }

  void emit(TxEvent event) {
    if (event instanceof TxEvent.Ended) {
      quarantine.forget(event.tx());
    } else if (event instanceof TxEvent.Parked parked) {
      failures.parked(parked);
    }
    observers.emit(event);
  }

  /** Returns the trace context of this thread, if an observer propagates contexts. */
  Optional<String> currentTrace() {
    return observers.hasScopes() ? StoredTrace.current() : Optional.empty();
  }

  /** Enters the trace of the caller that started a transaction, if the log has stored it. */
  @SuppressWarnings("MustBeClosedChecker") // Closed by the caller.
  CallScope.Scope enterTrace(TransactionProtocol<?> protocol, ResumePoint point) {
    Optional<String> trace =
        observers.hasScopes() ? protocol.trace(point.history().getFirst()) : Optional.empty();
    return trace.isEmpty()
        ? Observers.NO_SCOPE
        : StoredTrace.restore(trace.get()).makeCurrent()::close;
  }

  void onHazard(Outcome.Hazard<?> hazard) {
    failures.hazard(hazard);
  }

  /** Lifts the quarantine of a transaction that was resumed successfully. */
  public void onResumed(LiveTransaction<?> resumed) {
    if (quarantine.markResumed(resumed.tx()) && !resumed.isUnfinished()) {
      quarantine.forget(resumed.tx());
    }
  }

  /** Reports {@link Outcome.Pending} to the callers. */
  void onLogUnavailable(TxId tx, RuntimeException cause) {
    logger.warn("log unavailable tx={} cause={}", tx, cause.toString());
    waiters.release(tx);
  }

  /** Quarantines a transaction after a failure that an immediate retry does not solve. */
  void onFailure(TxId tx, Throwable cause) {
    waiters.complete(tx, skip(tx, cause), null);
  }

  /**
   * Quarantines a transaction that could not be loaded. A caller whose start has not been compared
   * with the log yet gets its result from that start. If the transaction has resumed during the
   * load, all callers keep waiting for its outcome.
   */
  public void onLoadFailure(TxId tx, Throwable cause) {
    // Read before the table, because a start sets the first record before it confirms its caller.
    List<OutcomeFuture> confirmed = waiters.confirmed(tx);
    LiveTransaction<?> existing = live.get(tx);
    boolean hasResumed = existing != null && existing.firstRecord() != null;
    waiters.completeEach(skip(tx, cause), hasResumed ? List.of() : confirmed);
  }

  /** Returns the outcome for the callers. */
  private Outcome<byte[]> skip(TxId tx, Throwable cause) {
    if (lifecycle.isStopped()) {
      // The log may have been closed meanwhile: the next engine continues this transaction.
      return waiters.lastKnown(tx);
    }
    boolean expected = cause instanceof UnreadableHistoryException;
    String reason = expected ? String.valueOf(cause.getMessage()) : cause.toString();
    if (quarantine.put(tx, reason, false)) {
      logger.error("transaction skipped tx={} cause={}", tx, reason, expected ? null : cause);
    }
    return cause instanceof UnreadableHistoryException unreadable
        ? views.outcomeOf(tx, unreadable)
        : new Outcome.Parked<>(tx, "", reason, 0);
  }

  /** Lets observers drop their state for a transaction that this process may never continue. */
  public void onHandover(TxId tx) {
    observers.onHandover(tx);
  }
}
