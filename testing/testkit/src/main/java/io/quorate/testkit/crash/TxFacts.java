package io.quorate.testkit.crash;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.machine.Standing;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The simulator's record of one transaction, against which the invariants are checked: the effects
 * at each participant (branch), the outcomes returned to callers, and the final state in the log.
 * Not thread-safe.
 */
final class TxFacts {
  private final TxId tx;
  private final boolean twoPhase;
  private final boolean trusted;
  private final Map<String, BranchFacts> branches = new LinkedHashMap<>();
  private final List<Outcome<byte[]>> reportedOutcomes = new ArrayList<>();
  private List<Standing.Branch> plan = List.of();
  private boolean conflict;
  private @Nullable End end;

  /**
   * The transaction's state in the log at the end of a run.
   *
   * @param head its head, or {@code null} if the log has no record of it
   * @param outcome the outcome recovered from the log, or {@code null} if there is no record
   * @param locks the locks that it still holds
   */
  record End(@Nullable TxHead head, @Nullable Outcome<byte[]> outcome, Set<String> locks) {
    boolean isEnded() {
      return head != null && head.status() == TxHead.Status.ENDED;
    }

    boolean isDone() {
      return isEnded() && outcome instanceof Outcome.Done;
    }

    boolean isUndone() {
      return isEnded() && outcome instanceof Outcome.Undone;
    }
  }

  TxFacts(TxId tx, boolean twoPhase, boolean trusted) {
    this.tx = tx;
    this.twoPhase = twoPhase;
    this.trusted = trusted;
  }

  TxId tx() {
    return tx;
  }

  /** Whether TRY only reserves and CONFIRM makes it final. */
  boolean isTwoPhase() {
    return twoPhase;
  }

  /** Whether the participants are known to follow the coordinator. */
  boolean areParticipantsTrusted() {
    return trusted;
  }

  BranchFacts branch(String name) {
    return branches.computeIfAbsent(name, BranchFacts::new);
  }

  /** The branches that were ever called. */
  Collection<BranchFacts> branches() {
    return branches.values();
  }

  /** The branches as the protocol defines them; empty before the transaction has begun. */
  List<Standing.Branch> plan() {
    return plan;
  }

  void plan(List<Standing.Branch> defined) {
    plan = defined;
  }

  Standing.@Nullable Branch planned(String name) {
    for (Standing.Branch branch : plan) {
      if (branch.name().equals(name)) {
        return branch;
      }
    }
    return null;
  }

  /** The outcomes that callers got, in order. */
  List<Outcome<byte[]>> reportedOutcomes() {
    return reportedOutcomes;
  }

  /** Whether a participant has ever answered {@code Verdict.Conflict}. */
  boolean hadConflict() {
    return conflict;
  }

  void conflict() {
    conflict = true;
  }

  /** What the log holds at the end of the run. */
  End end() {
    End found = end;
    if (found == null) {
      throw new IllegalStateException("transaction " + tx + " has no final state yet");
    }
    return found;
  }

  void end(End found) {
    end = found;
  }
}
