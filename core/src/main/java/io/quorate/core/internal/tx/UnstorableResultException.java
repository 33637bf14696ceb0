package io.quorate.core.internal.tx;

import io.quorate.core.tx.Verdict;

/**
 * A participant's result cannot be encoded, or is too large for the log. Calling again would give
 * the same result, so the protocols do not retry.
 */
public final class UnstorableResultException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;
  private static final String PREFIX = "the result cannot be stored: ";

  /** Takes over the message of the exception that names the limit. */
  public UnstorableResultException(RuntimeException cause) {
    super(cause.getMessage(), cause);
  }

  /** The message names the limit. */
  public UnstorableResultException(String message) {
    super(message);
  }

  /** The verdict of the call: it has had its effect, but the log cannot hold the proof. */
  public Verdict.Unknown toVerdict() {
    return new Verdict.Unknown(PREFIX + getMessage());
  }

  /** Whether a verdict was made by {@link #toVerdict}. */
  public static boolean isReportedBy(Verdict.Unknown verdict) {
    return verdict.cause().startsWith(PREFIX);
  }
}
