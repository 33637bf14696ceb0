package io.quorate.core.internal.tx.overload;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.Predicate;

/**
 * The calls that wait for a limit. They are served in order of arrival, except while the oldest
 * ones keep being cancelled. In that order, each call would be sent just before it is cancelled
 * too, so the newest goes first instead (adaptive LIFO).
 *
 * <p>Cancelling the oldest call, or one in flight while others wait, adds 8 to a <i>pressure</i>,
 * up to 40. Each turn subtracts 1, and an empty line resets it. Above 24, the newest call gets the
 * turn. Three cancellations therefore change nothing, and at most 16 calls overtake after the last.
 *
 * <p>Pure, and not thread-safe.
 *
 * @param <C> a call, which must not equal another call that is waiting or in flight
 */
final class WaitingLine<C> {
  private static final int CANCELLATION_PRESSURE = 8;
  private static final int PRESSURE_TOLERATED = 3 * CANCELLATION_PRESSURE;
  private static final int PRESSURE_MAX = 5 * CANCELLATION_PRESSURE;

  private final SequencedSet<C> waiting = new LinkedHashSet<>();
  private final Predicate<? super C> mayBeOvertaken;
  private int pressure;

  /** Creates a line whose oldest call keeps its turn unless it matches the predicate. */
  WaitingLine(Predicate<? super C> mayBeOvertaken) {
    this.mayBeOvertaken = mayBeOvertaken;
  }

  void add(C call) {
    if (waiting.isEmpty()) {
      pressure = 0;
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
    boolean takesNewest = pressure > PRESSURE_TOLERATED && mayBeOvertaken.test(waiting.getFirst());
    pressure = Math.max(0, pressure - 1);
    return takesNewest ? waiting.removeLast() : waiting.removeFirst();
  }

  /** Counts the cancellation of a call that is waiting or in flight. Call it once per call. */
  void onCancelled(C call) {
    if (!waiting.isEmpty() && (!waiting.contains(call) || waiting.getFirst().equals(call))) {
      pressure = Math.min(PRESSURE_MAX, pressure + CANCELLATION_PRESSURE);
    }
  }
}
