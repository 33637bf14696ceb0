package io.quorate.core.internal.tx.engine;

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
 *       quickest answer since the fallback to the loss that caused it.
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
  }

  /**
   * The slowest answer. The steps of a definition share it, because a later step at the same
   * participant may never have been answered.
   */
  private final Evidence slowest;

  /**
   * How long the calls in flight would take at the pace of the answers so far, if the latest one was
   * over 1 s slower than the quickest. Replicas send a batch in bursts, so one of them may get only
   * the early answers, while its other calls queue behind those of its peers.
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
  private long quickestAnswer = Long.MAX_VALUE;
  private long fallbackLoss;

  SlowStart(Evidence slowest, long timeout) {
    this.slowest = slowest;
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
      decay(now);
      answers++;
      slowest.set(Math.max(slowest.at(now), duration), now);
      quickestAnswer = Math.min(quickestAnswer, duration);
      boolean hasQueued = duration - quickestAnswer > LOSS_NANOS_MIN;
      double drain = hasQueued ? (double) duration * inFlight / answers : 0;
      projected.set(Math.min(timeout, (long) drain), now);
      if (isLimited() && duration - quickestAnswer <= (fallbackLoss - quickestAnswer) / 4) {
        limit++;
      }
    }
    if (inFlight + waiting.size() < limit) {
      limit = UNLIMITED;
    }
  }

  /** Ends an admitted call whose verdict is {@code Unknown}. */
  void onUnknown(long duration, long now) {
    inFlight--;
    // A call that ignores its interrupt ends only after a grace period.
    long loss = Math.min(duration, timeout);
    if (duration < LOSS_NANOS_MIN || Math.max(slowest.at(now), projected.at(now)) <= loss / 2) {
      return;
    }
    decay(now);
    losses++;
    if (losses >= answers + EXCESS_LOSSES) {
      limit = FIRST_LIMIT;
      losses = 0;
      fallbackLoss = loss;
      quickestAnswer = loss;
    }
  }

  private void decay(long now) {
    double remaining = Math.exp((double) (decayedAt - now) / timeout);
    answers *= remaining;
    losses *= remaining;
    decayedAt = now;
  }
}
