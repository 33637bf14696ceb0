package io.quorate.testkit.crash;

/**
 * Checks {@link Invariants#NO_LEAKS}: a finished transaction leaks no lock or reservation, and one
 * that never began has no effect.
 *
 * <p>A transaction's head is null if it never began.
 */
final class NoLeaks extends Invariant {
  NoLeaks() {
    super(Invariants.NO_LEAKS);
  }

  @Override
  void onRunEnd(TxFacts tx) {
    TxFacts.End end = tx.end();
    if (end.head() != null && !end.isEnded()) {
      return;
    }
    require(end.locks().isEmpty(), tx, "has ended, but still holds the locks " + end.locks());
    for (BranchFacts branch : tx.branches()) {
      require(
          end.head() != null || !branch.isInEffect(),
          tx,
          "%s is in effect, but the log has no record of the transaction".formatted(branch.name()));
      require(
          !tx.isTwoPhase() || !branch.isReserved(),
          tx,
          "has ended, but %s is still reserved".formatted(branch.name()));
    }
  }
}
