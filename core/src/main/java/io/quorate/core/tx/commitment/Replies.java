package io.quorate.core.tx.commitment;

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
  void take(int at, Call call, Verdict verdict) {
    turn.emit(new TxEvent.Answered(turn.tx, call.ref(), verdict));
    BranchState branch = turn.ledger.branches.get(at).called(null);
    turn.ledger.branches.set(at, branch);
    if (call.ref().phase() != Phase.TRY) {
      delivered(at, branch, call, verdict);
    } else if (branch.is(Status.ASKED)) {
      tried(at, branch, call, verdict);
    } else {
      late(at, branch, verdict);
    }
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
      case Verdict.Unknown(String cause) -> {
        int attempt = call.ref().attempt();
        boolean inQuestion = turn.ledger.isInQuestion();
        Terms terms = turn.terms(branch);
        Retry tries = inQuestion ? terms.deliveries() : terms.tries();
        if (inQuestion || tries.allowsAfter(attempt)) {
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
      case Verdict.Unknown unknown -> {}
      case Verdict.Ongoing ongoing -> {}
    }
  }

  private void delivered(int at, BranchState branch, Call call, Verdict verdict) {
    String name = branch.plan().name();
    int attempt = call.ref().attempt();
    switch (verdict) {
      case Verdict.Ok ok -> set(at, branch.delivered(false));
      case Verdict.No(String reason) -> park(branch, attempt, "refused: " + reason);
      case Verdict.Conflict(String fact) ->
          turn.note(new Fact.Conflicted(name, call.ref().phase(), fact));
      case Verdict.Unknown unknown -> {
        String cause = unknown.cause();
        Retry deliveries = turn.terms(branch).deliveries();
        if (deliveries.allowsAfter(attempt)
            && (!unknown.isInProgress() || attempt < IN_PROGRESS_MAX)) {
          turn.note(
              new Fact.Tried(name, attempt, turn.now.plus(pause(deliveries, call, cause)), cause));
        } else {
          park(branch, attempt, cause);
        }
      }
      case Verdict.Ongoing(Duration pollAfter) ->
          turn.note(
              new Fact.Tried(
                  name, branch.attempts(), turn.now.plus(poll(pollAfter)), "still in progress"));
    }
  }

  private void park(BranchState branch, int attempts, String why) {
    String name = branch.plan().name();
    turn.note(new Fact.Parked(name, branch.phase(), attempts, why));
    turn.emit(new TxEvent.Parked(turn.tx, name, why, attempts));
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
