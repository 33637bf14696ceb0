package io.quorate.resilience;

import io.quorate.core.tx.NotSent;

/**
 * Thrown when a policy rejects a call without sending it. It has no stack trace, because there are
 * many under overload. A saga step or TCC participant that throws it is called again without using
 * up an attempt.
 */
public final class CallRefusedException extends RuntimeException implements NotSent {
  private static final long serialVersionUID = 1;

  /** The reason for a rejection. */
  public enum Reason {
    /** The circuit breaker is open: too many calls have failed or were slow. */
    BREAKER_OPEN,
    /** The concurrency limit is reached. */
    TOO_MANY_CALLS,
    /** The caller's deadline has already passed. */
    TOO_LATE
  }

  /** The reason for the rejection. */
  private final Reason reason;

  CallRefusedException(String policy, Reason reason) {
    super(
        switch (reason) {
          case BREAKER_OPEN -> policy + ": the circuit breaker is open; see the policy's status";
          case TOO_MANY_CALLS -> policy + ": too many calls are in flight";
          case TOO_LATE -> policy + ": the caller's deadline has passed";
        },
        null,
        false,
        false);
    this.reason = reason;
  }

  /** Returns the reason for the rejection. */
  public Reason reason() {
    return reason;
  }
}
