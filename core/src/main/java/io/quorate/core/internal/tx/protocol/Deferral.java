package io.quorate.core.internal.tx.protocol;

import io.quorate.core.internal.tx.call.Causes.Mark;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Verdict;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A series of calls that were {@linkplain Verdict.Unknown#notSent not sent} or found an earlier one
 * {@linkplain Verdict.Unknown#inProgress in progress}. Such calls do not count as attempts during a
 * retry window. The series is kept only in memory, so that an overloaded participant causes no
 * writes to the log.
 *
 * @param since when the series began; {@code null} if there is none
 * @param repeats the number of calls in it
 * @param wasSent whether a call may have reached the participant
 */
public record Deferral(@Nullable Instant since, int repeats, boolean wasSent) {
  /** The default retry window of a step or participant. */
  public static final Duration RETRY_WINDOW = Duration.ofMinutes(1);

  /** From this attempt on, a call counts as stuck; by default, after about half a minute. */
  public static final int STUCK_ATTEMPTS = 10;

  /** The initial state, before any call has returned. */
  public static final Deferral NONE = new Deferral(null, 0, false);

  /** The state after a call that may have reached the participant, with no series in progress. */
  public static final Deferral SENT = new Deferral(null, 0, true);

  private static final Deferral EXHAUSTED = new Deferral(Instant.MIN, 0, true);
  private static final Duration RETRY_WINDOW_MAX = Duration.ofDays(30);

  private static final Retry BACKOFF =
      Retry.exponential(Duration.ofMillis(50), Duration.ofSeconds(2));

  /** Validates a retry window that the application has set. */
  public static Duration requireRetryWindow(String owner, Duration retryWindow) {
    if (retryWindow.isNegative() || retryWindow.compareTo(RETRY_WINDOW_MAX) > 0) {
      throw new IllegalArgumentException(
          "%s: retryWindow: %s (expected: >= 0, <= %s)"
              .formatted(owner, retryWindow, RETRY_WINDOW_MAX));
    }
    return retryWindow;
  }

  /** Whether this verdict begins or continues a series. */
  public static boolean appliesTo(Verdict.Unknown verdict) {
    return verdict.isNotSent() || verdict.isInProgress();
  }

  /** Converts a verdict into an ordinary failed attempt, once the retry window has expired. */
  public static Verdict.Unknown exhausted(Verdict.Unknown verdict) {
    return new Verdict.Unknown(Mark.WINDOW_EXPIRED.with(verdict.cause()));
  }

  /** Returns the state after a failed attempt. An expired retry window does not start again. */
  public static Deferral afterAttempt(String cause) {
    return Mark.WINDOW_EXPIRED.isOn(cause) ? EXHAUSTED : SENT;
  }

  /** The series with one more call. */
  public Deferral plus(Verdict.Unknown verdict, Instant now) {
    return new Deferral(since == null ? now : since, repeats + 1, wasSent || !verdict.isNotSent());
  }

  /** Whether there were calls, and all were rejected before they were sent. */
  public boolean isUnsent() {
    return since != null && !wasSent;
  }

  /**
   * Returns the reference that observers get for a call whose series has outlasted its retry
   * window. They recognize a stuck call by its attempt, which a series does not raise.
   */
  public BranchRef asStuck(BranchRef ref) {
    int attempt = Math.max(repeats, STUCK_ATTEMPTS);
    return new BranchRef(
        ref.tx(), ref.branch(), ref.phase(), attempt, ref.epoch(), ref.startedAt());
  }

  /** Returns the backoff before the next call, or {@code null} if the retry window has expired. */
  public @Nullable Duration backoff(
      Verdict.Unknown verdict, Instant now, Duration retryWindow, long seed) {
    if (since == null || !now.isBefore(since.plus(retryWindow))) {
      return null;
    }
    Duration left = Duration.between(now, since.plus(retryWindow));
    Duration planned = BACKOFF.pauseAfter(repeats, seed);
    return verdict.pause(planned.compareTo(left) < 0 ? planned : left);
  }
}
