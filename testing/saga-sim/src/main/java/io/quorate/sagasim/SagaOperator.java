package io.quorate.sagasim;

import io.quorate.core.internal.tx.console.Timeline;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.Resolution.Action;
import io.quorate.core.tx.runtime.Operator;
import io.quorate.saga.SagaCoordinator;
import java.time.Duration;

/** Repairs the parked steps of one saga, as the runbook describes, and perhaps abandons it. */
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
    if (!checker.parkedSteps().isEmpty()) {
      sim.cluster.request(Duration.ZERO, this::repair);
    }
    sim.events.after(sim.events.millis(1_000, 12_000), this::visit);
  }

  private boolean repair(Replica replica) {
    Operator operator = replica.coordinator(SagaCoordinator.class).operator();
    for (Timeline.Node step : checker.parkedSteps().stream().limit(1).toList()) {
      Action action = decide(step.name());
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
      }
    }
    return true;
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
