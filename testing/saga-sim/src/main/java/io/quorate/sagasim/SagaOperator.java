package io.quorate.sagasim;

import io.quorate.core.internal.tx.console.Timeline;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.Resolution.Action;
import io.quorate.core.tx.runtime.Operator;
import io.quorate.saga.SagaCoordinator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Repairs the parked steps of one saga, as the runbook describes, and perhaps abandons it. With
 * {@link Variations#decidesRollbacks}, the operator is impatient, and tries decisions whether or
 * not the console offers them.
 */
record SagaOperator(Simulation sim, SagaChecker checker) {
  /** Until this time into a run, a wait that has timed out may be restarted. */
  private static final Duration RETRY_PERIOD = Duration.ofMinutes(3);

  void schedule() {
    if (checker.hasOperator) {
      visit();
    }
    if (sim.events.random.chance(0.2)) {
      sim.cluster.request(sim.events.millis(0, Scenario.FAULTY_MILLIS), this::abandon);
    }
  }

  private void visit() {
    if (troubledStep().isPresent()) {
      sim.cluster.request(Duration.ZERO, this::repair);
    }
    sim.events.after(
        isImpatient() ? sim.events.millis(200, 3_000) : sim.events.millis(1_000, 12_000),
        this::visit);
  }

  private boolean isImpatient() {
    return sim.scenario.variations().decidesRollbacks() && sim.events.hasFaults();
  }

  private Optional<Timeline.Node> troubledStep() {
    return checker.timeline().nodes().stream()
        .filter(node -> node.actions().contains(Timeline.Action.RETRY))
        .filter(node -> isParked(node) || isImpatient())
        .findFirst();
  }

  private static boolean isParked(Timeline.Node step) {
    return step.state() == Timeline.State.PARKED || step.state() == Timeline.State.CONFLICT;
  }

  private boolean repair(Replica replica) {
    troubledStep().ifPresent(step -> repair(replica, step));
    return true;
  }

  private void repair(Replica replica, Timeline.Node step) {
    Operator operator = replica.coordinator(SagaCoordinator.class).operator();
    boolean wasForward = checker.phase() == Phase.TRY;
    Action action =
        isImpatient() && sim.events.random.chance(0.6)
            ? decideImpatiently(step.name())
            : decide(step.name());
    sim.events.note(
        replica.process.name, Occurrence.REPAIR, checker.tx + " " + action + " " + step.name());
    try {
      if (action == Action.TAKE_AS_DONE) {
        operator.takeAsDone(
            checker.tx, step.name(), new Payload(1, "by hand").encode(), "operator", "checked");
      } else {
        operator.resolve(checker.tx, new Resolution(step.name(), action, "operator", "checked"));
      }
    } catch (IllegalArgumentException | IllegalStateException refused) {
      // The saga has moved on, or only another release can run it. The next visit tries again.
      sim.events.note(
          replica.process.name, "not-repaired", checker.tx + " " + refused.getMessage());
      return;
    }
    if (!isParked(step)) {
      sim.events.count(Occurrence.RETRYING_RESOLVED);
    }
    if (wasForward && (action == Action.UNDO || action == Action.TAKE_AS_UNDONE)) {
      sim.events.count(Occurrence.OPERATOR_ROLLBACK);
    }
  }

  /**
   * Ends a step without waiting for its participant. The operator looks only at this step: it is
   * taken as done if it has taken effect, and {@link SagaEffects#undoManually} follows if it is
   * taken as undone. A shipment cannot be undone.
   */
  private Action decideImpatiently(String step) {
    if (checker.phase() == Phase.CANCEL) {
      return Action.TAKE_AS_UNDONE;
    }
    List<Action> actions = new ArrayList<>(List.of(Action.UNDO));
    boolean isPerformed = checker.effects.hasPerformed(step);
    if (isPerformed) {
      actions.add(Action.TAKE_AS_DONE);
    }
    if (!isPerformed || !step.equals("ship")) {
      actions.add(Action.TAKE_AS_UNDONE);
    }
    return sim.events.random.pick(actions);
  }

  /** Does the work by hand where the participant can no longer do it. */
  private Action decide(String step) {
    Phase phase = checker.phase();
    if (checker.effects.repairManually(step, phase)) {
      return phase == Phase.TRY ? Action.TAKE_AS_DONE : Action.TAKE_AS_UNDONE;
    }
    // A signal that was never sent does not arrive after another wait either.
    return checker.hasTimedOut(step)
            && (sim.events.random.chance(0.6) || sim.events.world.nanos() > RETRY_PERIOD.toNanos())
        ? Action.TAKE_AS_DONE
        : Action.RETRY;
  }

  private boolean abandon(Replica replica) {
    try {
      replica
          .coordinator(SagaCoordinator.class)
          .operator()
          .abandon(checker.tx, "operator", "its version is gone");
    } catch (IllegalArgumentException | IllegalStateException refused) {
      sim.events.note(
          replica.process.name, "not-abandoned", checker.tx + " " + refused.getMessage());
    }
    return true;
  }
}
