package io.quorate.core.tx.barrier;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.internal.tx.call.CallbackFailures;
import io.quorate.core.internal.tx.call.Exchange;
import io.quorate.core.internal.tx.call.ExchangeLog;
import io.quorate.core.internal.tx.call.LostRaces;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Receipt;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.remote.ForeignText;
import javax.sql.DataSource;
import org.slf4j.LoggerFactory;

/** Records one call of the barrier, and its receipt, in the step or request that makes the call. */
record RecordedCall(BranchRef ref, Exchange.Request request, ExchangeLog.Entry entry) {

  static RecordedCall begin(DataSource dataSource, BranchRef ref) {
    Exchange.Request request = Exchange.Request.local(dataSource);
    return new RecordedCall(ref, request, Attempt.begin(requireNonNull(ref, "ref"), request));
  }

  /**
   * Issues the receipt. A skipped second call keeps it too, because the handler may only be
   * retrying its first call, and two lambdas cannot be compared.
   */
  Verdict end(OwnTransaction.Ended ended) {
    if (ended.isDuplicate() && followsAppliedCall()) {
      LoggerFactory.getLogger(Barrier.class)
          .warn(
              "second call of the barrier skipped key={}: its work did not run. Unless it repeats"
                  + " the first call, do all of the step's work on this database in one call",
              ref.key());
    }
    entry.end(ended.receipt(), ended.verdict());
    return ended.verdict();
  }

  private boolean followsAppliedCall() {
    return Attempt.covering(ref).stream()
        .flatMap(attempt -> attempt.exchanges().stream())
        .anyMatch(each -> each.receipt() == Receipt.APPLIED && each.request().equals(request));
  }

  /** Ends a call whose own transaction the barrier has rolled back. */
  void endRolledBack(Throwable failure) {
    entry.end(
        Receipt.ROLLED_BACK,
        new Verdict.Unknown(ForeignText.reason(CallbackFailures.printable(failure))));
  }

  /** Ends a call without a receipt, because only the framework knows whether it has committed. */
  Verdict endInDoubt(Throwable failure) {
    Throwable printable = CallbackFailures.printable(failure);
    if (LostRaces.isLostRace(printable)) {
      entry.markLostRace();
    }
    Verdict unknown = new Verdict.Unknown(ForeignText.reason(printable));
    entry.end(null, unknown);
    return unknown;
  }
}
