package io.quorate.core.internal.tx.call;

import io.quorate.core.tx.Verdict;

/** The reason why a call has no definite result, which determines how the protocol continues. */
public sealed interface Failure {
  /** Returns a human-readable description, on which no decision depends. */
  String detail();

  /** Classifies a verdict. */
  static Failure of(Verdict.Unknown verdict) {
    return Causes.decode(verdict.cause());
  }

  /** Returns whether the call may be made again without an operator's decision. */
  default boolean allowsRetry() {
    return switch (this) {
      case Ordinary ordinary -> true;
      case InProgress inProgress -> true;
      case NotSent notSent -> true;
      case TooOld tooOld -> false;
      case Unstorable unstorable -> false;
      case Unrepeatable unrepeatable -> false;
      case Unconfirmed unconfirmed -> false;
      case PartlyRefused refused -> false;
    };
  }

  /** Returns the verdict that reports this failure. */
  default Verdict.Unknown toVerdict() {
    return new Verdict.Unknown(Causes.encode(this, detail()));
  }

  /** The call may have taken effect. It uses up an attempt. */
  record Ordinary(String detail) implements Failure {}

  /**
   * An earlier call may still be running, or this one lost a race. It uses no attempt during the
   * retry window.
   */
  record InProgress(String detail) implements Failure {}

  /** The call had no effect. It uses no attempt during the retry window. */
  record NotSent(String detail) implements Failure {}

  /** The barrier may have deleted the transaction's rows, so no retry can succeed. */
  record TooOld(String detail) implements Failure {}

  /** The call has taken effect, but its result cannot be recorded. */
  record Unstorable(String detail) implements Failure {}

  /** The call may have taken effect, and another attempt could repeat that effect. */
  record Unrepeatable(String detail) implements Failure {}

  /** The call seems to have succeeded, but the evidence is missing or contradicts that. */
  record Unconfirmed(String detail) implements Failure {}

  /** The call was refused, but another change of the same step may have applied. */
  record PartlyRefused(String detail) implements Failure {}
}
