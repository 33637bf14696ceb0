package io.quorate.core.internal.tx.engine;

import io.quorate.core.internal.tx.LazyStart;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.log.FencedException;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.runtime.CallScope;
import io.quorate.core.tx.runtime.CoordinatorStoppedException;
import io.quorate.core.tx.runtime.ReusedIdException;
import io.quorate.core.tx.runtime.RuntimePort.Context;
import java.util.List;

/**
 * Handles a caller's request to start a transaction, called a <i>start</i> below. If the ID is new,
 * the transaction begins. If it exists with the same definition and input, the caller waits for the
 * existing transaction's outcome; otherwise the request is rejected.
 */
final class StartHandler {
  private final LiveTable table;
  private final Lifecycle lifecycle;
  private final Ownership ownership;
  private final TransactionEvents events;
  private final TransactionLog log;
  private final Epoch epoch;
  private final Views views;
  private final OutcomeWaiters waiters;
  private final RequestDispatcher requests;
  private final LiveTransaction.Collaborators collaborators;

  StartHandler(
      TransactionLog log,
      Epoch epoch,
      Views views,
      OutcomeWaiters waiters,
      RequestDispatcher requests,
      LiveTransaction.Collaborators collaborators) {
    this.log = log;
    this.epoch = epoch;
    this.views = views;
    this.waiters = waiters;
    this.requests = requests;
    this.collaborators = collaborators;
    table = collaborators.table();
    lifecycle = collaborators.lifecycle();
    ownership = collaborators.ownership();
    events = collaborators.events();
  }

  void run(Start start, Context context) {
    CoordinatorStoppedException stopped = lifecycle.stopCause();
    if (stopped != null) {
      waiters.fail(start.tx(), start.caller(), stopped);
      return;
    }
    // If the caller has written the first record itself, it used the epoch from Engine.epoch(), so
    // the transaction must continue under that epoch.
    Epoch token = start.writtenAt() == null ? ownership.epochForNew() : epoch;
    LiveTransaction<?> created =
        new LiveTransaction<>(collaborators, start.protocol(), start.tx(), token);
    // Queued before the transaction is visible, so that no other job can precede it.
    created.enqueue(() -> beginInScope(start, created), () -> retry(start));
    LiveTransaction<?> existing = table.putIfAbsent(created);
    if (existing != null) {
      attach(start, existing);
    } else if (start.isInline()) {
      created.runOnCallerThread();
    } else {
      created.runAsync(created.isPoolable() ? Context.POOLED : context);
    }
  }

  /** Repeats the start, from a thread that may belong to another caller. */
  private void retry(Start start) {
    run(start.forRetry(), Context.DETACHED);
  }

  private void beginInScope(Start start, LiveTransaction<?> live)
      throws FencedException, SequenceConflictException, LogFullException {
    CallScope.Scope scope = start.from().enter();
    try {
      if (start.isInline()) {
        live.calls().enterInlineMode(start.caller());
      } else {
        events.addCaller(start.tx(), start.caller());
      }
      begin(start, live);
      live.calls().runInline();
    } finally {
      live.calls().leaveInlineMode();
      scope.close();
    }
  }

  private void begin(Start start, LiveTransaction<?> live)
      throws FencedException, SequenceConflictException, LogFullException {
    try {
      // Registered first, so that the caller knows of the start before its first call is made.
      var unused = live.durableStart.thenRun(start.caller()::onStarted);
      live.begin(start);
      forceOnDemand(start);
      start.begun().run();
    } catch (SequenceConflictException exists) {
      resumeExisting(start, live);
    } catch (IndeterminateException | FencedException notRejected) {
      throw notRejected;
    } catch (Throwable notBegun) {
      if (live.hasState()) {
        throw notBegun;
      }
      // Bad input, most likely. Nothing was written, so there is no transaction to report.
      waiters.remove(start.tx(), start.caller());
      live.evict();
      waiters.fail(start.tx(), start.caller(), notBegun);
    }
  }

  /** Reports the start to its caller as soon as the transaction in memory has made it durable. */
  private void confirm(Start start, LiveTransaction<?> live) {
    var unused = live.durableStart.thenRun(start.caller()::onStarted);
    forceOnDemand(start);
  }

  private void forceOnDemand(Start start) {
    OutcomeFuture caller = start.caller();
    if (!caller.started.isDone() && start.protocol() instanceof LazyStart protocol) {
      caller.isStartLazy = true;
      var unused =
          caller.startNeeded.thenRun(
              () -> collaborators.port().execute(Context.DETACHED, () -> force(start, protocol)));
    }
  }

  private void force(Start start, LazyStart protocol) {
    try {
      var unused =
          requests.dispatch(start.tx(), protocol::force).thenRun(start.caller()::onStarted);
    } catch (RuntimeException stoppedOrUnavailable) {
      // The start stays unconfirmed, which the caller reports.
    }
  }

  private void resumeExisting(Start start, LiveTransaction<?> live)
      throws FencedException, SequenceConflictException, LogFullException {
    ResumePoint point = ownership.reload(start.tx()).orElse(null);
    if (point == null) {
      awaitOwner(start, live);
    } else if (acceptOrReject(start, point.history())) {
      live.resume(point);
      live.reportOutcomeIfKnown();
    } else {
      live.evict();
    }
  }

  /** Leaves the caller waiting for a transaction that this engine may not resume. */
  private void awaitOwner(Start start, LiveTransaction<?> live) {
    live.calls().leaveInlineMode();
    List<LogRecord> history = log.read(start.tx());
    if (history.isEmpty()) {
      retryAfterExpiry(start, live);
      return;
    }
    if (acceptOrReject(start, history)) {
      start.caller().onStarted();
      Outcome<byte[]> outcome = views.standing(start.tx(), history).outcome();
      if (outcome instanceof Outcome.Pending<byte[]> pending) {
        waiters.remember(pending);
      } else {
        waiters.complete(start.tx(), outcome, null);
      }
    }
    live.evict();
  }

  private void attach(Start start, LiveTransaction<?> live) {
    if (matchesFirstRecord(start, live)) {
      confirm(start, live);
      // Register the caller without queuing a job, so that repeated starts cannot fill the
      // mailbox. The caller cannot miss the outcome, because a state is published before its
      // outcome is reported.
      events.addCaller(start.tx(), start.caller());
      if (live.isPending()) {
        return;
      }
    }
    live.submit(
        () -> attachInJob(start, live),
        () -> {
          if (live.firstRecord() == null || !start.caller().isDone()) {
            retry(start);
          }
        });
  }

  private static boolean matchesFirstRecord(Start start, LiveTransaction<?> live) {
    LogRecord first = live.firstRecord();
    return first != null
        && Views.difference(start.protocol(), List.of(first), start.input()) == null;
  }

  private void attachInJob(Start start, LiveTransaction<?> live) {
    events.addCaller(start.tx(), start.caller());
    LogRecord first = live.firstRecord();
    // The later records are needed if a migration has converted the input.
    List<LogRecord> stored = matchesFirstRecord(start, live) ? List.of() : log.read(start.tx());
    List<LogRecord> history = stored.isEmpty() && first != null ? List.of(first) : stored;
    if (history.isEmpty()) {
      retryAfterExpiry(start, live);
    } else if (acceptOrReject(start, history)) {
      confirm(start, live);
      live.reportOutcomeIfKnown();
    }
  }

  /** Starts again because the log has just purged the transaction, which frees its ID. */
  private void retryAfterExpiry(Start start, LiveTransaction<?> live) {
    waiters.remove(start.tx(), start.caller());
    live.evict();
    retry(start);
  }

  /** Returns whether the start matches this history, and fails the caller if it does not. */
  private boolean acceptOrReject(Start start, List<LogRecord> history) {
    String difference = Views.difference(start.protocol(), history, start.input());
    if (difference != null) {
      waiters.fail(start.tx(), start.caller(), new ReusedIdException(start.tx(), difference));
    }
    return difference == null;
  }
}
