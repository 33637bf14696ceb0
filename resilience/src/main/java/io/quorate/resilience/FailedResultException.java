package io.quorate.resilience;

import org.jspecify.annotations.Nullable;

/**
 * Represents a result that was classified as a failure or as overload, such as an HTTP response
 * with status 503. A {@link Fallback} and a shared circuit breaker receive it; {@link Policy#call}
 * returns the result itself. It has no stack trace.
 */
public final class FailedResultException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient @Nullable Object result;
  private final int httpStatus;

  FailedResultException(@Nullable Object result, Classification classification) {
    super("the result is classified as " + classification, null, false, false);
    this.result = result;
    httpStatus = classification.httpStatus();
  }

  /** Returns the result of the attempt. */
  public @Nullable Object result() {
    return result;
  }

  int httpStatus() {
    return httpStatus;
  }
}
