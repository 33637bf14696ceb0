package io.quorate.core.tx.commitment;

import io.quorate.core.internal.tx.Deferral;
import io.quorate.core.internal.tx.UnstorableResultException;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.commitment.BranchState.Status;
import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.TxEvent;
import java.time.Duration;

/**
 * What an answer means.
 *
 * <pre>
 *               to a try                        to the decision
 *   Ok          held, or holds nothing          done
 *   No          cancel all in its scope         waits for an operator
 *   Conflict    cancel all in its scope         hazard
 *   Unknown     retry, then cancel              retry, then waits for an operator
 *   Ongoing     ask again                       ask again
 * </pre>
 *
 * <p>A call that was not sent, or finds an earlier one in progress, is a {@link Deferral}. A try
 * whose result cannot be stored is not retried.
 *
 * <p>A branch that is to be cancelled while a try is under way is cancelled once that has answered
 * or run out of time, unless it had no effect for certain.
 */
final class Replies {
  private static final Duration POLL_MIN = Duration.ofMillis(10);
  private static final Duration POLL_MAX = Duration.ofDays(1);

  /** After so many attempts, what may be a call in progress is more likely a refusal. */
  private static final int IN_PROGRESS_MAX = 20;

  private final TransitionBuilder turn;

  Replies(TransitionBuilder turn) {
    this.turn = turn;
  }

  /** Takes an answer to a call that is awaited. */
  void take(int at, Call call, Verdict answer) {
    set(at, turn.ledger.branches.get(at).called(null));
    turn.returned(turn.ledger.branches.get(at));
    boolean isLate = call.ref().phase() == Phase.TRY && !branch(at).is(Status.ASKED);
    Verdict verdict = answer;
    if (!isLate && answer instanceof Verdict.Unknown unknown && Deferral.appliesTo(unknown)) {
      if (defer(at, call, unknown)) {
        return;
      }
      verdict =
          branch(at).isUnsent() ? new Verdict.No(unknown.cause()) : Deferral.exhausted(unknown);
    }
    turn.emit(new TxEvent.Answered(turn.tx, call.ref(), verdict));
    if (call.ref().phase() != Phase.TRY) {
      boolean isInProgress = answer instanceof Verdict.Unknown unknown && unknown.isInProgress();
      delivered(at, call, verdict, isInProgress);
    } else if (isLate) {
      late(at, branch(at), verdict);
    } else {
      tried(at, branch(at), call, verdict);
    }
  }

  /** Schedules the same attempt again; returns false when the patience has run out. */
  private boolean defer(int at, Call call, Verdict.Unknown verdict) {
    BranchState branch = branch(at);
    Deferral series = branch.deferral().plus(verdict, turn.now);
    Duration backoff = series.backoff(verdict, turn.now, turn.patience(branch), turn.seed(branch));
    set(
        at,
        branch.deferred(series, backoff == null ? null : turn.now.plus(backoff), verdict.cause()));
    if (backoff != null) {
      turn.emit(new TxEvent.Answered(turn.tx, call.ref(), verdict));
      turn.emit(new TxEvent.RetryScheduled(turn.tx, call.ref(), backoff, verdict.cause()));
    }
    return backoff != null;
  }

  private BranchState branch(int at) {
    return turn.ledger.branches.get(at);
  }

  private void set(int at, BranchState branch) {
    turn.ledger.branches.set(at, branch);
  }

  private void tried(int at, BranchState branch, Call call, Verdict verdict) {
    String name = branch.plan().name();
    switch (verdict) {
      case Verdict.Ok(byte[] result) ->
          set(
              at,
              turn.isHeld(branch, result)
                  ? branch.to(Status.HELD, "").with(result)
                  : branch.to(Status.NOTHING, "holds nothing"));
      case Verdict.No(String reason) -> refused(at, branch, name + " refused: " + reason);
      case Verdict.Conflict(String fact) -> refused(at, branch, name + " is in conflict: " + fact);
      case Verdict.Unknown unknown -> {
        String cause = unknown.cause();
        int attempt = call.ref().attempt();
        boolean inQuestion = turn.ledger.isInQuestion();
        Terms terms = turn.terms(branch);
        Retry tries = inQuestion ? terms.deliveries() : terms.tries();
        if (inQuestion
            || (tries.allowsAfter(attempt) && !UnstorableResultException.isReportedBy(unknown))) {
          set(at, branch.tried(attempt, turn.now.plus(pause(tries, call, cause)), cause));
        } else {
          set(at, branch.tried(attempt, turn.now, cause));
          turn.letGo(
              branch.plan().scope(),
              "%s has no known outcome after %d attempts: %s".formatted(name, attempt, cause));
        }
      }
      case Verdict.Ongoing(Duration pollAfter) ->
          set(
              at,
              branch.tried(branch.attempts(), turn.now.plus(poll(pollAfter)), "still in progress"));
    }
  }

  /** It holds nothing, unless an earlier copy of the try may still arrive: then it is cancelled. */
  private void refused(int at, BranchState branch, String why) {
    set(at, branch.to(branch.doubtful() ? Status.CANCELLING : Status.NOTHING, why));
    turn.letGo(branch.plan().scope(), why);
  }

  /** The answer to a try of a branch that is to be cancelled by now. */
  private void late(int at, BranchState branch, Verdict verdict) {
    switch (verdict) {
      case Verdict.Ok(byte[] result) -> set(at, branch.with(result));
      case Verdict.No no -> {
        if (!branch.doubtful()) {
          set(at, branch.to(Status.NOTHING, "refused: " + no.reason()));
        }
      }
      case Verdict.Conflict conflict -> {}
      case Verdict.Unknown unknown -> {
        if (unknown.isNotSent() && !branch.doubtful()) {
          set(at, branch.to(Status.NOTHING, unknown.cause()));
        }
      }
      case Verdict.Ongoing ongoing -> {}
    }
  }

  private void delivered(int at, Call call, Verdict verdict, boolean isInProgress) {
    BranchState branch = branch(at);
    String name = branch.plan().name();
    int attempt = call.ref().attempt();
    switch (verdict) {
      case Verdict.Ok ok -> set(at, branch.delivered(false));
      case Verdict.No(String reason) -> turn.park(branch, attempt, "refused: " + reason);
      case Verdict.Conflict(String fact) ->
          turn.note(new Fact.Conflicted(name, call.ref().phase(), fact));
      case Verdict.Unknown unknown -> {
        String cause = unknown.cause();
        Retry deliveries = turn.terms(branch).deliveries();
        if (deliveries.allowsAfter(attempt) && (!isInProgress || attempt < IN_PROGRESS_MAX)) {
          turn.note(
              new Fact.Tried(name, attempt, turn.now.plus(pause(deliveries, call, cause)), cause));
        } else {
          turn.park(branch, attempt, cause);
        }
      }
      case Verdict.Ongoing(Duration pollAfter) ->
          turn.note(
              new Fact.Tried(
                  name, branch.attempts(), turn.now.plus(poll(pollAfter)), "still in progress"));
    }
  }

  private Duration pause(Retry retry, Call call, String cause) {
    long seed = turn.tx.value().hashCode() * 31L + call.ref().branch().hashCode();
    Duration pause = new Verdict.Unknown(cause).pause(retry.pauseAfter(call.ref().attempt(), seed));
    turn.emit(new TxEvent.RetryScheduled(turn.tx, call.ref(), pause, cause));
    return pause;
  }

  private static Duration poll(Duration asked) {
    Duration pause = asked.compareTo(POLL_MIN) < 0 ? POLL_MIN : asked;
    return pause.compareTo(POLL_MAX) > 0 ? POLL_MAX : pause;
  }
}
