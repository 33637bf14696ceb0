package io.quorate.twopc;

import io.quorate.core.internal.tx.call.Causes;
import io.quorate.core.internal.tx.call.ForeignText;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reason why a transaction rolls back. A database's error can quote SQL and anyone's data, so
 * it is logged for operators, and the caller receives only the summary.
 *
 * @param error the message of the failure, or empty if there was none
 */
record RollbackReason(String summary, String error) {
  private static final Logger LOGGER = LoggerFactory.getLogger(TwoPhaseCoordinator.class);
  private static final int ERROR_LENGTH_MAX = 2_000;

  /** Returns a reason that the caller may read in full. */
  static RollbackReason of(String summary) {
    return new RollbackReason(summary, "");
  }

  /** Splits a reason that the commitment protocol has stored. */
  static RollbackReason stored(String why) {
    String summary = Causes.withoutDatabaseError(why);
    return summary.equals(why)
        ? of(why)
        : new RollbackReason(summary, why.substring(summary.length() + ": ".length()));
  }

  /** Returns the reason for a branch that has refused to prepare or commit. */
  static RollbackReason refused(EnlistedBranch part, String error) {
    return new RollbackReason(part.name() + " refused", error);
  }

  /** Returns the reason for an enlisted resource that no participant could recover. */
  static RollbackReason unregistered(EnlistedBranch part) {
    return new RollbackReason(
        part.name()
            + " could not be recovered after a crash; open the coordinator with a"
            + " Participant.resource or Participant.xa for its resource",
        "no participant lists the prepared branch " + part.branch().id().gid());
  }

  /** Returns the reason for a commit decision that the log has not accepted. */
  static RollbackReason notLogged(String error) {
    return new RollbackReason("the transaction log did not accept it", error);
  }

  /** Logs the error, if there is one, and returns the outcome for the caller. */
  Outcome<TxId> report(TxId tx) {
    if (!error.isEmpty()) {
      LOGGER.warn(
          "transaction rolled back tx={} cause={}: {}",
          tx,
          summary,
          ForeignText.line(error, ERROR_LENGTH_MAX));
    }
    return new Outcome.Undone<>(tx, summary);
  }
}
