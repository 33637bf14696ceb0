package io.quorate.saga;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.Standing;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts a saga's state into the {@link Standing} and {@link Outcome} that callers and operators
 * see.
 */
final class SagaStanding {
  private SagaStanding() {}

  static <I> Standing of(SagaState<I> state) {
    if (state.ledger().ended() != null) {
      return ofEnded(state);
    }
    List<Standing.Branch> branches = new ArrayList<>();
    for (Step<I, ?> step : state.definition().steps()) {
      branches.add(branch(state, step.name(), step.kind(), state.definition().after(step.name())));
    }
    for (Step<I, ?> gone : state.retired().values()) {
      branches.add(branch(state, gone.name(), gone.kind(), Set.of()));
    }
    if (state.definition().shape().onEnd() != null) {
      branches.add(onEnd(state));
    }
    return new Standing(direction(state), branches, outcome(state));
  }

  /**
   * Describes an ended saga from its records, because its definition may have changed or been
   * removed.
   */
  private static Standing ofEnded(SagaState<?> state) {
    Map<String, Standing.Branch> branches = new LinkedHashMap<>();
    for (SagaFact.Outline step : state.ledger().began().outline()) {
      branches.put(step.step(), branch(state, step.step(), step.kind(), step.after()));
    }
    if (state.ledger().isEnding()) {
      branches.put(Step.ON_END, onEnd(state));
    }
    for (String name : state.ledger().steps().keySet()) {
      Step<?, ?> gone = state.retired().get(name);
      StepKind kind = gone == null ? StepKind.COMPENSATABLE : gone.kind();
      branches.computeIfAbsent(name, retired -> branch(state, retired, kind, Set.of()));
    }
    Outcome.Direction direction =
        state.ledger().forward() ? Outcome.Direction.FORWARD : Outcome.Direction.BACKWARD;
    return new Standing(
        state.ledger().abandoned() == null ? direction : Outcome.Direction.UNDECIDED,
        List.copyOf(branches.values()),
        outcome(state));
  }

  private static Standing.Branch onEnd(SagaState<?> state) {
    Set<String> last = new HashSet<>();
    for (SagaFact.Outline step : state.ledger().began().outline()) {
      last.add(step.step());
      last.removeAll(step.after());
    }
    return branch(state, Step.ON_END, StepKind.RETRIABLE, last);
  }

  private static Standing.Branch branch(
      SagaState<?> state, String step, StepKind kind, Set<String> after) {
    StepState known = state.step(step);
    boolean isQueued =
        state.isQueued(step) && state.ledger().forward(step) && state.ledger().ended() == null;
    return new Standing.Branch(
        step,
        after,
        kind == StepKind.COMPENSATABLE,
        isQueued ? Standing.State.RUNNING : standing(known, state.inFlight().get(step)),
        known.attempts(),
        known.detail());
  }

  private static Standing.State standing(StepState known, @Nullable Call call) {
    if (call != null) {
      return call.ref().phase() == Phase.CANCEL ? Standing.State.UNDOING : Standing.State.RUNNING;
    }
    return switch (known.status()) {
      case IDLE -> known.mayHaveRun() ? Standing.State.RUNNING : Standing.State.IDLE;
      case DONE -> Standing.State.DONE;
      case REFUSED -> Standing.State.REFUSED;
      case DOUBTFUL -> Standing.State.UNDOING;
      case UNDONE -> Standing.State.UNDONE;
      case PARKED, PARKED_UNDO -> Standing.State.PARKED;
      case CONFLICT -> Standing.State.CONFLICT;
    };
  }

  private static Outcome.Direction direction(SagaState<?> state) {
    if (!state.ledger().forward()) {
      return Outcome.Direction.BACKWARD;
    }
    return state.isCommitted() ? Outcome.Direction.FORWARD : Outcome.Direction.UNDECIDED;
  }

  /** Returns the outcome to report to callers in this state. */
  static <I> Outcome<byte[]> outcome(SagaState<I> state) {
    SagaLedger ledger = state.ledger();
    SagaFact.Abandoned abandoned = ledger.abandoned();
    if (abandoned != null) {
      return new Outcome.Hazard<>(state.tx(), leftBehind(ledger, abandoned));
    }
    if (ledger.ended() != null) {
      String why = ledger.undoing();
      return ledger.ended()
          ? new Outcome.Done<>(state.tx(), SagaResults.encode(ledger))
          : new Outcome.Undone<>(state.tx(), why == null ? "" : why);
    }
    List<String> facts = new ArrayList<>();
    Outcome.Parked<byte[]> parked = null;
    boolean conflict = false;
    for (var entry : ledger.steps().entrySet()) {
      StepState step = entry.getValue();
      facts.add("%s: %s %s".formatted(entry.getKey(), step.status(), step.detail()).strip());
      conflict |= step.is(StepState.Status.CONFLICT);
      if (parked == null && step.needsOperator()) {
        parked = new Outcome.Parked<>(state.tx(), entry.getKey(), step.detail(), step.attempts());
      }
    }
    if (conflict) {
      return new Outcome.Hazard<>(state.tx(), facts);
    }
    return parked != null
        ? parked
        : new Outcome.Pending<>(state.tx(), direction(state), SagaPlan.waitingFor(state));
  }

  /** Lists the steps of an abandoned saga that have, or may have, an effect. */
  private static List<String> leftBehind(SagaLedger ledger, SagaFact.Abandoned abandoned) {
    List<String> facts =
        new ArrayList<>(List.of("abandoned by " + abandoned.by() + ": " + abandoned.why()));
    Set<String> running = ledger.mayBeRunning();
    boolean mayHaveLostResults =
        ledger.forward() && ledger.began().durability() == Durability.START_DURABLE;
    Set<String> names = new LinkedHashSet<>(ledger.steps().keySet());
    for (SagaFact.Outline step : ledger.began().outline()) {
      if (step.role().hasEffect()
          && !ledger.flow(step.step()).isSkipped()
          && !ledger.isGated(step.step())) {
        names.add(step.step());
      } else {
        names.remove(step.step());
      }
    }
    for (String name : names) {
      StepState step = ledger.step(name);
      if (!step.hasNoEffect()) {
        facts.add(name + ": " + step.status());
      } else if (step.is(StepState.Status.IDLE)
          && (running.contains(name)
              || step.mayHaveRun()
              || mayHaveLostResults
              || name.equals(Step.ON_END))) {
        facts.add(name + ": may have run");
      }
    }
    return facts;
  }
}
