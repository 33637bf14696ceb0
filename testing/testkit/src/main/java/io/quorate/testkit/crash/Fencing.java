package io.quorate.testkit.crash;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.Call;

/**
 * Checks {@link Invariants#FENCING}. The log must reject an epoch as soon as a newer one is
 * acquired, and a participant as soon as it has received a call with a newer one.
 */
final class Fencing extends Invariant {
  Fencing() {
    super(Invariants.FENCING);
  }

  @Override
  void appended(TxFacts tx, Epoch epoch, Epoch newest) {
    require(
        epoch.number() == newest.number(),
        tx,
        "the log accepted records of epoch %s after it had issued %s".formatted(epoch, newest));
  }

  @Override
  void onResponse(TxFacts tx, Call call, Verdict verdict, long newestBefore) {
    boolean accepted = verdict instanceof Verdict.Ok || verdict instanceof Verdict.Ongoing;
    require(
        !accepted || call.ref().epoch().number() >= newestBefore,
        tx,
        "%s accepted %s of epoch %d after it had seen epoch %d"
            .formatted(
                call.ref().branch(),
                call.ref().phase(),
                call.ref().epoch().number(),
                newestBefore));
  }
}
