package io.quorate.saga;

import io.quorate.core.internal.tx.call.CallRules;
import io.quorate.core.internal.tx.call.Causes;
import io.quorate.core.internal.tx.call.Causes.Mark;
import io.quorate.core.internal.tx.call.Failure;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Verdict;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The rules of {@link Steps#externalPivot}. The first row that applies decides a call:
 *
 * <pre>
 *   the lookup finds a record           its verdict
 *   the lookup fails                    unknown
 *   the key is no longer valid          unknown
 *   the action is refused as a repeat   unknown
 *   otherwise                           the verdict of the action
 * </pre>
 *
 * Even the first call begins with the lookup, because the log may have been restored, or have
 * forgotten the saga's ID. A missing record refuses nothing, because a request may be in flight.
 */
final class Lookups {
  private Lookups() {}

  /**
   * Performs one call. The lookup runs outside the step's attempt, so it sends no idempotency key.
   *
   * @param failed receives the exception of a failed lookup
   * @param send runs the action as an attempt
   */
  static <I> Verdict lookUpOrSend(
      SagaState<I> state,
      Step<I, ?> step,
      BranchRef ref,
      Consumer<Throwable> failed,
      Supplier<Verdict> send) {
    StepContext context = state.contextOf(step, ref);
    try {
      Optional<Verdict> found = step.lookUp(context, state.requireInput());
      if (found.isPresent()) {
        return StepCalls.checked(step, found.get());
      }
    } catch (Throwable thrown) {
      CallRules.keepInterrupt(thrown);
      failed.accept(thrown);
      String cause = Mark.LOOKUP_FAILED.with(Causes.of(thrown));
      // Without keys, a recorded attempt would keep the action from ever being sent.
      boolean isUnsent = !state.check(step).hasKeys() && !context.isRepeat();
      return isUnsent ? Verdict.Unknown.notSent(cause) : new Verdict.Unknown(cause);
    }
    if (state.ledger().flow(step.name()).evidence().keyUsedSince() == null) {
      return notFound("the action cannot be sent again without a valid idempotency key");
    }
    Verdict sent = send.get();
    return context.isRepeat() ? ofRepeat(sent) : sent;
  }

  /** Returns whether a cause is a failed lookup of an action that has never been sent. */
  static boolean isUnsent(String cause) {
    return Failure.of(cause) == Failure.NOT_SENT && Mark.LOOKUP_FAILED.isOn(Failure.detail(cause));
  }

  /** Keeps the lookups going after a repeat that was refused, and explains its failure. */
  private static Verdict ofRepeat(Verdict sent) {
    return switch (sent) {
      case Verdict.No(String reason) -> failedRepeat(reason);
      case Verdict.Conflict(String fact) -> failedRepeat(fact);
      case Verdict.Unknown(String cause)
          when Failure.of(cause) == Failure.ORDINARY
              || Failure.of(cause) == Failure.PARTLY_REFUSED ->
          failedRepeat(Failure.detail(cause));
      default -> sent;
    };
  }

  private static Verdict failedRepeat(String cause) {
    return notFound(
        "a repeat was refused or failed, but an earlier request may have arrived: " + cause);
  }

  private static Verdict notFound(String detail) {
    return new Verdict.Unknown(Mark.NOT_FOUND.with(detail));
  }
}
