package io.quorate.resilience;

import io.quorate.core.tx.NotSent;

/**
 * A policy did not make a call. The service was not asked, and nothing has happened there. Has no
 * stack trace: under overload there are many. A saga step or TCC participant that throws it is
 * called again without using up an attempt.
 */
public final class CallRefusedException extends RuntimeException implements NotSent {
  private static final long serialVersionUID = 1;

  /** Why. */
  public enum Reason {
    /** Too many calls have failed or were slow. */
    BREAKER_OPEN,
    /** As many calls are in flight as the service can handle. */
    TOO_MANY_CALLS,
    /** The call that is being handled has run out of time: nobody waits for the answer. */
    TOO_LATE
  }

  /** Why. */
  private final Reason reason;

  CallRefusedException(String policy, Reason reason) {
    super(
        switch (reason) {
          case BREAKER_OPEN -> policy + ": the circuit breaker is open; see the policy's status";
          case TOO_MANY_CALLS -> policy + ": too many calls are in flight";
          case TOO_LATE -> policy + ": nobody waits for the answer any more";
        },
        null,
        false,
        false);
    this.reason = reason;
  }

  /** Why. */
  public Reason reason() {
    return reason;
  }
}
