package io.quorate.saga;

import io.quorate.core.internal.tx.call.Causes.Mark;
import io.quorate.core.internal.tx.call.Check;
import io.quorate.core.tx.Phase;
import java.util.List;

/**
 * Records that an external action waits for a limit, and so has not been sent. Without the mark, it
 * counts as sent from its {@link SagaFact.KeyUsed}, which is recorded when the call becomes due.
 *
 * <p>A call that was sent must never pass for unsent, even if an earlier release has sent it. The
 * mark is therefore two {@link SagaFact.Tried} facts of attempt 0 in one record, whose causes are
 * {@link Mark#CALLING} and then {@link Mark#BACKING_OFF}, each followed by {@link Mark#QUEUED}. An
 * earlier release reads the first as a call that may have crashed its process, and the second as
 * the finished backoff after it. It then records its next call before it sends it, whether or not
 * it treats the step as external.
 *
 * <p>{@link LedgerBuilder} ends the mark at a further {@code KeyUsed}, at any attempt or result of
 * the step, at a rollback that lists the step as in doubt, and at a migration.
 */
final class QueuedMark {
  private static final List<Mark> FACTS = List.of(Mark.CALLING, Mark.BACKING_OFF);

  private QueuedMark() {}

  /** Returns whether a fact is part of the mark, rather than an attempt. */
  static boolean includes(SagaFact.Tried fact) {
    return fact.attempt() == 0
        && FACTS.stream().anyMatch(first -> first.isOn(fact.cause(), Mark.QUEUED));
  }

  /** Returns whether a step is an external action that has no mark, and cannot have been sent. */
  static <I> boolean isAllowed(SagaState<I> state, String step) {
    return state.check(state.definitionOf(step)) instanceof Check.External
        && state.ledger().forward(step)
        && !state.isQueued(step)
        && !state.mayHaveBeenSent(step);
  }

  /** Marks a step, if that is still allowed. */
  static void begin(SagaTransitionBuilder<?> builder, String step) {
    if (isAllowed(builder.state(), step)) {
      for (Mark first : FACTS) {
        String cause = first.with(Mark.QUEUED.with(""));
        builder.note(new SagaFact.Tried(step, Phase.TRY, 0, builder.now(), cause));
      }
    }
  }

  /**
   * Ends the mark before the call is sent, unless the saga rolls back. The key's age begins here.
   */
  static void end(SagaTransitionBuilder<?> builder, String step) {
    if (builder.state().isQueued(step) && builder.state().ledger().forward(step)) {
      builder.note(new SagaFact.KeyUsed(step, Phase.TRY, builder.now()));
    }
  }
}
