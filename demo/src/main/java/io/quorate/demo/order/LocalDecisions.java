package io.quorate.demo.order;

import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.saga.StepContext;
import javax.sql.DataSource;

/**
 * Stores the verdicts that the order service reaches itself in its own barrier, which issues the
 * receipt that a guarded step needs.
 */
record LocalDecisions(DataSource database) {
  private static final Barrier BARRIER = Barrier.postgres();

  Verdict store(StepContext saga, Verdict verdict) {
    return switch (verdict) {
      case Verdict.Ok ok -> BARRIER.execute(database, saga.branch(), sql -> ok.result());
      case Verdict.No no ->
          BARRIER.execute(
              database,
              saga.branch(),
              sql -> {
                throw new Refusal(no.reason());
              });
      default -> verdict;
    };
  }
}
