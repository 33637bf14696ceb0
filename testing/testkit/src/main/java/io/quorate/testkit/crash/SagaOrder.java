package io.quorate.testkit.crash;

import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.Standing;

/**
 * Checks {@link Invariants#SAGA_ORDER}: steps run in dependency order, compensations run in reverse
 * order, and either all steps remain in effect or none.
 */
final class SagaOrder extends Invariant {
  SagaOrder() {
    super(Invariants.SAGA_ORDER);
  }

  @Override
  void effect(TxFacts tx, BranchFacts branch, Call call) {
    if (tx.isTwoPhase()) {
      return;
    }
    switch (call.ref().phase()) {
      case TRY -> started(tx, branch);
      case CANCEL -> undone(tx, branch);
      case CONFIRM -> {}
    }
  }

  private void started(TxFacts tx, BranchFacts branch) {
    Standing.Branch planned = tx.planned(branch.name());
    if (planned == null) {
      return;
    }
    for (String earlier : planned.after()) {
      require(
          tx.branch(earlier).isInEffect(),
          tx,
          "%s took effect although its prerequisite %s is not in effect"
              .formatted(branch.name(), earlier));
    }
  }

  private void undone(TxFacts tx, BranchFacts branch) {
    Standing.Branch planned = tx.planned(branch.name());
    require(
        planned == null || planned.undoable(),
        tx,
        "%s was undone although it cannot be undone".formatted(branch.name()));
    for (Standing.Branch other : tx.plan()) {
      boolean inEffect = tx.branch(other.name()).isInEffect();
      require(
          !inEffect || !other.after().contains(branch.name()),
          tx,
          "%s was undone before %s, which came after it".formatted(branch.name(), other.name()));
      require(
          !inEffect || other.undoable(),
          tx,
          "%s was undone although %s is done and cannot be undone"
              .formatted(branch.name(), other.name()));
    }
  }

  @Override
  void onRunEnd(TxFacts tx) {
    if (tx.isTwoPhase()) {
      return;
    }
    TxFacts.End end = tx.end();
    for (Standing.Branch branch : tx.plan()) {
      boolean inEffect = tx.branch(branch.name()).isInEffect();
      require(
          !end.isDone() || inEffect,
          tx,
          "ended as done, but %s is not in effect".formatted(branch.name()));
      require(
          !end.isUndone() || !inEffect,
          tx,
          "ended as undone, but %s is still in effect".formatted(branch.name()));
    }
  }
}
