package io.quorate.testkit.crash;

import io.quorate.core.tx.log.TxHead;

/**
 * Checks {@link Invariants#LIVENESS}: no transaction is still open when no events remain. {@link
 * Run} itself detects a run that never terminates.
 */
final class Liveness extends Invariant {
  Liveness() {
    super(Invariants.LIVENESS);
  }

  @Override
  void onRunEnd(TxFacts tx) {
    TxHead head = tx.end().head();
    require(
        head == null || head.status() != TxHead.Status.OPEN,
        tx,
        "is stuck after log record %d: it is unfinished, but has no call in flight, no timer and no due time"
            .formatted(head == null ? -1 : head.seq()));
  }
}
