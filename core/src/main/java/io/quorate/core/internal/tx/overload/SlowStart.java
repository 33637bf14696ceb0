package io.quorate.core.internal.tx.overload;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Limits the concurrent calls of one saga step after they have overloaded its participant. Without
 * a limit, retries queue behind abandoned requests and time out too (congestion collapse).
 *
 * <ol>
 *   <li>An <i>answer</i> is a known verdict after more than 5 ms. A quicker call may not have
 *       reached the participant.
 *   <li>A <i>loss</i> is an unknown verdict after at least 1 s, if a recent answer took over half
 *       as long, or {@linkplain #projected predicts} that much. That is evidence of a queue, which
 *       a participant that hangs does not give.
 *   <li>Both counts decay by {@code exp(-elapsed / timeout)}. When losses exceed answers by 32, the
 *       step <i>falls back</i> to a limit of 8, and further calls wait in order of arrival.
 *   <li>An answer raises the limit by one if it lies in the first quarter of the span from the
 *       {@link Baseline} since the fallback to the loss that caused it.
 *   <li>The limit ends at a known verdict that leaves fewer calls than it allows.
 * </ol>
 *
 * <p>Pure, and not thread-safe. Times are nanoseconds, and {@code now} must not be negative or
 * decrease.
 *
 * @param <C> a call
 */
final class SlowStart<C> {
  static final int FIRST_LIMIT = 8;

  private static final int UNLIMITED = Integer.MAX_VALUE;
  private static final int EXCESS_LOSSES = 32;
  private static final long ANSWER_NANOS_MIN = 5_000_000;
  private static final long LOSS_NANOS_MIN = 1_000_000_000;

  /** A duration that indicates a queue, and fades by a quarter of the elapsed time. */
  static final class Evidence {
    private long duration;
    private long answeredAt;

    private long at(long now) {
      return duration - (now - answeredAt) / 4;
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
      if (++count == FIRST_LIMIT) {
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
  private final SequencedSet<C> waiting = new LinkedHashSet<>();
  private int limit = UNLIMITED;

  /** Can exceed the limit, after a fallback and through {@link #stopWaiting}. */
  private int inFlight;

  private double answers;
  private double losses;
  private long decayedAt;
  private Baseline baseline = new Baseline();
  private long fallbackLoss;

  /** The moving average of the time by which answers exceed the baseline. */
  private long recentDelay;

  SlowStart(Evidence shared, long timeout) {
    this.shared = shared;
    this.timeout = timeout;
  }

  boolean isLimited() {
    return limit != UNLIMITED;
  }

  /** Counts a call as in flight and returns true, or else queues it for {@link #admitNext}. */
  boolean admit(C call) {
    if (inFlight >= limit) {
      waiting.add(call);
      return false;
    }
    inFlight++;
    return true;
  }

  /** Admits the oldest waiting call if it fits. After each ended call, repeat this until null. */
  @Nullable C admitNext() {
    if (waiting.isEmpty() || inFlight >= limit) {
      return null;
    }
    inFlight++;
    return waiting.removeFirst();
  }

  /** Admits a call regardless of the limit, if it is still waiting. */
  void stopWaiting(C call) {
    if (waiting.remove(call)) {
      inFlight++;
    }
  }

  /** Ends an admitted call that was cancelled or never sent, and so is no evidence. */
  void onDropped() {
    inFlight--;
  }

  /** Ends an admitted call that has any verdict but {@code Unknown}. */
  void onKnown(long duration, long now) {
    inFlight--;
    if (duration > ANSWER_NANOS_MIN) {
      onAnswer(duration, now);
    }
    if (inFlight + waiting.size() < limit) {
      limit = UNLIMITED;
    }
  }

  private void onAnswer(long duration, long now) {
    decay(now);
    answers++;
    long unqueued = baseline.add(duration);
    long delay = duration - unqueued;
    recentDelay += (delay - recentDelay) / 4;
    slowest.set(Math.max(duration, (7 * slowest.at(now) + duration) / 8), now);
    shared.raise(recentDelay, now);
    double drain = delay > LOSS_NANOS_MIN ? (double) duration * inFlight / answers : 0;
    projected.set(Math.min(timeout, (long) drain), now);
    if (isLimited() && delay <= (fallbackLoss - unqueued) / 4) {
      limit++;
    }
  }

  /** Ends an admitted call whose verdict is {@code Unknown}. */
  void onUnknown(long duration, long now) {
    inFlight--;
    // A call that ignores its interrupt ends only after a grace period.
    long loss = Math.min(duration, timeout);
    long own = Math.max(slowest.at(now), projected.at(now));
    if (duration < LOSS_NANOS_MIN || Math.max(own, shared.at(now)) <= loss / 2) {
      return;
    }
    decay(now);
    losses++;
    if (losses >= answers + EXCESS_LOSSES) {
      limit = FIRST_LIMIT;
      losses = 0;
      shared.raise(own, now);
      fallbackLoss = loss;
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
