package io.quorate.core.tx.commitment;

import io.quorate.core.internal.tx.CrashCount;
import io.quorate.core.internal.tx.Deferral;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.machine.Call;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * What is known of one branch. Immutable.
 *
 * @param status how far it is
 * @param attempts how often its phase was tried with an unknown outcome
 * @param notBefore it is not called before then; {@code null} without a wait
 * @param call the one whose answer is awaited; {@code null} where none is
 * @param result what it answered to its try; {@code null} where that is not known
 * @param detail the last thing heard, for people
 * @param doubtful whether a try with an unknown outcome may still arrive
 * @param unwritten whether it has done what was decided, and no record says so
 * @param deferral its calls that used up no attempt
 * @param crashes its calls during which the process stopped
 */
record BranchState(
    BranchPlan plan,
    Status status,
    int attempts,
    @Nullable Instant notBefore,
    @Nullable Call call,
    byte @Nullable [] result,
    String detail,
    boolean doubtful,
    boolean unwritten,
    Deferral deferral,
    CrashCount crashes) {

  enum Status {
    /** Its try is running, or about to be called. */
    ASKED,
    /** Its try succeeded: it holds a reservation or a prepared transaction. */
    HELD,
    /** Holds nothing, and never will. */
    NOTHING,
    /** To be confirmed. */
    CONFIRMING,
    /** To be cancelled. */
    CANCELLING,
    CONFIRMED,
    CANCELLED,
    /** Confirming failed and waits for an operator. */
    CONFIRM_PARKED,
    /** Cancelling failed and waits for an operator. */
    CANCEL_PARKED,
    /** To be confirmed, but the participant says that it was cancelled. */
    CONFIRM_CONFLICT,
    /** To be cancelled, but the participant says that it was confirmed. */
    CANCEL_CONFLICT
  }

  /** A branch in a new phase. */
  private BranchState(
      BranchPlan plan,
      Status status,
      int attempts,
      @Nullable Call call,
      byte @Nullable [] result,
      String detail,
      boolean doubtful,
      boolean unwritten) {
    this(
        plan,
        status,
        attempts,
        null,
        call,
        result,
        detail,
        doubtful,
        unwritten,
        Deferral.NONE,
        CrashCount.NONE);
  }

  static BranchState of(BranchPlan plan) {
    return new BranchState(plan, Status.ASKED, 0, null, null, "", false, false);
  }

  /** Whether every call of its try so far was rejected before it was sent. */
  boolean isUnsent() {
    return status == Status.ASKED && call == null && !doubtful && deferral.isUnsent();
  }

  boolean is(Status asked) {
    return status == asked;
  }

  /** Nothing more is to be done about it. */
  boolean isOver() {
    return switch (status) {
      case NOTHING, CONFIRMED, CANCELLED -> call == null;
      default -> false;
    };
  }

  boolean needsPerson() {
    return switch (status) {
      case CONFIRM_PARKED, CANCEL_PARKED, CONFIRM_CONFLICT, CANCEL_CONFLICT -> true;
      default -> false;
    };
  }

  boolean isConflict() {
    return status == Status.CONFIRM_CONFLICT || status == Status.CANCEL_CONFLICT;
  }

  /** Which phase it is in, or waits in. */
  Phase phase() {
    return switch (status) {
      case ASKED, HELD, NOTHING -> Phase.TRY;
      case CONFIRMING, CONFIRMED, CONFIRM_PARKED, CONFIRM_CONFLICT -> Phase.CONFIRM;
      case CANCELLING, CANCELLED, CANCEL_PARKED, CANCEL_CONFLICT -> Phase.CANCEL;
    };
  }

  /** Another status, in which nothing was tried yet. */
  BranchState to(Status next, String why) {
    return new BranchState(plan, next, 0, call, result, why, doubtful, false);
  }

  BranchState called(@Nullable Call now) {
    return new BranchState(
        plan, status, attempts, null, now, result, detail, doubtful, unwritten, deferral, crashes);
  }

  BranchState with(byte[] answer) {
    return new BranchState(
        plan, status, attempts, notBefore, call, answer, detail, doubtful, unwritten, deferral,
        crashes);
  }

  /** An attempt had an unknown outcome. */
  BranchState tried(int made, Instant next, String cause) {
    return new BranchState(
        plan,
        status,
        made,
        next,
        call,
        result,
        cause,
        doubtful || phase() == Phase.TRY,
        unwritten,
        Deferral.afterAttempt(cause),
        crashes.after(cause));
  }

  /** A call used up no attempt, and is repeated at {@code next}. */
  BranchState deferred(Deferral series, @Nullable Instant next, String cause) {
    boolean mayHold = doubtful || (phase() == Phase.TRY && series.wasSent());
    return new BranchState(
        plan, status, attempts, next, call, result, cause, mayHold, unwritten, series, crashes);
  }

  /** This coordinator has made its last call, so that call was not cut off by a crash. */
  BranchState survived() {
    return new BranchState(
        plan,
        status,
        attempts,
        notBefore,
        call,
        result,
        detail,
        doubtful,
        unwritten,
        deferral,
        crashes.survived());
  }

  /** An earlier coordinator has called it, with an unknown outcome. */
  BranchState askedBefore() {
    return new BranchState(
        plan, status, attempts, notBefore, call, result, detail, true, unwritten, deferral,
        crashes);
  }

  /** It has done what was decided. */
  BranchState delivered(boolean written) {
    Status done = phase() == Phase.CONFIRM ? Status.CONFIRMED : Status.CANCELLED;
    return new BranchState(plan, done, 0, call, result, "", doubtful, !written);
  }

  BranchState written() {
    return new BranchState(
        plan, status, attempts, notBefore, call, result, detail, doubtful, false, deferral,
        crashes);
  }

  BranchState parked(int attempted, String why) {
    Status parked = phase() == Phase.CONFIRM ? Status.CONFIRM_PARKED : Status.CANCEL_PARKED;
    return new BranchState(plan, parked, attempted, call, result, why, doubtful, false);
  }

  BranchState conflicted(String fact) {
    return to(phase() == Phase.CONFIRM ? Status.CONFIRM_CONFLICT : Status.CANCEL_CONFLICT, fact);
  }
}
