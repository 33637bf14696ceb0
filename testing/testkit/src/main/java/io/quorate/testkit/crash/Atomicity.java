package io.quorate.testkit.crash;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.Standing;

/**
 * Checks {@link Invariants#ATOMICITY}: no transaction has both a confirmed and a cancelled branch.
 *
 * <p>Participants that obey the coordinator never report a conflict, so a hazard among them means
 * that the coordinator has sent conflicting decisions. The other checks apply only to protocols
 * whose TRY reserves.
 */
final class Atomicity extends Invariant {
  Atomicity() {
    super(Invariants.ATOMICITY);
  }

  @Override
  void onResponse(TxFacts tx, Call call, Verdict verdict, long newestBefore) {
    if (!tx.isTwoPhase() || call.ref().phase() == Phase.TRY) {
      return;
    }
    for (BranchFacts confirmed : tx.branches()) {
      for (BranchFacts cancelled : tx.branches()) {
        require(
            !confirmed.isConfirmed() || !cancelled.isCancelled(),
            tx,
            "%s is confirmed and %s is cancelled".formatted(confirmed.name(), cancelled.name()));
      }
    }
  }

  @Override
  void onRunEnd(TxFacts tx) {
    TxFacts.End end = tx.end();
    require(
        !(end.outcome() instanceof Outcome.Hazard) || !tx.areParticipantsTrusted(),
        tx,
        "is a Hazard, although every participant followed the coordinator's decision: "
            + tx.branches());
    if (!tx.isTwoPhase()) {
      return;
    }
    for (Standing.Branch planned : tx.plan()) {
      BranchFacts branch = tx.branch(planned.name());
      require(
          !end.isDone() || branch.isInEffect(),
          tx,
          "ended as done, but %s is not in effect".formatted(branch.name()));
      require(
          !end.isUndone() || !branch.isConfirmed(),
          tx,
          "ended as undone, but %s is confirmed".formatted(branch.name()));
    }
  }
}
