package io.quorate.core.tx.commitment;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.commitment.BranchState.Status;
import io.quorate.core.tx.machine.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Converts a state into the {@link Standing} and {@link Outcome} that callers and operators see.
 */
final class Standings {
  private Standings() {}

  static Standing of(TxId tx, CommitmentStateBuilder ledger) {
    List<Standing.Branch> branches = new ArrayList<>();
    for (BranchState branch : ledger.branches) {
      branches.add(
          new Standing.Branch(
              branch.plan().name(),
              Set.of(),
              true,
              state(branch),
              branch.attempts(),
              branch.detail()));
    }
    return new Standing(direction(ledger), branches, outcome(tx, ledger));
  }

  private static Standing.State state(BranchState branch) {
    return switch (branch.status()) {
      case ASKED, CONFIRMING -> Standing.State.RUNNING;
      case HELD -> Standing.State.HELD;
      case NOTHING -> Standing.State.REFUSED;
      case CONFIRMED -> Standing.State.DONE;
      case CANCELLING -> Standing.State.UNDOING;
      case CANCELLED -> Standing.State.UNDONE;
      case CONFIRM_PARKED, CANCEL_PARKED -> Standing.State.PARKED;
      case CONFIRM_CONFLICT, CANCEL_CONFLICT -> Standing.State.CONFLICT;
    };
  }

  private static Outcome.Direction direction(CommitmentStateBuilder ledger) {
    return switch (ledger.course) {
      case OPEN, AGREED -> Outcome.Direction.UNDECIDED;
      case CONFIRM, DONE -> Outcome.Direction.FORWARD;
      case CANCEL, UNDONE -> Outcome.Direction.BACKWARD;
    };
  }

  /** What a caller may be told now. */
  static Outcome<byte[]> outcome(TxId tx, CommitmentStateBuilder ledger) {
    return switch (ledger.course) {
      case DONE -> done(tx, ledger);
      case UNDONE -> new Outcome.Undone<>(tx, ledger.why);
      case OPEN, AGREED, CONFIRM, CANCEL -> unfinished(tx, ledger);
    };
  }

  /** What callers are told once it can only be confirmed, and when it is. */
  static Outcome<byte[]> done(TxId tx, CommitmentStateBuilder ledger) {
    return new Outcome.Done<>(tx, ledger.planned ? answers(ledger) : ledger.value);
  }

  private static byte[] answers(CommitmentStateBuilder ledger) {
    Map<String, byte[]> answers = new TreeMap<>();
    for (BranchState branch : ledger.branches) {
      byte[] result = branch.result();
      if ((branch.is(Status.CONFIRMED) || branch.is(Status.HELD)) && result != null) {
        answers.put(branch.plan().name(), result);
      }
    }
    return new Answers(answers).encode();
  }

  private static Outcome<byte[]> unfinished(TxId tx, CommitmentStateBuilder ledger) {
    BranchState parked = null;
    boolean conflict = false;
    List<String> facts = new ArrayList<>();
    List<String> waitingFor = new ArrayList<>();
    for (BranchState branch : ledger.branches) {
      String name = branch.plan().name();
      facts.add("%s: %s %s".formatted(name, branch.status(), branch.detail()).strip());
      conflict |= branch.isConflict();
      if (parked == null && branch.needsPerson()) {
        parked = branch;
      }
      if (!branch.isOver() && !branch.is(Status.HELD)) {
        waitingFor.add(name);
      }
    }
    if (conflict) {
      return new Outcome.Hazard<>(tx, facts);
    }
    return parked != null
        ? new Outcome.Parked<>(tx, parked.plan().name(), parked.detail(), parked.attempts())
        : new Outcome.Pending<>(tx, direction(ledger), waitingFor);
  }
}
