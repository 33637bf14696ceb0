package io.quorate.core.internal.tx.overload;

/**
 * Computes the concurrency limit of one saga step after its calls have overloaded its participant.
 * Without a limit, retries queue behind abandoned requests and time out too (congestion collapse).
 * {@link Admission} decides which calls wait for the limit, and in which order they are sent.
 *
 * <p><b>Detecting an overload.</b> A step starts without a limit, and counts two kinds of result.
 *
 * <ul>
 *   <li>An <i>answer</i> is a known verdict after more than 5 ms. A quicker call may not have
 *       reached the participant.
 *   <li>A <i>loss</i> is an unknown verdict after at least 1 s, if a recent answer took over half
 *       as long, or {@linkplain #projected predicts} that much. That is evidence of a queue, which
 *       a participant that hangs does not give.
 * </ul>
 *
 * <p>Both counts decay by {@code exp(-elapsed / timeout)}. When losses exceed answers by 32, the
 * step <i>falls back</i> to a limit of 8, and further calls wait.
 *
 * <p><b>Adjusting the limit.</b> An answer is <i>quick</i> if {@code duration - baseline <= (loss -
 * baseline) / 4}, and otherwise <i>slow</i>. The {@link Baseline} is measured since the fallback,
 * and {@code loss} is the duration of the call that caused the fallback.
 *
 * <ul>
 *   <li>A quick answer raises the limit by one.
 *   <li>After 8 slow answers in a row, each further one lowers it by one. At the minimum of 8, it
 *       resets the baseline instead, because the participant is then slow even without a queue.
 *   <li>The limit ends at a known verdict that leaves fewer calls than it allows.
 * </ul>
 *
 * <p><b>Exceeding the limit.</b> An action is sent above the limit once it has waited for half of
 * {@code time left - timeout} before its deadline or its key's expiry. If the deadline would cancel
 * it, it is sent only if the participant <i>keeps up</i>: answers outnumber losses and fewer than 8
 * in a row were slow, or a known verdict took at most 5 ms during the last timeout. Otherwise such
 * calls would keep timing out, and prolong the overload.
 *
 * <p><b>Repeats</b> have a separate limit. They are the repeated compensations and settling calls,
 * and an action's fourth and later attempts while its step has had no known verdict for one
 * timeout. That limit counts a loss even without evidence of a queue, because their many attempts
 * pile up at a participant that hangs, and keep it overloaded when it resumes. Its {@code loss} is
 * always the step's timeout. Such a call waits for at most one timeout. It is then sent if the
 * participant is <i>responsive</i>, and otherwise misses its turn. Responsive means that the latest
 * known verdict of these calls came during the last timeout, and took at most half of it. Verdicts
 * of actions do not count, because one healthy destination would let all calls flood an overloaded
 * one. Three kinds of call skip this queue: the last attempt, one whose key is past half of its
 * lifetime, and the first three attempts if an action of the step had a known verdict during the
 * last timeout.
 *
 * <p><b>Limits.</b> A participant that only hangs, or rejects requests instead of queueing them,
 * does not trigger the fallback of first calls. Each replica decides alone, and stores nothing.
 * Behind another replica's flood, or after a restart, it sees only a hang, and can undo most of a
 * batch.
 *
 * <p>Slow start cannot save a step with {@code Retry.never()} or a short deadline. A few seconds of
 * refused connections can use up the attempts of waiting steps that are neither guarded nor
 * external. New sagas wait behind all earlier first calls, even their parents', and the items of a
 * list share a limit. Sagas that have timed out wait longest, so more of them may be undone.
 * Without a deadline, they can take hours to give up on a hanging participant.
 *
 * <p>A repeat that misses its turn counts as not sent, and so uses an attempt only after the retry
 * window. The wait can delay a rollback, or a call to a healthy destination beside one that hangs.
 *
 * <p>Pure, and not thread-safe. Times are nanoseconds, and {@code now} must not be negative or
 * decrease.
 */
final class SlowStart {
  /** The limit after a fallback, which is also the minimum. */
  static final int FIRST_LIMIT = 8;

  /** A call that fails sooner, as on a refused connection, has not timed out in a queue. */
  static final long LOSS_NANOS_MIN = 1_000_000_000;

  private static final int UNLIMITED = Integer.MAX_VALUE;
  private static final long ANSWER_NANOS_MIN = 5_000_000;

  /** The margin of losses over answers, so that a few timeouts cause no fallback. */
  private static final int EXCESS_LOSSES = 32;

  /** The slow answers in a row that leave the limit unchanged, because they may be outliers. */
  private static final int SLOW_ANSWERS_TOLERATED = 8;

  /** The answers in one round of the {@link Baseline}. */
  private static final int BASELINE_ROUND_SIZE = 8;

  /** A quick answer uses at most a quarter of the time that a call can queue before it is lost. */
  private static final int QUICK_DELAY_DIVISOR = 4;

  /** A queue explains a loss only if the evidence exceeds half of the loss's duration. */
  private static final int LOSS_EVIDENCE_DIVISOR = 2;

  /** Evidence fades by a quarter of the elapsed time, so it lasts until queued calls time out. */
  private static final int EVIDENCE_FADE_DIVISOR = 4;

  /** An answer has a weight of a quarter in {@link #recentDelay}, which damps an outlier. */
  private static final int DELAY_SMOOTHING = 4;

  /** A quicker answer has a weight of an eighth in {@link #slowest}, so one does not refute it. */
  private static final int SLOWEST_SMOOTHING = 8;

  /** A duration that indicates a queue, and fades over time. */
  static final class Evidence {
    private long duration;
    private long answeredAt;

    private long at(long now) {
      return duration - (now - answeredAt) / EVIDENCE_FADE_DIVISOR;
    }

    private void set(long answer, long now) {
      duration = answer;
      answeredAt = now;
    }

    private void raise(long answer, long now) {
      set(Math.max(at(now), answer), now);
    }
  }

  /**
   * The duration of an answer that has not queued: the lowest mean of a round of 8 answers. The
   * quickest single answer may be a cache hit, beside which all others would look slow.
   */
  private static final class Baseline {
    private long lowest = Long.MAX_VALUE;
    private long sum;
    private int count;

    /**
     * Adds an answer, and returns the baseline. During the first round, that is its mean so far.
     */
    long add(long answer) {
      sum += answer;
      if (++count == BASELINE_ROUND_SIZE) {
        lowest = Math.min(lowest, sum / count);
        sum = 0;
        count = 0;
      }
      return lowest == Long.MAX_VALUE ? sum / count : lowest;
    }
  }

  /** The slowest recent answer. Quicker ones refute it, so that an outlier is no evidence. */
  private final Evidence slowest = new Evidence();

  /**
   * The queueing that any step of the definition has met, because a later step at the same
   * participant may never have been answered. A step that is always slow adds nothing to it.
   */
  private final Evidence shared;

  /**
   * How long the calls in flight would take at the pace of the answers so far, if the latest one
   * was over 1 s slower than the baseline. Replicas send a batch in bursts, so one of them may get
   * only the early answers, while its other calls queue behind those of its peers.
   */
  private final Evidence projected = new Evidence();

  private final long timeout;
  private final boolean needsEvidence;

  private int limit = UNLIMITED;
  private double answers;
  private double losses;
  private long decayedAt;
  private Baseline baseline = new Baseline();
  private long fallbackLoss;
  private int slowAnswersInARow;

  /** The moving average of the time by which answers exceed the baseline. */
  private long recentDelay;

  private long lastKnownAt = Long.MIN_VALUE;
  private long lastKnownDuration;
  private long lastAnswerAt = Long.MIN_VALUE;

  /** The time of the last known verdict that was too quick to count as an answer. */
  private long lastInstantVerdictAt = Long.MIN_VALUE;

  private SlowStart(Evidence shared, long timeout, boolean needsEvidence) {
    this.shared = shared;
    this.timeout = timeout;
    this.needsEvidence = needsEvidence;
  }

  /** Returns the slow start of a step's actions, which shares evidence with the other steps. */
  static SlowStart forActions(Evidence shared, long timeout) {
    return new SlowStart(shared, timeout, /* needsEvidence= */ true);
  }

  /** Returns the slow start of a step's repeats. */
  static SlowStart forRepeats(long timeout) {
    return new SlowStart(new Evidence(), timeout, /* needsEvidence= */ false);
  }

  int limit() {
    return limit;
  }

  boolean isLimited() {
    return limit != UNLIMITED;
  }

  /** Returns whether a call above the limit is likely to be answered. */
  boolean keepsUp(long now) {
    return (answers > losses && slowAnswersInARow < SLOW_ANSWERS_TOLERATED)
        || lastInstantVerdictAt > now - timeout;
  }

  /** Returns whether a known verdict was counted during the last timeout. */
  boolean hasRecentVerdict(long now) {
    return Math.max(lastAnswerAt, lastInstantVerdictAt) > now - timeout;
  }

  /** Returns whether the latest known verdict is recent, and came too soon to indicate a queue. */
  boolean isResponsive(long now) {
    return lastKnownAt > now - timeout && lastKnownDuration <= timeout / LOSS_EVIDENCE_DIVISOR;
  }

  /** Records any verdict but {@code Unknown}, even of a call that must not change the limit. */
  void observeKnown(long duration, long now) {
    lastKnownAt = now;
    lastKnownDuration = duration;
    if (duration <= ANSWER_NANOS_MIN) {
      lastInstantVerdictAt = now;
    }
  }

  /**
   * Adjusts the limit to any verdict but {@code Unknown}.
   *
   * @param inFlight the step's other calls in flight
   * @param waiting the step's calls that wait for the limit
   */
  void onKnown(long duration, long now, int inFlight, int waiting) {
    if (duration > ANSWER_NANOS_MIN) {
      onAnswer(duration, now, inFlight);
    }
    if (inFlight + waiting < limit) {
      limit = UNLIMITED;
    }
  }

  private void onAnswer(long duration, long now, int inFlight) {
    decay(now);
    answers++;
    lastAnswerAt = now;
    long unqueued = baseline.add(duration);
    long delay = duration - unqueued;
    recentDelay += (delay - recentDelay) / DELAY_SMOOTHING;
    long smoothed = ((SLOWEST_SMOOTHING - 1) * slowest.at(now) + duration) / SLOWEST_SMOOTHING;
    slowest.set(Math.max(duration, smoothed), now);
    shared.raise(recentDelay, now);
    double drain = delay > LOSS_NANOS_MIN ? (double) duration * inFlight / answers : 0;
    projected.set(Math.min(timeout, (long) drain), now);
    if (isLimited()) {
      adjustLimit(delay <= (fallbackLoss - unqueued) / QUICK_DELAY_DIVISOR);
    }
  }

  private void adjustLimit(boolean isQuick) {
    if (isQuick) {
      limit++;
      slowAnswersInARow = 0;
    } else if (slowAnswersInARow < SLOW_ANSWERS_TOLERATED) {
      slowAnswersInARow++;
    } else if (limit > FIRST_LIMIT) {
      limit--;
    } else {
      baseline = new Baseline();
    }
  }

  /** Counts an {@code Unknown} verdict. */
  void onUnknown(long duration, long now) {
    // A call that ignores its interrupt ends only after a grace period.
    long loss = Math.min(duration, timeout);
    long own = Math.max(slowest.at(now), projected.at(now));
    if (duration < LOSS_NANOS_MIN
        || (needsEvidence && Math.max(own, shared.at(now)) <= loss / LOSS_EVIDENCE_DIVISOR)) {
      return;
    }
    decay(now);
    losses++;
    if (losses >= answers + EXCESS_LOSSES) {
      limit = FIRST_LIMIT;
      losses = 0;
      shared.raise(own, now);
      // Without evidence, the loss may be a failure that is quicker than any answer.
      fallbackLoss = needsEvidence ? loss : timeout;
      baseline = new Baseline();
    }
  }

  private void decay(long now) {
    double remaining = Math.exp((double) (decayedAt - now) / timeout);
    answers *= remaining;
    losses *= remaining;
    decayedAt = now;
  }
}
