package io.quorate.twopc;

import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.commitment.BranchPlan;
import io.quorate.core.tx.commitment.Opening;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Branches that are prepared one after the other on this thread, before anything is logged: if one
 * refuses, there is nothing to write, and if all agree, the first record is the decision.
 */
final class PreparedBranches {
  private final List<EnlistedBranch> parts;
  private final List<BranchPlan> plans;
  private final List<byte[]> answers;

  PreparedBranches(int atMost) {
    parts = new ArrayList<>(atMost);
    plans = new ArrayList<>(atMost);
    answers = new ArrayList<>(atMost);
  }

  /** Prepares one more; returns why that failed, or {@code null}. */
  @Nullable String prepare(EnlistedBranch part) {
    Verdict verdict = part.perform(Phase.TRY, 1);
    return switch (verdict) {
      case Verdict.Ok(byte[] answer) -> {
        if (answer.length > 0) {
          parts.add(part);
          plans.add(Branches.toPrepare(part.branch()));
          answers.add(answer);
        }
        yield null;
      }
      case Verdict.No(String reason) -> part.name() + " refused: " + reason;
      case Verdict.Unknown(String cause) -> part.name() + " did not answer: " + cause;
      case Verdict.Conflict(String fact) -> part.name() + ": " + fact;
      case Verdict.Ongoing ongoing -> part.name() + " is still in progress";
    };
  }

  /** Whether all that were prepared have written nothing. */
  boolean isEmpty() {
    return parts.isEmpty();
  }

  EnlistedBranch[] parts() {
    return parts.toArray(EnlistedBranch[]::new);
  }

  /** The input for a transaction that is decided when it begins. */
  Opening opening() {
    return Opening.held(plans, answers);
  }
}
