package io.quorate.testkit.crash;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.machine.Standing;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Checks {@link Invariants#CONSISTENT_OUTCOME}: the outcomes that callers receive agree with each
 * other, the log and the participants.
 */
final class OutcomeMatchesLog extends Invariant {
  OutcomeMatchesLog() {
    super(Invariants.CONSISTENT_OUTCOME);
  }

  @Override
  void onOutcome(TxFacts tx, Outcome<byte[]> outcome) {
    require(
        !(outcome instanceof Outcome.Hazard) || tx.hadConflict(),
        tx,
        "a caller received Hazard, but no participant reported a conflict");
    for (Outcome<byte[]> earlier : tx.reportedOutcomes()) {
      require(
          isConsistent(earlier, outcome),
          tx,
          "a caller received %s, and another %s".formatted(describe(earlier), describe(outcome)));
    }
  }

  @Override
  void onRunEnd(TxFacts tx) {
    TxFacts.End end = tx.end();
    for (Outcome<byte[]> outcome : tx.reportedOutcomes()) {
      if (end.isEnded()) {
        require(
            isConsistent(outcome, end.outcome()),
            tx,
            "a caller received %s, but the log holds %s"
                .formatted(describe(outcome), describe(end.outcome())));
      } else {
        // The log has no final outcome, so compare the reported one with the participants' state.
        requireMatchingEffects(tx, outcome);
      }
      require(
          end.head() != null || !(outcome instanceof Outcome.Done),
          tx,
          "a caller received done, but the log has no record of the transaction");
    }
  }

  private void requireMatchingEffects(TxFacts tx, Outcome<byte[]> outcome) {
    for (Standing.Branch planned : tx.plan()) {
      boolean inEffect = tx.branch(planned.name()).isInEffect();
      require(
          !(outcome instanceof Outcome.Done) || inEffect,
          tx,
          "a caller received done, but %s is not in effect".formatted(planned.name()));
      require(
          !(outcome instanceof Outcome.Undone) || !inEffect,
          tx,
          "a caller received undone, but %s is in effect".formatted(planned.name()));
    }
  }

  /**
   * Returns whether one transaction can have the outcome {@code earlier} and afterwards {@code
   * later}.
   */
  private static boolean isConsistent(Outcome<byte[]> earlier, @Nullable Outcome<byte[]> later) {
    return switch (earlier) {
      case Outcome.Done<byte[]> done ->
          !(later instanceof Outcome.Undone)
              && !(later instanceof Outcome.Done<byte[]>(var id, byte[] value)
                  && !Arrays.equals(done.value(), value));
      case Outcome.Undone<byte[]> undone -> !(later instanceof Outcome.Done);
      case Outcome.Pending<byte[]> pending ->
          switch (pending.direction()) {
            case UNDECIDED -> true;
            case FORWARD -> !(later instanceof Outcome.Undone);
            case BACKWARD -> !(later instanceof Outcome.Done);
          };
      case Outcome.Parked<byte[]> parked -> true;
      case Outcome.Hazard<byte[]> hazard -> true;
    };
  }

  private static String describe(@Nullable Outcome<byte[]> outcome) {
    return switch (outcome) {
      case null -> "nothing";
      case Outcome.Done<byte[]> done ->
          "done (%d bytes, hash %08x)"
              .formatted(done.value().length, Arrays.hashCode(done.value()));
      case Outcome.Undone<byte[]> undone -> "undone (" + undone.why() + ")";
      case Outcome.Pending<byte[]> pending -> "pending, " + pending.direction();
      case Outcome.Parked<byte[]> parked -> "parked at " + parked.branch();
      case Outcome.Hazard<byte[]> hazard -> "hazard " + hazard.facts();
    };
  }
}
