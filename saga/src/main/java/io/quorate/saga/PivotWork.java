package io.quorate.saga;

import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.internal.tx.call.Check;
import io.quorate.core.internal.tx.call.Failure;
import io.quorate.core.internal.tx.call.RefTable;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.Call;
import java.util.function.Predicate;

/**
 * Tracks whether a barrier may hold the work of a pivot, because then only that barrier can refuse
 * it. A pivot that has spent a voucher, and fails afterwards, finds the voucher spent when it is
 * retried. If it then refuses without calling the barrier, it is parked instead of undone.
 *
 * <p>A failed attempt records its work as the fact {@link SagaFact.Applied}. An attempt that a
 * crash has ended records nothing, so its work is found only if the barrier shares the log's
 * database.
 *
 * @param barrierHasWork asks the barrier in the log's database about an action
 */
record PivotWork(Predicate<BranchRef> barrierHasWork) {
  /** For a protocol that has no log, or one outside a database. */
  static final PivotWork WITHOUT_DATABASE = new PivotWork(_ -> false);

  /** For each call that has reached a barrier, whether that may have committed its work. */
  private static final RefTable<Boolean> BARRIER_CALLS = new RefTable<>();

  /** Observes the barriers that an attempt of a pivot calls. */
  static void watch(Call call, Attempt attempt) {
    attempt.onBarrierCall(mayHaveApplied -> BARRIER_CALLS.put(call.ref(), mayHaveApplied));
  }

  /** Notes the work of a failed attempt, if it may have committed any. */
  static void onFailure(SagaTransitionBuilder<?> builder, Call call) {
    if (Boolean.TRUE.equals(BARRIER_CALLS.get(call.ref())) && !isRecorded(builder.state(), call)) {
      builder.note(new SagaFact.Applied(call.ref().branch()));
    }
  }

  /**
   * Returns the verdict of a pivot's call, or the reason to park it if its refusal cannot count.
   *
   * @param sent the reference that the participant has received
   */
  <I> Verdict check(SagaState<I> state, Call call, BranchRef sent, Verdict verdict) {
    return verdict instanceof Verdict.No(String reason)
            && BARRIER_CALLS.get(call.ref()) == null
            && (isRecorded(state, call) || (mayBeHidden(state, call) && barrierHasWork.test(sent)))
        ? new Verdict.Unknown(Failure.PARTLY_REFUSED.with(reason))
        : verdict;
  }

  private static boolean isRecorded(SagaState<?> state, Call call) {
    return state.ledger().flow(call.ref().branch()).evidence().action()
        == StepEvidence.Action.APPLIED;
  }

  /**
   * Returns whether a crash may have hidden the work of an earlier attempt. The other checks have
   * their own rules for a repeat. After a poll the work is known, and has started a job that may
   * fail later.
   */
  private static <I> boolean mayBeHidden(SagaState<I> state, Call call) {
    Step<I, ?> pivot = state.definitionOf(call.ref().branch());
    return state.check(pivot) instanceof Check.Default
        && state.mayHaveBeenSent(pivot.name())
        && !state.step(pivot.name()).isPolled();
  }
}
