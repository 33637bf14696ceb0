package io.quorate.resilience;

import io.quorate.core.internal.Require;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The meaning of a result or an exception for the circuit breaker, the concurrency limit and
 * retries. Immutable. A {@link Classifier} returns one; the caller still receives the original
 * result or exception.
 */
public final class Classification {
  /** The effect of an attempt on the circuit breaker and the concurrency limit. */
  public enum Kind {
    /** The call succeeded. */
    SUCCESS,
    /** The service is healthy and refused this request, as with HTTP 404. */
    CALLER_ERROR,
    /** The service failed. Enough of these open the circuit breaker. */
    FAILURE,
    /** The service sheds load. Enough of these lower the concurrency limit. */
    OVERLOAD,
    /** The attempt is no evidence about the service, and is not counted. */
    IGNORED
  }

  /** Whether an idempotent call is retried. */
  enum Retry {
    NEVER,
    /** Only if {@link PolicyConfig#retryOn} names the exception or the status. */
    IF_LISTED,
    ALWAYS
  }

  private static final Classification SUCCESS = new Classification(Kind.SUCCESS, Retry.NEVER);
  private static final Duration DELAY_MAX = Duration.ofDays(365);

  /**
   * A failure that also lowers the concurrency limit, unless the caller's deadline was too short.
   */
  static final Classification TIMEOUT = new Classification(Kind.FAILURE, Retry.ALWAYS);

  /**
   * An exception of a type that the policy does not know, and counts neither as a success nor as a
   * failure.
   */
  static final Classification UNRECOGNIZED = new Classification(Kind.CALLER_ERROR, Retry.IF_LISTED);

  private final Kind kind;
  private final Retry retry;
  private final @Nullable Duration delay;

  /** The HTTP status; 0 if there is none. */
  private final int httpStatus;

  Classification(Kind kind, Retry retry) {
    this(kind, retry, null, 0);
  }

  private Classification(Kind kind, Retry retry, @Nullable Duration delay, int httpStatus) {
    this.kind = kind;
    this.retry = retry;
    this.delay = delay;
    this.httpStatus = httpStatus;
  }

  /** Returns a success. */
  public static Classification success() {
    return SUCCESS;
  }

  /** Returns an error of the request, which is not retried. */
  public static Classification callerError() {
    return new Classification(Kind.CALLER_ERROR, Retry.NEVER);
  }

  /** Returns a failure of the service, which is retried if {@code retryOn} lists its exception. */
  public static Classification failure() {
    return new Classification(Kind.FAILURE, Retry.IF_LISTED);
  }

  /**
   * Returns an overload of the service, which is retried if {@code retryOn} lists its exception.
   */
  public static Classification overload() {
    return new Classification(Kind.OVERLOAD, Retry.IF_LISTED);
  }

  /** Returns a classification that is neither counted nor retried. */
  public static Classification ignored() {
    return new Classification(Kind.IGNORED, Retry.NEVER);
  }

  /**
   * Classifies an HTTP response, for clients that a policy does not recognize by itself: 5xx is a
   * failure, 429 is overload, and any other 4xx is the caller's error.
   *
   * @param retryAfter the {@code Retry-After} header, or null. It is honoured for 429 and 5xx, and
   *     ignored if it is malformed
   */
  public static Classification ofHttp(int status, @Nullable String retryAfter) {
    if (status < 400) {
      return SUCCESS;
    }
    Kind kind = status == 429 ? Kind.OVERLOAD : status < 500 ? Kind.CALLER_ERROR : Kind.FAILURE;
    Classification plain = new Classification(kind, Retry.IF_LISTED, null, status);
    return retryAfter == null || kind == Kind.CALLER_ERROR
        ? plain
        : RetryAfter.parse(retryAfter).map(plain::retryAfter).orElse(plain);
  }

  /**
   * Returns a copy that is retried if the call is idempotent, within its timeout and the budget.
   */
  public Classification retryable() {
    return new Classification(kind, Retry.ALWAYS, delay, httpStatus);
  }

  /**
   * Returns a {@linkplain #retryable retryable} copy that delays the next attempt of this call. If
   * the delay does not fit into the call's timeout, the call ends immediately.
   *
   * @throws IllegalArgumentException if the delay is negative
   */
  public Classification retryAfter(Duration delay) {
    Require.notNegative("delay", delay);
    return new Classification(
        kind, Retry.ALWAYS, delay.compareTo(DELAY_MAX) > 0 ? DELAY_MAX : delay, httpStatus);
  }

  /**
   * Returns a copy that is retried in the same way, but affects neither the circuit breaker nor the
   * concurrency limit. It suits the failure of one instance that no longer receives calls.
   */
  public Classification uncounted() {
    return new Classification(Kind.IGNORED, retry, delay, httpStatus);
  }

  /** Returns the effect on the circuit breaker and the concurrency limit. */
  public Kind kind() {
    return kind;
  }

  /** Returns the minimum delay before the next attempt, if there is one. */
  public Optional<Duration> delay() {
    return Optional.ofNullable(delay);
  }

  Retry retry() {
    return retry;
  }

  int httpStatus() {
    return httpStatus;
  }

  boolean isUncountedFailure() {
    return kind == Kind.IGNORED && retry != Retry.NEVER;
  }

  /** Returns whether the service could not serve the call. */
  boolean isUnavailable() {
    return kind == Kind.FAILURE || kind == Kind.OVERLOAD;
  }

  @Override
  public String toString() {
    return httpStatus == 0
        ? kind.name().toLowerCase(Locale.ROOT).replace('_', ' ')
        : "HTTP " + httpStatus;
  }
}
