package io.quorate.core.internal.tx.engine;

import io.quorate.core.internal.tx.PooledCalls;
import io.quorate.core.internal.tx.engine.LogWriter.TransitionFactory;
import io.quorate.core.time.Timers;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.FencedException;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.Effect;
import io.quorate.core.tx.machine.Input;
import io.quorate.core.tx.machine.RequestRefusedException;
import io.quorate.core.tx.machine.ResolutionRefusedException;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.machine.Transition;
import io.quorate.core.tx.machine.TxEvent;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import io.quorate.core.tx.runtime.CallScope;
import io.quorate.core.tx.runtime.RuntimePort;
import io.quorate.core.tx.runtime.RuntimePort.Context;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One transaction in memory. Each input is a job in its mailbox, which computes a transition,
 * appends its records and then performs its effects. Only jobs change the fields; the volatile ones
 * may be read by any thread. An evicted instance is never reused.
 *
 * @param <S> the protocol's state
 */
public final class LiveTransaction<S> {
  /** Work that has exclusive access to the transaction. A failure evicts the transaction. */
  public interface Job {
    /** Does the work. */
    void run() throws FencedException, SequenceConflictException, LogFullException;
  }

  /** The parts of an engine that all of its transactions use. */
  record Collaborators(
      RuntimePort port,
      LogWriter writer,
      InstantSource clock,
      Lifecycle lifecycle,
      TransactionEvents events,
      LiveTable table,
      Ownership ownership) {}

  /**
   * From this length on, a wait is reported to observers as a handover. That ends the transaction's
   * tracing span, which cannot be exported while it is open.
   */
  private static final Duration LONG_WAIT = Duration.ofMinutes(1);

  private final LogWriter writer;
  private final InstantSource clock;
  private final Lifecycle lifecycle;
  private final TransactionEvents events;
  private final LiveTable table;
  private final Ownership ownership;
  private final TransactionProtocol<S> protocol;
  private final TxId tx;
  private final RuntimePort.Mailbox mailbox;
  private final LiveCalls<S> calls;

  /** The fencing token of this transaction's appends and calls. */
  private volatile Epoch epoch;

  /**
   * The first record, against which repeated starts are compared. It is cached because a {@code
   * LAZY} record is written asynchronously and may not be readable from the log yet.
   */
  private volatile @Nullable LogRecord firstRecord;

  /** Completes when the first record is known to be durable. */
  final CompletableFuture<Boolean> durableStart = new CompletableFuture<>();

  private volatile @Nullable S state;

  /**
   * The latest state that is known to be durable. It lags behind {@link #state} after {@code LAZY}
   * appends, which a crash can lose.
   */
  private volatile @Nullable S durableState;

  /**
   * Whether eviction has begun. It is set before the status is saved for the waiting callers, so
   * that a caller that arrives later does not wait on this instance.
   */
  private volatile boolean isEvicting;

  private volatile boolean evicted;
  private @Nullable Instant dueInLog;
  private boolean isUnfinished;
  private boolean isHistoryComplete;
  private Timers.@Nullable Timer timer;
  private Instant timerAt = Instant.MIN;
  private Duration timerDelay = Duration.ZERO;
  private @Nullable Runnable onIdle;

  /** The caller whose thread-locals this transaction's threads may have inherited. */
  private @Nullable OutcomeFuture starter;

  LiveTransaction(Collaborators with, TransactionProtocol<S> protocol, TxId tx, Epoch epoch) {
    this.writer = with.writer();
    this.clock = with.clock();
    this.lifecycle = with.lifecycle();
    this.events = with.events();
    this.table = with.table();
    this.ownership = with.ownership();
    this.protocol = protocol;
    this.tx = tx;
    this.epoch = epoch;
    this.mailbox = with.port().newMailbox(tx);
    this.calls = new LiveCalls<>(with.port(), events, this);
  }

  /** Implements {@link Engine#resuming}. */
  static <S> LiveTransaction<S> resuming(
      Collaborators with, TransactionProtocol<S> protocol, ResumePoint point, Runnable onIdle) {
    LiveTransaction<S> live =
        new LiveTransaction<>(with, protocol, point.history().getFirst().tx(), point.epoch());
    live.onIdle = onIdle;
    live.enqueue(() -> live.resume(point), () -> {});
    return live;
  }

  /** Returns the transaction ID. */
  public TxId tx() {
    return tx;
  }

  /** Returns the fencing token with which this process began or took over the transaction. */
  public Epoch epoch() {
    return epoch;
  }

  /** Returns the transaction's state machine. */
  public TransactionProtocol<S> protocol() {
    return protocol;
  }

  Instant now() {
    return clock.instant();
  }

  LiveCalls<S> calls() {
    return calls;
  }

  /** Returns its first record, or {@code null} before it has begun or resumed. */
  public @Nullable LogRecord firstRecord() {
    return firstRecord;
  }

  boolean isEvicted() {
    return evicted;
  }

  boolean isPoolable() {
    return protocol instanceof PooledCalls pooled && pooled.isPoolable(tx);
  }

  boolean hasState() {
    return state != null;
  }

  S state() {
    S current = state;
    if (current == null) {
      throw new IllegalStateException("transaction " + tx + " has no state yet");
    }
    return current;
  }

  /** Returns the current standing, or empty before the first transition and after eviction. */
  Optional<Standing> standing() {
    S current = state;
    return current == null || evicted ? Optional.empty() : Optional.of(protocol.standing(current));
  }

  boolean isPending() {
    return !isEvicting && standing().map(Standing::outcome).orElse(null) instanceof Outcome.Pending;
  }

  /**
   * Saves the transaction's status for its waiting callers, if the decision to commit or roll back
   * is durable. Callers that are released without an outcome then still learn the decision.
   */
  void rememberDecision() {
    events.remember(
        tx,
        () ->
            Optional.ofNullable(durableState)
                .map(protocol::standing)
                .filter(durable -> durable.direction() != Outcome.Direction.UNDECIDED));
  }

  /**
   * Queues a job, and returns whether the caller must run the mailbox.
   *
   * @param ifEvicted runs instead of the job if the transaction has been evicted by then
   */
  boolean enqueue(Job job, Runnable ifEvicted) {
    return mailbox.add(() -> execute(job, ifEvicted));
  }

  /** Runs the queued jobs in the background. */
  public void runAsync(Context context) {
    mailbox.drainAsync(context);
  }

  void runOnCallerThread() {
    mailbox.drain();
  }

  /** Queues a job like {@link #enqueue}, and runs it in the background. */
  public void submit(Job job, Runnable ifEvicted) {
    if (enqueue(job, ifEvicted)) {
      runAsync(Context.DETACHED);
    }
  }

  /**
   * Submits an input from a caller or an operator.
   *
   * @param result receives either the standing after the input or the failure
   */
  public void request(
      Function<Instant, Input> input,
      BiConsumer<@Nullable Standing, @Nullable RuntimeException> result,
      Runnable ifEvicted) {
    submit(
        () -> {
          boolean applied;
          try {
            applied = step(input.apply(now()));
          } catch (ResolutionRefusedException | RequestRefusedException refused) {
            result.accept(null, refused);
            return;
          } catch (Throwable failed) {
            result.accept(null, RequestDispatcher.requestFailure(tx, failed));
            throw failed;
          }
          if (applied) {
            result.accept(protocol.standing(state()), null);
          } else {
            ifEvicted.run();
          }
        },
        ifEvicted);
  }

  /** Processes the verdict of a call, on this thread unless another job is running. */
  void onReply(Call call, Verdict verdict, boolean hasReturned) {
    Runnable ifEvicted =
        () -> {
          S last = state;
          if (hasReturned && last != null && lifecycle.isStopped()) {
            state = calls.recordInterrupted(writer, last, call);
          }
        };
    if (enqueue(() -> calls.finish(call, verdict), ifEvicted)) {
      runOnCallerThread();
    }
  }

  private void execute(Job job, Runnable ifEvicted) {
    if (lifecycle.isStopped()) {
      evict();
    }
    if (evicted) {
      notifyIdle();
      ifEvicted.run();
      return;
    }
    try {
      job.run();
      if (timer != null) {
        evictIfWaitingInLog();
      } else if (isIdle()) {
        // No call or timer is pending: the transaction has ended, or waits for an external
        // request.
        evictIdle();
      }
    } catch (LogUnavailableException | IndeterminateException unavailable) {
      evict();
      events.onLogUnavailable(tx, unavailable);
      ownership.retryLater(tx);
    } catch (FencedException fenced) {
      evict();
      lifecycle.fenced(fenced);
    } catch (Throwable failed) {
      evict();
      events.onFailure(tx, failed);
    }
    if (evicted || calls.isIdle()) {
      notifyIdle();
    }
  }

  /** Makes the first transition. Like all methods below, it must be called from a job. */
  void begin(Start start) throws FencedException, SequenceConflictException, LogFullException {
    starter = start.caller();
    Instant writtenAt = start.writtenAt();
    if (writtenAt == null) {
      Optional<String> trace = events.currentTrace();
      commit(
          busy ->
              trace.isEmpty()
                  ? protocol.begin(tx, start.input(), epoch, now(), busy)
                  : protocol.beginTraced(tx, start.input(), epoch, now(), busy, trace.get()));
    } else {
      apply(protocol.begin(tx, start.input(), epoch, writtenAt, Map.of()));
    }
  }

  /** Replaces the state with the one that the protocol recovers from the log. */
  void resume(ResumePoint point)
      throws FencedException, SequenceConflictException, LogFullException {
    starter = null;
    calls.detach();
    epoch = point.epoch();
    firstRecord = point.history().getFirst();
    durableStart.complete(true);
    state = null;
    trackLastRecord(point.history().getLast(), !point.afterCrash());
    CallScope.Scope trace = events.enterTrace(protocol, point);
    try {
      commit(point.recovery(protocol, now()));
    } finally {
      trace.close();
    }
    // A transaction that was evicted because it waits in the log has resumed too.
    if (!evicted || isEvicting) {
      events.onResumed(this);
    }
  }

  /** Applies an input. Returns false if the transaction was evicted before that was possible. */
  public boolean step(Input input)
      throws FencedException, SequenceConflictException, LogFullException {
    S before = state();
    TransitionFactory<S> next = busy -> protocol.step(state(), input, busy);
    try {
      commit(next);
    } catch (SequenceConflictException conflict) {
      // Another process, such as an operator's, has appended to this transaction.
      Optional<ResumePoint> point = ownership.reload(tx);
      if (point.isPresent()) {
        resume(point.get());
      } else {
        evict();
        events.onNotReloaded(tx);
      }
      if (evicted) {
        return false;
      }
      reportOutcomeIfKnown();
      commit(next);
    }
    if (!evicted && (input instanceof Input.Cancel || input instanceof Input.Tick)) {
      calls.cancelUnwanted(before);
    }
    return true;
  }

  private void commit(TransitionFactory<S> factory)
      throws FencedException, SequenceConflictException, LogFullException {
    try {
      apply(writer.write(tx, epoch, factory));
    } catch (UnreadableHistoryException unreadable) {
      evict();
      events.onFailure(tx, unreadable);
    }
  }

  /** Publishes the state and performs the effects of a transition whose records are appended. */
  private void apply(Transition<S> transition) {
    boolean isDurable =
        transition.records().isEmpty()
            ? state == null
            : transition.records().getLast().force() == LogRecord.Force.FORCED;
    state = transition.next();
    if (isDurable) {
      durableState = state;
      durableStart.complete(true);
    }
    if (transition.records().isEmpty() && transition.effects().isEmpty()) {
      return;
    }
    if (!transition.records().isEmpty()) {
      trackLastRecord(transition.records().getLast(), true);
      LogRecord first = transition.records().getFirst();
      if (first.seq() == 0) {
        firstRecord = first;
      }
    }
    cancelTimer();
    Instant wakeAt = null;
    for (Effect effect : transition.effects()) {
      switch (effect) {
        case Effect.Start(Call call) -> calls.start(call);
        case Effect.WakeAt(Instant at) -> wakeAt = at;
        case Effect.GoOn() -> submit(() -> step(new Input.Tick(now())), () -> {});
        case Effect.Answer(Outcome<byte[]> outcome) -> report(outcome);
        case Effect.Emit(TxEvent event) -> events.emit(event);
      }
    }
    // Schedule the wake-up last. Doing so may evict an idle transaction, and the other effects
    // determine whether it is idle.
    if (wakeAt != null) {
      scheduleWakeUp(wakeAt);
    }
  }

  private void trackLastRecord(LogRecord last, boolean isComplete) {
    dueInLog = last.due();
    isUnfinished = last.kind() != LogRecord.Kind.END;
    isHistoryComplete = isComplete;
  }

  /** Returns whether this instance has begun or resumed the transaction, and has not ended it. */
  public boolean isUnfinished() {
    return isUnfinished;
  }

  /**
   * Returns whether the history is known to lack no {@code LAZY} records. This is false from a
   * recovery after a crash until the next append.
   */
  public boolean isHistoryComplete() {
    return isHistoryComplete;
  }

  private void report(Outcome<byte[]> outcome) {
    if (outcome instanceof Outcome.Hazard<byte[]> hazard) {
      events.onHazard(hazard);
    }
    calls.completeInlineCaller(outcome);
    events.onOutcome(tx, outcome, starter);
  }

  /** Reports an outcome that was reached before the present callers attached. */
  void reportOutcomeIfKnown() {
    if (!evicted) {
      Outcome<byte[]> outcome = protocol.standing(state()).outcome();
      if (!(outcome instanceof Outcome.Pending)) {
        calls.completeInlineCaller(outcome);
        events.onOutcome(tx, outcome, null);
      }
    }
  }

  private boolean isIdle() {
    return calls.isIdle() && !mailbox.hasBacklog();
  }

  /** Evicts the transaction if the log will report it as due when its timer would fire. */
  private void evictIfWaitingInLog() {
    if (isIdle() && timerAt.equals(dueInLog)) {
      if (timerDelay.compareTo(LONG_WAIT) >= 0) {
        events.onHandover(tx);
      }
      if (mailbox.shouldEvictFor(timerDelay)) {
        evictIdle();
      }
    }
  }

  private void scheduleWakeUp(Instant at) {
    timerAt = at;
    timerDelay = Duration.between(now(), at);
    evictIfWaitingInLog();
    if (!evicted) {
      timer = mailbox.wakeAfter(timerDelay, () -> submit(this::onTimer, () -> {}));
    }
  }

  private void onTimer() throws FencedException, SequenceConflictException, LogFullException {
    timer = null;
    step(new Input.Tick(now()));
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }

  /**
   * Evicts a transaction that has ended or is waiting, after saving its status for waiting callers.
   */
  private void evictIdle() {
    isEvicting = true;
    events.remember(tx, this::standing);
    remove();
  }

  /** Removes the transaction from memory, so that the next access loads it. Idempotent. */
  public void evict() {
    if (!evicted) {
      rememberDecision();
      remove();
    }
  }

  private void remove() {
    if (!evicted) {
      evicted = true;
      cancelTimer();
      table.remove(this);
      ownership.onEvicted(this);
    }
  }

  private void notifyIdle() {
    Runnable callback = onIdle;
    onIdle = null;
    if (callback != null) {
      callback.run();
    }
  }
}
