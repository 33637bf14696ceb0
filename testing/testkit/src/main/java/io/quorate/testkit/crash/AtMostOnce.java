package io.quorate.testkit.crash;

import io.quorate.core.tx.machine.Call;

/** Checks {@link Invariants#AT_MOST_ONCE}: each phase of a branch takes effect at most once. */
final class AtMostOnce extends Invariant {
  AtMostOnce() {
    super(Invariants.AT_MOST_ONCE);
  }

  @Override
  void effect(TxFacts tx, BranchFacts branch, Call call) {
    require(
        branch.effects(call.ref().phase()) == 1,
        tx,
        "%s of %s took effect %d times"
            .formatted(call.ref().phase(), branch.name(), branch.effects(call.ref().phase())));
  }
}
