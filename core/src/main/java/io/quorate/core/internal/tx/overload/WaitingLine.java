package io.quorate.core.internal.tx.overload;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The calls that wait for a limit. They are served in order of arrival, except while the oldest
 * ones keep being cancelled. In that order, each call would be sent just before it is cancelled
 * too, so the newest goes first instead (adaptive LIFO).
 *
 * <p>Overtaking lets older calls expire, so it needs evidence that the order of arrival fails. That
 * evidence is a <i>pressure</i> between 0 and 40.
 *
 * <ul>
 *   <li>Cancelling the oldest call, or one in flight, adds 8. Each turn subtracts 1.
 *   <li>The pressure is reset by an empty line, and by the cancellation of a call that an earlier
 *       turn would not have saved: one that has overtaken, or that hangs, because it was in flight
 *       for over twice as long as the slowest recent answer.
 * </ul>
 *
 * <p>The newest call goes first if the pressure exceeds 24, and has lasted for as many arrivals as
 * there are calls waiting. A burst that expires all at once therefore changes nothing, nor do three
 * cancellations, and at most 16 calls overtake after the last one.
 *
 * <p>Pure, and not thread-safe. Durations are nanoseconds.
 *
 * @param <C> a call, which must not equal another call that is waiting or in flight
 */
final class WaitingLine<C> {
  private static final int CANCELLATION_PRESSURE = 8;
  private static final int PRESSURE_TOLERATED = 3 * CANCELLATION_PRESSURE;
  private static final int PRESSURE_MAX = 5 * CANCELLATION_PRESSURE;
  private static final int HANG_FACTOR = 2;

  /** Each quicker answer lowers {@link #slowestAnswer} by a sixteenth. */
  private static final int SLOWEST_FADE_DIVISOR = 16;

  private final SequencedSet<C> waiting = new LinkedHashSet<>();
  private final Predicate<? super C> isCancellable;

  /** The calls in flight that were sent before older ones. */
  private final Set<C> overtakers = new HashSet<>();

  private int pressure;

  /** The cancellable calls that have arrived since the pressure was last 0. */
  private long arrivals;

  /** Zero until a call has been answered. */
  private long slowestAnswer;

  /** Creates a line whose oldest call keeps its turn unless it is cancellable. */
  WaitingLine(Predicate<? super C> isCancellable) {
    this.isCancellable = isCancellable;
  }

  void add(C call) {
    if (waiting.isEmpty()) {
      setPressure(0);
    } else if (pressure > 0 && isCancellable.test(call)) {
      arrivals++;
    }
    waiting.add(call);
  }

  boolean remove(C call) {
    return waiting.remove(call);
  }

  boolean contains(C call) {
    return waiting.contains(call);
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  int size() {
    return waiting.size();
  }

  /** Removes and returns the call whose turn it is. The line must not be empty. */
  C next() {
    boolean takesNewest =
        pressure > PRESSURE_TOLERATED
            && arrivals >= waiting.size()
            && isCancellable.test(waiting.getFirst());
    setPressure(pressure - 1);
    if (!takesNewest) {
      return waiting.removeFirst();
    }
    overtakers.add(waiting.getLast());
    return waiting.removeLast();
  }

  /**
   * Counts the cancellation of a call that is waiting or in flight. Call it once per call.
   *
   * @param duration the time since the call was sent, or zero
   */
  void onCancelled(C call, long duration) {
    boolean hangs = slowestAnswer > 0 && duration > HANG_FACTOR * slowestAnswer;
    if (hangs || overtakers.contains(call)) {
      setPressure(0);
    } else if (!waiting.contains(call) || waiting.getFirst().equals(call)) {
      setPressure(pressure + CANCELLATION_PRESSURE);
    }
  }

  /** Records how long a cancellable call took to get a known verdict. */
  void onAnswered(long duration) {
    slowestAnswer = Math.max(duration, slowestAnswer - slowestAnswer / SLOWEST_FADE_DIVISOR);
  }

  /** Reports that a call is no longer in flight. */
  void onEnded(C call) {
    overtakers.remove(call);
  }

  private void setPressure(int wanted) {
    pressure = Math.min(PRESSURE_MAX, Math.max(0, wanted));
    if (pressure == 0) {
      arrivals = 0;
    }
  }
}
