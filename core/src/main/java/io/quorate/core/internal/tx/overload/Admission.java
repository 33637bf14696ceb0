package io.quorate.core.internal.tx.overload;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which calls of one saga step are sent under the limit of its {@link SlowStart}, and
 * reports their verdicts to it.
 *
 * <p>A call is <i>fresh</i> unless it is a retry of a saga that may already have timed out; see
 * {@link StepQueues#enter}. A step can have several destinations, such as tenants, and the retries
 * for one that hangs must not block the calls to the others.
 *
 * <ul>
 *   <li>Fresh calls are admitted first, in the order of a {@link WaitingLine}, and then the others,
 *       in order of arrival.
 *   <li>While fewer than 8 fresh calls are in flight, one is admitted even above the limit. It
 *       counts as in flight, but its verdict does not change the limit: a healthy destination would
 *       otherwise raise it for the overloaded one.
 * </ul>
 *
 * <p>Pure, and not thread-safe. Times are those of {@link SlowStart}.
 *
 * @param <C> a call, which must not equal another call that is waiting or in flight
 */
final class Admission<C> {
  /** The fresh calls that may always be in flight. Bounded, because a new batch is fresh too. */
  private static final int FRESH_PLACES = 8;

  private final SlowStart slowStart;
  private final WaitingLine<C> waitingFresh = new WaitingLine<>(call -> true);
  private final WaitingLine<C> waitingRetries = new WaitingLine<>(call -> false);

  /** The fresh calls in flight, including those that were sent before the fallback. */
  private final Set<C> freshInFlight = new HashSet<>();

  /** The subset of {@link #freshInFlight} that was admitted above the limit. */
  private final Set<C> aboveLimit = new HashSet<>();

  /** Can exceed the limit: after it falls, through fresh calls and through {@link #stopWaiting}. */
  private int inFlight;

  Admission(SlowStart slowStart) {
    this.slowStart = slowStart;
  }

  SlowStart slowStart() {
    return slowStart;
  }

  /** Counts a call as in flight and returns true, or else queues it for {@link #admitNext}. */
  boolean admit(C call, boolean isFresh) {
    if (!hasPlace(isFresh)) {
      (isFresh ? waitingFresh : waitingRetries).add(call);
      return false;
    }
    start(call, isFresh);
    return true;
  }

  /** Admits the next waiting call if it fits. After each change, repeat this until null. */
  @Nullable C admitNext() {
    boolean isFresh = !waitingFresh.isEmpty();
    WaitingLine<C> waiting = isFresh ? waitingFresh : waitingRetries;
    if (waiting.isEmpty() || !hasPlace(isFresh)) {
      return null;
    }
    C call = waiting.next();
    start(call, isFresh);
    return call;
  }

  /**
   * Admits a call regardless of the limit, and returns whether it was still waiting. It takes no
   * fresh place.
   */
  boolean stopWaiting(C call) {
    boolean wasWaiting = waitingFresh.remove(call) || waitingRetries.remove(call);
    if (wasWaiting) {
      inFlight++;
    }
    return wasWaiting;
  }

  /** Makes a waiting retry the newest of the fresh calls. */
  void makeFresh(C call) {
    if (waitingRetries.remove(call)) {
      waitingFresh.add(call);
    }
  }

  /** Reports, at most once and before the call ends, that it is no longer wanted. */
  void onCancelled(C call, long duration) {
    if (freshInFlight.contains(call) || waitingFresh.contains(call)) {
      waitingFresh.onCancelled(call, duration);
    }
  }

  /** Ends an admitted call that was cancelled or never sent, and so is no evidence. */
  void onDropped(C call) {
    end(call);
  }

  /** Ends an admitted call that has any verdict but {@code Unknown}. */
  void onKnown(C call, long duration, long now) {
    waitingFresh.onAnswered(duration);
    slowStart.observeKnown(duration, now);
    if (end(call)) {
      slowStart.onKnown(duration, now, inFlight, waitingFresh.size() + waitingRetries.size());
    }
  }

  /** Ends an admitted call whose verdict is {@code Unknown}. */
  void onUnknown(C call, long duration, long now) {
    if (end(call)) {
      slowStart.onUnknown(duration, now);
    }
  }

  private boolean hasPlace(boolean isFresh) {
    return inFlight < slowStart.limit() || (isFresh && freshInFlight.size() < FRESH_PLACES);
  }

  private void start(C call, boolean isFresh) {
    if (isFresh) {
      freshInFlight.add(call);
      if (inFlight >= slowStart.limit()) {
        aboveLimit.add(call);
      }
    }
    inFlight++;
  }

  /** Frees the place of a call, and returns whether its verdict can change the limit. */
  private boolean end(C call) {
    inFlight--;
    freshInFlight.remove(call);
    waitingFresh.onEnded(call);
    return !aboveLimit.remove(call);
  }
}
