package io.quorate.core.tx.runtime;

import io.quorate.core.time.Timers;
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
import io.quorate.core.tx.runtime.LogWriter.Move;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One transaction in memory: processes inputs one at a time, in the order they came, on the virtual
 * thread that delivers one while no other thread is processing. Blocks that thread for appends and
 * nothing else.
 *
 * @param <S> the protocol's state
 */
final class LiveTransaction<S> {

  /** One piece of work, and what to do with it where the transaction has left memory meanwhile. */
  private record Job<S>(Work<S> work, Runnable ifGone) {}

  private interface Work<S> {
    void run(LiveTransaction<S> live)
        throws FencedException, SequenceConflictException, LogFullException;
  }

  private final TransactionRuntime runtime;
  private final TransactionProtocol<S> protocol;
  private final TxId tx;
  private final ConcurrentLinkedQueue<Job<S>> jobs = new ConcurrentLinkedQueue<>();
  private final AtomicInteger jobsLeft = new AtomicInteger();

  // Changed by one job at a time only.
  private volatile @Nullable S state;

  /** The first record, once it is known: a LAZY one may not be in the log for others. */
  private volatile @Nullable LogRecord begun;

  private final LiveCalls<S> calls = new LiveCalls<>(this);
  private @Nullable Instant dueInLog;
  private @Nullable Instant wakeAt;
  private Timers.@Nullable Timer wake;
  private volatile boolean gone;
  private @Nullable Runnable whenQuiet;

  /** The caller whose thread-locals this transaction's threads may have inherited. */
  private @Nullable CompletableFuture<Outcome<byte[]>> starter;

  LiveTransaction(TransactionRuntime runtime, TransactionProtocol<S> protocol, TxId tx) {
    this.runtime = runtime;
    this.protocol = protocol;
    this.tx = tx;
  }

  TransactionRuntime runtime() {
    return runtime;
  }

  boolean isGone() {
    return gone;
  }

  TxId tx() {
    return tx;
  }

  TransactionProtocol<S> protocol() {
    return protocol;
  }

  /** Begins the transaction, or joins the one that has its id, once it {@link #go goes}. */
  static <S> LiveTransaction<S> beginning(
      TransactionRuntime runtime, TransactionProtocol<S> protocol, TxId tx, Start start) {
    LiveTransaction<S> mine = new LiveTransaction<>(runtime, protocol, tx);
    mine.starter = start.caller();
    mine.put(
        live -> {
          CallScope.Scope scope = start.from().enter();
          try {
            if (start.isHere()) {
              live.beginHere(start);
            } else {
              live.begin(start);
            }
          } finally {
            scope.close();
          }
        },
        () -> runtime.beginAgain(protocol, tx, start));
    return mine;
  }

  /**
   * Takes the transaction up from the log, once it {@link #go goes}; {@code quiet} runs when it has
   * no calls out.
   */
  static <S> LiveTransaction<S> recovering(
      TransactionRuntime runtime, TransactionProtocol<S> protocol, TxId tx, Runnable quiet) {
    LiveTransaction<S> mine = new LiveTransaction<>(runtime, protocol, tx);
    mine.put(
        live -> {
          live.whenQuiet = quiet;
          live.reload();
        },
        quiet);
    return mine;
  }

  /** Starts on the job that it was made with, so that no other can come before it. */
  void go(ThreadFactory threads) {
    threads.newThread(this::drain).start();
  }

  /** As {@link #go}, on this thread. */
  void goHere() {
    drain();
  }

  private void beginHere(Start start)
      throws FencedException, SequenceConflictException, LogFullException {
    calls.makeHere(start.caller());
    try {
      begin(start);
      calls.makeAll();
    } finally {
      calls.makeElsewhere();
    }
  }

  private void begin(Start start)
      throws FencedException, SequenceConflictException, LogFullException {
    if (!calls.areMadeHere()) {
      runtime.waits(tx, start.caller());
    }
    Instant written = start.writtenAt();
    try {
      if (written == null) {
        move(busy -> protocol.begin(tx, start.input(), runtime.epoch(), runtime.now(), busy));
      } else {
        settle(protocol.begin(tx, start.input(), runtime.epoch(), written, Map.of()));
      }
      start.begun().run();
    } catch (SequenceConflictException exists) {
      if (isSameStart(protocol, start)) {
        reload();
        answerIfKnown();
      } else {
        leave();
      }
    } catch (IndeterminateException unknown) {
      throw unknown;
    } catch (LogFullException | RuntimeException notBegun) {
      // Bad input, most likely. Nothing was written, so there is no transaction to report.
      if (state != null) {
        throw notBegun;
      }
      refuse(start.caller(), notBegun);
    }
  }

  /** A caller starts it again while it is under way: the same start waits for the same outcome. */
  void joinedBy(TransactionProtocol<?> asked, Start start) {
    LogRecord first = begun;
    if (first != null && Views.difference(asked, first, start.input()) == null) {
      // Without a job, so that callers cannot pile them up. A state is set before it is told.
      runtime.waits(tx, start.caller());
      if (pending().isPresent()) {
        return;
      }
    }
    submit(
        live -> {
          runtime.waits(tx, start.caller());
          if (live.isSameStart(asked, start)) {
            live.answerIfKnown();
          }
        },
        () -> {
          if (begun == null || !start.caller().isDone()) {
            runtime.beginAgain(asked, tx, start);
          }
        });
  }

  /** Its direction and what it waits for, while it is in memory and unfinished; any thread. */
  Optional<Outcome<byte[]>> pending() {
    return standing().map(Standing::outcome).filter(Outcome.Pending.class::isInstance);
  }

  /** Its state while it is in memory; any thread. */
  Optional<Standing> standing() {
    S now = state;
    return now == null || gone ? Optional.empty() : Optional.of(protocol.standing(now));
  }

  /** Whether a start asks for the very transaction that has its id; tells the caller where not. */
  private boolean isSameStart(TransactionProtocol<?> asked, Start start) {
    LogRecord first = begun;
    if (first == null) {
      List<LogRecord> history = runtime.log().read(tx);
      if (history.isEmpty()) {
        // Ended and forgotten a moment ago: the id is free again.
        leave();
        runtime.waitsNoMore(tx, start.caller());
        runtime.beginAgain(asked, tx, start);
        return false;
      }
      first = history.getFirst();
    }
    String differs = Views.difference(asked, first, start.input());
    if (differs != null) {
      runtime.refuse(tx, start.caller(), new ReusedIdException(tx, differs));
    }
    return differs == null;
  }

  /** Callers that join late get the outcome that others got already. */
  private void answerIfKnown() {
    if (!gone) {
      Outcome<byte[]> outcome = protocol.standing(current()).outcome();
      if (!(outcome instanceof Outcome.Pending)) {
        calls.answer(outcome);
        runtime.tell(tx, outcome, null);
      }
    }
  }

  /**
   * Gives the protocol an input.
   *
   * @param told gets the state after it, or why it is not known whether the input was taken
   * @param ifGone runs instead when the transaction has left memory
   */
  void feed(
      Function<Instant, Input> input,
      BiConsumer<@Nullable Standing, @Nullable RuntimeException> told,
      Runnable ifGone) {
    submit(
        live -> {
          boolean taken;
          try {
            taken = live.take(input.apply(runtime.now()));
          } catch (ResolutionRefusedException | RequestRefusedException refused) {
            told.accept(null, refused);
            return;
          } catch (Exception | Error failed) {
            told.accept(null, RequestDispatcher.notTaken(tx, failed));
            throw failed;
          }
          if (taken) {
            told.accept(protocol.standing(live.current()), null);
          } else {
            ifGone.run();
          }
        },
        ifGone);
  }

  private boolean put(Work<S> work, Runnable ifGone) {
    jobs.add(new Job<>(work, ifGone));
    return jobsLeft.getAndIncrement() == 0;
  }

  private void submit(Work<S> work, Runnable ifGone) {
    if (put(work, ifGone)) {
      go(runtime.detached());
    }
  }

  /** Takes the answer to a call that was out, on this thread unless another is processing. */
  void answered(Call call, Verdict verdict, boolean hasReturned) {
    Runnable ifGone =
        () -> {
          S last = state;
          if (hasReturned && last != null && runtime.isStopped()) {
            state = calls.interrupted(last, call);
          }
        };
    if (put(live -> live.calls.answered(call, verdict), ifGone)) {
      drain();
    }
  }

  private void drain() {
    runtime.driving().begin();
    try {
      do {
        Job<S> job = jobs.poll();
        if (job == null) {
          throw new IllegalStateException("no job where one was counted");
        }
        if (!gone && runtime.isStopped()) {
          leave();
          quiet();
        }
        if (gone) {
          job.ifGone().run();
        } else {
          run(job.work());
        }
      } while (jobsLeft.decrementAndGet() > 0);
    } finally {
      runtime.driving().end();
    }
  }

  private void run(Work<S> work) {
    try {
      work.run(this);
      if (!gone && calls.out() == 0 && wake == null && jobsLeft.get() == 1) {
        // Only an operator can continue it, and no request is waiting.
        leave();
      }
    } catch (LogUnavailableException | IndeterminateException away) {
      leave();
      runtime.logAway(tx, away);
    } catch (FencedException fenced) {
      leave();
      runtime.fenced(fenced);
    } catch (SequenceConflictException | LogFullException | RuntimeException | Error broken) {
      leave();
      runtime.broken(tx, broken);
    }
    if (gone || calls.out() == 0) {
      quiet();
    }
  }

  /** False where the transaction has left memory before the input could be given to it. */
  boolean take(Input input) throws FencedException, SequenceConflictException, LogFullException {
    S before = current();
    try {
      move(stepping(input));
    } catch (SequenceConflictException overtaken) {
      // Another process has written, an operator's for example: read the transaction again, then
      // take the input.
      reload();
      if (gone) {
        return false;
      }
      answerIfKnown();
      move(stepping(input));
    }
    if (!gone && (input instanceof Input.Cancel || input instanceof Input.Tick)) {
      calls.cancelUnwanted(before);
    }
    return true;
  }

  private Move<S> stepping(Input input) {
    S current = current();
    return busy -> protocol.step(current, input, busy);
  }

  private void reload() throws FencedException, SequenceConflictException, LogFullException {
    List<LogRecord> history = runtime.log().read(tx);
    if (history.isEmpty()) {
      leave();
      return;
    }
    Move<S> recovery = TransactionLoader.recovery(runtime, protocol, history);
    starter = null;
    calls.detach();
    begun = history.getFirst();
    state = null;
    dueInLog = history.getLast().due();
    CallScope.Scope trace = TransactionLoader.enterTrace(protocol, history);
    try {
      move(recovery);
    } finally {
      trace.close();
    }
    if (!gone) {
      runtime.recovery().takenUp(tx);
    }
  }

  private void refuse(CompletableFuture<Outcome<byte[]>> caller, Exception why) {
    leave();
    runtime.refuse(tx, caller, why);
  }

  private void move(Move<S> move)
      throws FencedException, SequenceConflictException, LogFullException {
    try {
      settle(runtime.writer().write(tx, move));
    } catch (UnreadableHistoryException unreadable) {
      leave();
      runtime.broken(tx, unreadable);
    }
  }

  private void settle(Transition<S> transition) {
    state = transition.next();
    if (transition.records().isEmpty() && transition.effects().isEmpty()) {
      return;
    }
    if (!transition.records().isEmpty()) {
      dueInLog = transition.records().getLast().due();
      LogRecord first = transition.records().getFirst();
      begun = first.seq() == 0 ? first : begun;
    }
    sleep();
    wakeAt = null;
    transition.effects().forEach(this::perform);
    // Only now: whether it can leave memory depends on all effects.
    if (wakeAt != null) {
      wakeAt(wakeAt);
    }
  }

  private void perform(Effect effect) {
    switch (effect) {
      case Effect.Start(Call call) -> calls.start(call);
      case Effect.WakeAt(Instant at) -> wakeAt = at;
      case Effect.GoOn() -> {
        boolean unused = put(live -> live.take(new Input.Tick(runtime.now())), () -> {});
      }
      case Effect.Answer(Outcome<byte[]> outcome) -> {
        if (outcome instanceof Outcome.Hazard<byte[]> hazard) {
          FailureLog.hazard(hazard);
        }
        calls.answer(outcome);
        runtime.tell(tx, outcome, starter);
      }
      case Effect.Emit(TxEvent event) -> runtime.emit(event);
    }
  }

  private void wakeAt(Instant at) {
    Duration pause = Duration.between(runtime.now(), at);
    if (calls.out() == 0
        && jobsLeft.get() == 1 // No other job is waiting.
        && at.equals(dueInLog)
        && pause.compareTo(runtime.config().putAsideAfter()) > 0) {
      leave();
      return;
    }
    wake =
        runtime.after(
            pause,
            () ->
                submit(
                    live -> {
                      live.wake = null;
                      live.take(new Input.Tick(runtime.now()));
                    },
                    () -> {}));
  }

  private void sleep() {
    Timers.Timer armed = wake;
    wake = null;
    if (armed != null) {
      armed.cancel();
    }
  }

  /** Leaves memory: the next access reads it from the log. */
  private void leave() {
    if (!gone) {
      gone = true;
      sleep();
      runtime.drop(this);
    }
  }

  private void quiet() {
    Runnable hook = whenQuiet;
    whenQuiet = null;
    if (hook != null) {
      hook.run();
    }
  }

  S current() {
    S current = state;
    if (current == null) {
      throw new IllegalStateException("transaction " + tx + " has no state yet");
    }
    return current;
  }
}
