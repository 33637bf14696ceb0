package io.quorate.saga;

import io.quorate.core.internal.tx.CallbackFailures;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.Transition;
import io.quorate.core.tx.machine.TxEvent;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a saga does next, given what is known. Looks only at the state and the time, never
 * at how they came about, so that a recovered saga continues exactly as a live one would.
 *
 * <p>Forward, a step starts once all it waits for is done; backward, a step is undone once all that
 * waited for it leave nothing behind. The saga ends when nothing is left to do.
 */
final class SagaPlan<I> {
  private final SagaTransitionBuilder<I> turn;
  private final Map<String, TxId> busyLocks;
  private final boolean probes;

  /**
   * @param busyLocks locks just found held by others, with their holders: waited for, not asked for
   * @param probes see {@link SagaWaits#advance}
   */
  SagaPlan(SagaTransitionBuilder<I> turn, Map<String, TxId> busyLocks, boolean probes) {
    this.probes = probes;
    this.turn = turn;
    this.busyLocks = busyLocks;
  }

  /** Returns whether the log keeps a message that this release refuses. */
  boolean storesMessages() {
    return probes;
  }

  Transition<SagaState<I>> advance() {
    if (turn.state().ledger().ended() != null) {
      return turn.finish(null, false);
    }
    new SagaWaits<>(turn, this).dropRetired();
    checkDeadline();
    if (turn.state().ledger().isEnding() || goForward() || goBackward()) {
      end();
    }
    if (turn.state().ledger().ended() != null) {
      return turn.finish(null, false);
    }
    Instant wakeAt = wakeAt();
    boolean stuck = isStuck();
    if (stuck && !turn.state().parked()) {
      turn.answer(SagaStanding.outcome(turn.state()));
    }
    return turn.finish(stuck ? null : wakeAt, stuck);
  }

  private void checkDeadline() {
    SagaState<I> state = turn.state();
    Instant deadline = state.ledger().began().deadline();
    if (deadline != null && !turn.now().isBefore(deadline) && mayTurnBack()) {
      decide("deadline of %s passed".formatted(deadline));
    }
  }

  /** Whether a deadline or a caller may still undo the saga. */
  boolean mayTurnBack() {
    SagaState<I> state = turn.state();
    return state.ledger().forward()
        && state.ledger().ended() == null
        && !state.replaying()
        && !state.pastNoReturn();
  }

  /** The step has refused, or may not run: what is done has to be undone. */
  void refuse(Step<I, ?> step, String reason) {
    turn.note(new SagaFact.Refused(step.name(), reason));
    if (turn.state().ledger().forward()) {
      decide(step.name() + " refused: " + reason);
    }
  }

  void decide(String why) {
    List<String> doubtful = List.copyOf(turn.state().doubtful());
    turn.note(new SagaFact.Decided(why, doubtful));
    turn.waitForNothing();
    turn.emit(new TxEvent.Decided(turn.tx(), false, why));
  }

  /** Starts the steps that are ready, and returns whether all steps are done. */
  private boolean goForward() {
    boolean allDone = true;
    SagaLists<I> lists = new SagaLists<>(turn);
    for (Step<I, ?> step : turn.state().definition().steps()) {
      String name = step.name();
      if (!turn.state().ledger().forward()) {
        return false;
      }
      boolean isNext =
          turn.state().step(name).is(StepState.Status.IDLE) && turn.state().prerequisitesDone(name);
      if (isNext && lists.needsItems(step)) {
        lists.compute(step.list().orElseThrow());
        return goForward();
      }
      // An item that has begun continues, even if a new release has lowered the parallelism.
      if (isNext && (lists.admits(step) || !turn.state().isGated(name)) && isSelected(step)) {
        if (!step.role().hasEffect()) {
          new SagaWaits<>(turn, this).advance(step, probes);
        } else if (isReady(name) && hasLock(step)) {
          callOrExpire(step, Phase.TRY);
        }
      }
      if (!turn.state().step(name).is(StepState.Status.DONE)) {
        allDone = false;
        lists.count(step);
      }
    }
    return allDone && turn.state().inFlight().isEmpty();
  }

  /** Returns whether the step runs. Evaluates and records its condition the first time. */
  private boolean isSelected(Step<I, ?> step) {
    SagaState<I> state = turn.state();
    if (!state.isGated(step.name())) {
      return true;
    }
    try {
      boolean runs = step.isSelected(state.contextOf(step.name()), state.requireInput());
      Optional<String> unused = runs ? step.lockFor(state.requireInput()) : Optional.empty();
      turn.note(new SagaFact.Selected(step.name(), runs));
      return runs;
    } catch (Throwable failed) {
      turn.park(
          step.name(), Phase.TRY, 0, "the condition failed: " + CallbackFailures.printable(failed));
      return false;
    }
  }

  /** Returns whether the step waits for neither a call nor a time. */
  boolean isReady(String step) {
    return !turn.state().inFlight().containsKey(step) && !isLater(turn.state().notBefore(step));
  }

  private void callOrExpire(Step<I, ?> step, Phase phase) {
    StepFlow flow = turn.state().ledger().flow(step.name());
    String ambiguity = flow.names().ambiguity(phase);
    if (ambiguity != null) {
      turn.park(step.name(), phase, 0, ambiguity);
    } else if (flow.until() == null) {
      turn.call(step.name(), phase, step.timeout());
    } else {
      new SagaReply<>(turn, this)
          .takeMessage(step, phase, new Verdict.Unknown("no reply within " + step.waitTime()));
    }
  }

  /** Runs {@code onEnd} if there is one, and then ends the saga. */
  private void end() {
    Step<I, ?> onEnd = turn.state().definition().shape().onEnd();
    if (onEnd == null || turn.state().step(Step.ON_END).is(StepState.Status.DONE)) {
      boolean isDone = turn.state().ledger().forward();
      turn.note(new SagaFact.Ended(isDone));
      turn.emit(new TxEvent.Ended(turn.tx(), isDone));
      turn.answer(SagaStanding.outcome(turn.state()));
      return;
    }
    if (!turn.state().ledger().isEnding()) {
      turn.note(new SagaFact.Selected(Step.ON_END, true));
    }
    if (turn.state().step(Step.ON_END).is(StepState.Status.IDLE) && isReady(Step.ON_END)) {
      turn.call(Step.ON_END, Phase.TRY, onEnd.timeout());
    }
  }

  /** Whether the step's lock, if it has one, is held or taken by this turn's record. */
  private boolean hasLock(Step<I, ?> step) {
    if (!step.locks() || turn.state().step(step.name()).locked()) {
      return true;
    }
    SagaState.LockWait wait = turn.state().lockWaits().get(step.name());
    if (wait != null && isLater(wait.retryAt())) {
      return false;
    }
    String lock;
    try {
      lock = step.lockFor(turn.state().requireInput()).orElseThrow();
    } catch (IllegalArgumentException failed) {
      // Failing the transition instead would also drop the result of the previous step.
      turn.waitForLock(step.name(), null);
      turn.park(step.name(), Phase.TRY, 0, String.valueOf(failed.getMessage()));
      return false;
    }
    TxId holder = busyLocks.get(lock);
    if (holder != null) {
      if (SagaLocks.waitedEnough(turn, step)) {
        refuse(step, "lock %s is held by %s".formatted(lock, holder));
      } else {
        SagaLocks.waitFor(turn, step, lock, holder);
      }
      return false;
    }
    turn.lock(step.name(), lock);
    return true;
  }

  /** Starts the compensations that are ready, and returns whether the saga is completely undone. */
  private boolean goBackward() {
    SagaState<I> start = turn.state();
    if (start.ledger().forward()) {
      return false;
    }
    List<Step<I, ?>> steps = start.definition().steps();
    boolean left = !start.inFlight().isEmpty();
    SagaLists<I> lists = new SagaLists<>(turn);
    steps.stream().filter(this::isBusy).forEach(lists::count);
    for (Step<I, ?> step : steps.reversed()) {
      boolean wasBusy = isBusy(step);
      left |=
          wasBusy || lists.admits(step)
              ? undo(step)
              : !turn.state().step(step.name()).leavesNothing();
      if (!wasBusy && isBusy(step)) {
        lists.count(step);
      } else if (wasBusy && !isBusy(step) && step.parallelism() > 1) {
        return goBackward(); // It was parked, which leaves room for an item that this pass has
        // skipped.
      }
    }
    for (Step<I, ?> gone : start.retired().values()) {
      left |= undo(gone);
    }
    return !left;
  }

  /** Undoes the step if it is its turn; returns whether anything of it is left to be done. */
  private boolean undo(Step<I, ?> step) {
    SagaState<I> state = turn.state();
    StepState known = state.step(step.name());
    if (known.leavesNothing()) {
      return false;
    }
    if (isNextToUndo(state, step.name()) && isReady(step.name())) {
      if (!state.callsParticipant(step)) {
        turn.note(new SagaFact.Undone(step.name()));
        return false;
      }
      callOrExpire(step, Phase.CANCEL);
    }
    return true;
  }

  /** Whether the step needs a compensation, and nothing is left of the steps that came after it. */
  static boolean isNextToUndo(SagaState<?> state, String step) {
    SagaShape<?> shape = state.definition().shape();
    Set<String> later = state.retired().containsKey(step) ? shape.names() : shape.before(step);
    return state.step(step).needsUndo()
        && later.stream()
            .allMatch(
                name -> state.step(name).leavesNothing() && !state.inFlight().containsKey(name));
  }

  /** Returns whether the step has a call in flight, or waits to repeat one or for its reply. */
  private boolean isBusy(Step<I, ?> step) {
    return turn.state().inFlight().containsKey(step.name())
        || turn.state().notBefore(step.name()) != null;
  }

  private boolean isLater(@Nullable Instant at) {
    return at != null && at.isAfter(turn.now());
  }

  private @Nullable Instant wakeAt() {
    SagaState<I> state = turn.state();
    Instant deadline = state.ledger().began().deadline();
    Instant earliest = deadline != null && mayTurnBack() ? deadline : null;
    for (String step : state.ledger().steps().keySet()) {
      Instant notBefore = state.notBefore(step);
      // An expired wait remains only while a step that a migration has put before it is unfinished.
      boolean isHeldBack = state.ledger().flow(step).until() != null && !isLater(notBefore);
      if (notBefore != null
          && !state.inFlight().containsKey(step)
          && !isHeldBack
          && !isUndoBlocked(step)) {
        earliest = earlier(earliest, notBefore);
      }
    }
    for (SagaState.LockWait wait : state.lockWaits().values()) {
      earliest = earlier(earliest, wait.retryAt());
    }
    for (Instant poll : state.polls().values()) {
      earliest = earlier(earliest, poll);
    }
    return earliest;
  }

  /** A migration can move a compensation that has begun behind others, which then come first. */
  private boolean isUndoBlocked(String step) {
    return !turn.state().ledger().forward(step) && !isNextToUndo(turn.state(), step);
  }

  private static Instant earlier(@Nullable Instant a, Instant b) {
    return a == null || b.isBefore(a) ? b : a;
  }

  /** Nothing is in flight or waits for time; only an operator can continue it. */
  private boolean isStuck() {
    SagaState<I> state = turn.state();
    if (!state.inFlight().isEmpty() || !state.lockWaits().isEmpty() || !state.polls().isEmpty()) {
      return false;
    }
    boolean person = false;
    for (var entry : state.ledger().steps().entrySet()) {
      StepState step = entry.getValue();
      // A timer or signal may take weeks, and must not keep the saga off the operators' list
      // meanwhile.
      boolean awaitsReply =
          state.ledger().flow(entry.getKey()).until() != null
              && state.definitionOf(entry.getKey()).role() == StepRole.REQUEST;
      if ((step.retryAt() != null || awaitsReply) && !isUndoBlocked(entry.getKey())) {
        return false;
      }
      person |= step.needsPerson();
    }
    return person;
  }

  /** The steps whose calls are out or are to be made again, for people. */
  static List<String> waitingFor(SagaState<?> state) {
    Set<String> steps = new LinkedHashSet<>(state.inFlight().keySet());
    steps.addAll(state.polls().keySet());
    steps.addAll(state.lockWaits().keySet());
    state
        .ledger()
        .steps()
        .forEach(
            (name, step) -> {
              boolean isNext =
                  state.ledger().forward(name) ? state.mayRun(name) : isNextToUndo(state, name);
              if (isNext || step.retryAt() != null) {
                steps.add(name);
              }
            });
    return List.copyOf(steps);
  }
}
