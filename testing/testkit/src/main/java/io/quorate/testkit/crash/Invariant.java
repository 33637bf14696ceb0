package io.quorate.testkit.crash;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.Standing;

/**
 * A condition that must hold in every run. An instance receives the events of one run in order, and
 * checks them against the facts that the simulator has recorded.
 */
abstract class Invariant {
  private final Invariants.Statement statement;

  Invariant(Invariants.Statement statement) {
    this.statement = statement;
  }

  final Invariants.Statement statement() {
    return statement;
  }

  /** Called after a call has taken effect at a participant. */
  void effect(TxFacts tx, BranchFacts branch, Call call) {}

  /**
   * Called after a participant has responded.
   *
   * @param newestBefore the highest epoch that it had seen before the call
   */
  void onResponse(TxFacts tx, Call call, Verdict verdict, long newestBefore) {}

  /**
   * Called after the log has accepted an append.
   *
   * @param newest the newest epoch acquired so far
   */
  void appended(TxFacts tx, Epoch epoch, Epoch newest) {}

  /**
   * Called after a state transition.
   *
   * @param durable whether all appended records are durable
   */
  void onTransition(TxFacts tx, Standing standing, boolean durable) {}

  /** Called after a coordinator crash, which may have lost records that were not durable. */
  void crashed() {}

  /** Called when a caller receives an outcome. */
  void onOutcome(TxFacts tx, Outcome<byte[]> outcome) {}

  /** Called at the end of the run, when no events or faults remain. */
  void onRunEnd(TxFacts tx) {}

  final void require(boolean holds, TxFacts tx, String otherwise) {
    if (!holds) {
      throw violated(tx, otherwise);
    }
  }

  final Violated violated(TxFacts tx, String what) {
    return new Violated(statement, "transaction %s: %s".formatted(tx.tx(), what));
  }
}
