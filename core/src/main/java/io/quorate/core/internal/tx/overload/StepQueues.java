package io.quorate.core.internal.tx.overload;

import io.quorate.core.time.Ticker;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.ProtocolId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Applies {@link SlowStart} to the threads that call the steps of one definition. Thread-safe. */
public final class StepQueues {
  /** The minimum duration of a call whose unknown verdict may be a timeout in a queue: 1 s. */
  public static final long LOSS_NANOS_MIN = SlowStart.LOSS_NANOS_MIN;

  private final ProtocolId definition;
  private final Ticker ticker;
  private final Logger logger;
  private final long originNanos;

  /** Guards the fields below. One lock serves all steps, because they share evidence. */
  private final ReentrantLock lock = new ReentrantLock();

  private final SlowStart.Evidence shared = new SlowStart.Evidence();
  private final Map<String, SlowStart<Place>> steps = new HashMap<>();

  public StepQueues(ProtocolId definition, Ticker ticker, Logger logger) {
    this.logger = logger;
    this.definition = definition;
    this.ticker = ticker;
    originNanos = ticker.nanos();
  }

  /**
   * Returns the place of a new call, which must {@linkplain Place#leave leave} it exactly once.
   *
   * @param isFresh whether the call has priority; false only for a retry whose saga has had an
   *     unknown verdict after at least {@link #LOSS_NANOS_MIN}, or was loaded with a retry due
   */
  public Place enter(String step, Duration timeout, boolean isFresh) {
    lock.lock();
    try {
      SlowStart<Place> rule =
          steps.computeIfAbsent(step, name -> new SlowStart<>(shared, timeout.toNanos()));
      Place place = new Place(step, rule);
      if (!rule.admit(place, isFresh)) {
        place.turn = new CountDownLatch(1);
      }
      return place;
    } finally {
      lock.unlock();
    }
  }

  /** The place of one call: first in the queue, if the step is limited, and then in flight. */
  public final class Place {
    private final String step;
    private final SlowStart<Place> rule;

    /** Null if the call was admitted immediately. */
    private @Nullable CountDownLatch turn;

    private Place(String step, SlowStart<Place> rule) {
      this.step = step;
      this.rule = rule;
    }

    /** Returns whether the call was queued. */
    public boolean mustWait() {
      return turn != null;
    }

    /** Blocks until it is this call's turn, or until {@link #stopWaiting}. */
    public void await() throws InterruptedException {
      if (turn != null) {
        turn.await();
      }
    }

    /** Lets the call proceed, even above the limit. */
    public void stopWaiting() {
      lock.lock();
      try {
        rule.stopWaiting(this);
        if (turn != null) {
          turn.countDown();
        }
      } finally {
        lock.unlock();
      }
    }

    /**
     * Frees the place for the next calls.
     *
     * @param verdict {@code null} if the call was cancelled or not sent
     * @param durationNanos the time since the call was sent
     */
    public void leave(@Nullable Verdict verdict, long durationNanos) {
      boolean wasLimited;
      boolean isLimited;
      lock.lock();
      try {
        if (turn != null) {
          rule.stopWaiting(this);
        }
        wasLimited = rule.isLimited();
        count(verdict, durationNanos, ticker.nanos() - originNanos);
        isLimited = rule.isLimited();
        for (Place next = rule.admitNext(); next != null; next = rule.admitNext()) {
          next.stopWaiting();
        }
      } finally {
        lock.unlock();
      }
      if (isLimited && !wasLimited) {
        logger.warn(
            "participant overloaded definition={} branch={}; the step falls back to {}"
                + " concurrent calls, and the others wait. Set atMost on it to prevent this",
            definition,
            step,
            SlowStart.FIRST_LIMIT);
      } else if (wasLimited && !isLimited) {
        logger.info("call limit ended definition={} branch={}", definition, step);
      }
    }

    private void count(@Nullable Verdict verdict, long duration, long now) {
      if (verdict == null) {
        rule.onDropped(this);
      } else if (verdict instanceof Verdict.Unknown) {
        rule.onUnknown(this, duration, now);
      } else {
        rule.onKnown(this, duration, now);
      }
    }
  }
}
