package io.quorate.resilience;

import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;

/**
 * A concurrency limit that stays at its maximum until there is evidence of overload.
 *
 * <p>Load shedding starts when
 *
 * <ul>
 *   <li>many calls time out, or the service rejects them as overload; or
 *   <li>a {@linkplain QueueDetector growing queue} has become so long that the next call would use
 *       {@value #DEADLINE_RATIO} of its timeout, by Little's law: {@code latency = inFlight /
 *       throughput}.
 * </ul>
 *
 * <p>While it lasts, each window multiplies the limit by {@code target / latency}. The target is
 * {@value #TOLERANCE} times the latency without a queue, the base latency, but at most a quarter of
 * the way from there to the timeout. The service thus stays fully used behind a short queue.
 * Critical calls are admitted as long as they can be expected to finish in time. The base latency
 * may have been measured behind a queue, so the limit is briefly lowered every {@link
 * #PROBE_INTERVAL} to measure it again, as Envoy's adaptive concurrency filter does.
 *
 * <p>Shedding stops after {@link #CALM} without timeouts or rejections from the service, if the
 * limit was not reached in that time or latency is back to normal. It also stops if rejections
 * {@linkplain QuotaDetector do not fall with the limit}. If a queue started it, but no call times
 * out and lowering the limit leaves latency unchanged, the service has only become slower, and its
 * usual load is admitted again.
 *
 * <p>When timeouts amount to a quarter of the calls in flight, only the minimum is admitted until
 * one call gets a response, and then twice the usual concurrency. After rejections, the limit
 * becomes the number of calls in flight, reduced by their ratio but at most by half. A critical
 * call is admitted until the queue reaches 90 % of its timeout. Finding out that a service has only
 * become slower takes two or three round trips, during which most calls are rejected.
 *
 * <p>Thread-safe. Only the first {@value #SAMPLES_MAX} calls of a window take the lock.
 */
final class AdaptiveLimit implements ConcurrencyLimit {
  private static final double TOLERANCE = 2;
  private static final double DEADLINE_RATIO = 0.75;
  private static final double CRITICAL_DEADLINE_RATIO = 0.9;

  /** Latencies within this factor of each other count as equal. */
  private static final double NOISE = 1.25;

  /**
   * Latency has not changed with the limit if it differs by less than this ratio. A queue that
   * other clients keep filling is seldom that steady.
   */
  private static final double PLATEAU = 0.07;

  /** Below {@code 1 / TOLERANCE}, so that a probe finds no queue if the base latency is right. */
  private static final double PROBE_RATIO = 0.4;

  /**
   * The consecutive windows with normal latency after which shedding may stop. The limit doubles in
   * each of them, so by then it is no longer what keeps latency low.
   */
  private static final int NORMAL_WINDOWS = 3;

  private static final int SAMPLES_MIN = 10;
  private static final int SAMPLES_MAX = 200;
  private static final long WINDOW = Duration.ofMillis(50).toNanos();

  /** The window while shedding. It is longer, because measurement noise then moves the limit. */
  private static final long SHEDDING_WINDOW = Duration.ofMillis(200).toNanos();

  private static final long CALM = Duration.ofSeconds(2).toNanos();
  private static final long PROBE_INTERVAL = Duration.ofSeconds(15).toNanos();

  private final int min;
  private final int max;
  private final IntSupplier inFlightNow;
  private final StateListener listener;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile int limit;
  private volatile int critical;
  private volatile boolean isShedding;

  /** While {@code isSkipping}, calls that end before {@code resumeAt} are not sampled. */
  private volatile boolean isSkipping;

  private volatile long resumeAt;

  // The remaining fields are guarded by the lock.
  private final QueueDetector queue = new QueueDetector();
  private final QuotaDetector quota = new QuotaDetector();
  private LoadSample sample = new LoadSample();
  private LoadSample previous = new LoadSample();
  private long previousAt;

  /** Moving averages of the healthy service; 0 until measured. */
  private double usualLatency;

  private double usualInFlight;
  private double usualThroughput;

  /** The calls that have timed out in consecutive windows. */
  private int timeouts;

  /** When the last call timed out or was rejected, and which of the two. */
  private long droppedAt;

  // isShedding is the main state. Within it, isProbing means that the limit is lowered to measure
  // the base latency, and wasSlow that the previous window was slow despite the limit; both are
  // reset when shedding starts. isDraining ends with shedding at the latest. wasRejected records
  // whether the latest dropped call was rejected rather than timed out.

  private boolean wasRejected;
  private long reachedAt;

  // These are meaningful while shedding.
  private double exact;
  private double base;
  private long loweredAt;
  private long probedAt;
  private boolean isProbing;

  /** Whether the service may still be working off calls that have already timed out. */
  private boolean isDraining;

  /**
   * The highest latency since a queue started the shedding; 0 if none did, or once that queue seems
   * real.
   */
  private double queueLatency;

  private boolean wasSlow;
  private int normalWindows;

  AdaptiveLimit(int min, int max, IntSupplier inFlightNow, StateListener listener) {
    this.inFlightNow = inFlightNow;
    this.min = min;
    this.max = max;
    this.listener = listener;
    limit = max;
    critical = max;
  }

  @Override
  public int current() {
    return limit;
  }

  @Override
  public int critical() {
    return critical;
  }

  @Override
  public boolean isShedding() {
    return isShedding;
  }

  @Override
  public boolean isExcess(int inFlight) {
    return isShedding && inFlight > Math.max(min, limit / 2);
  }

  @Override
  public boolean reached(long now) {
    lock.lock();
    try {
      if (isShedding ? isCalm(now, droppedAt) && isCalm(now, reachedAt) : isCalm(now, previousAt)) {
        boolean wasLowered = limit < max;
        lift();
        return wasLowered;
      }
      reachedAt = now;
      if (!isShedding && queue.hasQueue()) {
        base = Math.min(queue.latencyBefore(), usualLatency);
        queueLatency = previous.latency();
        droppedAt = now;
        lower(now, queue.capacity() * target(previous));
        startShedding(
            now,
            String.format(
                Locale.ROOT, "calls are queueing, latency is %.0f ms", previous.latency() / 1e6));
      }
      return false;
    } finally {
      lock.unlock();
    }
  }

  private boolean isCalm(long now, long since) {
    return now - since > CALM;
  }

  @Override
  public void ended(long now, long latencyNanos, long timeoutNanos, int inFlight, Signal signal) {
    // Kept small so that it is inlined.
    if (!isSkipping || now - resumeAt >= 0) {
      record(now, latencyNanos, timeoutNanos, inFlight, signal);
    }
  }

  private void record(long now, long latencyNanos, long timeoutNanos, int inFlight, Signal signal) {
    if (!lock.tryLock()) {
      return;
    }
    try {
      isSkipping = false;
      if (quota.observe(now, latencyNanos, signal, isShedding)) {
        lift();
        sample = new LoadSample();
      }
      if (signal == Signal.REJECTION && quota.isTolerating()) {
        return;
      }
      if (signal != Signal.RESPONSE) {
        droppedAt = now;
        wasRejected = signal == Signal.REJECTION;
        if (signal == Signal.TIMEOUT) {
          // The service may go on working on it, so later calls can be slow although few are in
          // flight.
          queueLatency = 0;
        }
        if (isShedding && now - latencyNanos - loweredAt < 0) {
          return; // The limit has already been lowered for this call.
        }
      }
      if (isDraining) {
        if (signal != Signal.TIMEOUT && now - latencyNanos - loweredAt >= 0) {
          isDraining = false;
          lower(now, exact);
        }
        return;
      }
      sample.add(now, latencyNanos, timeoutNanos, inFlight, signal);
      long windowEnd = sample.from() + (isShedding ? SHEDDING_WINDOW : WINDOW);
      int needed = isShedding ? Math.min(SAMPLES_MIN, limit) : SAMPLES_MIN;
      boolean isFull = sample.calls() >= SAMPLES_MAX;
      // Slow calls that were admitted together can all end early in a window, and the next response
      // would take another round trip.
      boolean isConclusive =
          sample.calls() >= limit - ConcurrencyGate.reserved(limit) && isMerelySlow(now, sample);
      if (isFull || (sample.calls() >= needed && (now - windowEnd >= 0 || isConclusive))) {
        skipUntil(sample.from() + WINDOW);
        closeWindow(now);
      }
    } finally {
      lock.unlock();
    }
  }

  private void skipUntil(long nanos) {
    resumeAt = nanos;
    isSkipping = true;
  }

  private void closeWindow(long now) {
    previous = sample;
    previousAt = now;
    sample = new LoadSample();
    if (isShedding) {
      adjust(now, previous);
    } else {
      detectOverload(now, previous);
    }
  }

  /** Looks for evidence of overload. */
  private void detectOverload(long now, LoadSample window) {
    timeouts = window.isTimingOut() ? timeouts + window.timeouts() : 0;
    if (isCalm(now, droppedAt)) {
      timeouts = 0;
    } else if (window.isRejecting()) {
      base = 0;
      critical = min;
      lower(now, window.inFlight() * backoff(window));
      startShedding(
          now,
          "the service rejected %d of %d calls".formatted(window.rejections(), window.calls()));
      return;
    }
    // The stragglers of a large burst time out together, but are few compared with the burst.
    if (timeouts >= window.inFlight() / 4) {
      base = 0;
      drain(now, usualInFlight == 0 ? window.inFlight() / 2 : usualInFlight * TOLERANCE);
      startShedding(now, "%d of %d calls timed out".formatted(window.timeouts(), window.calls()));
      return;
    }
    if (queue.observe(now, window, inFlightNow.getAsInt())) {
      limit = deadlineLimit(queue.capacity(), window, DEADLINE_RATIO);
    } else {
      updateBaseline(window);
      limit = max;
    }
    critical = limit;
  }

  private void updateBaseline(LoadSample window) {
    if (usualLatency == 0) {
      usualLatency = window.latency();
      usualInFlight = window.inFlight();
      usualThroughput = window.throughput();
    } else if (window.latency() > usualLatency * TOLERANCE) {
      usualLatency *= 1.05; // Adapt slowly, so that a spike does not become the baseline.
    } else {
      usualLatency += (window.latency() - usualLatency) / 8;
      usualInFlight += (window.inFlight() - usualInFlight) / 8;
      usualThroughput += (window.throughput() - usualThroughput) / 8;
    }
  }

  /** Returns the longest queue in which a call can be expected to finish in time. */
  private int deadlineLimit(double throughput, LoadSample window, double ratio) {
    return (int) Math.clamp(throughput * window.timeout() * ratio, min, max);
  }

  /** Returns the ratio of the calls that the service has accepted, but at least half. */
  private static double backoff(LoadSample window) {
    return Math.max(0.5, 1 - (double) window.rejections() / window.calls());
  }

  private double target(LoadSample window) {
    return Math.min(base * TOLERANCE, base + Math.max(0, window.timeout() - base) / 4);
  }

  private void startShedding(long now, String reason) {
    isShedding = true;
    sample = new LoadSample();
    reachedAt = now;
    probedAt = now;
    isProbing = false;
    wasSlow = false;
    normalWindows = 0;
    listener.changed(PolicyEvent.Type.SHEDDING_STARTED, reason + "; the limit is " + limit);
  }

  private void lift() {
    limit = max;
    critical = max;
    timeouts = 0;
    queueLatency = 0;
    isDraining = false;
    queue.reset();
    if (isShedding) {
      isShedding = false;
      listener.changed(PolicyEvent.Type.SHEDDING_STOPPED, "the limit is " + max);
    }
  }

  /** Moves the limit while shedding. */
  private void adjust(long now, LoadSample window) {
    if (window.isRejecting()) {
      isProbing = false;
      critical = min;
      lower(now, Math.min(exact, window.inFlight()) * backoff(window));
      return;
    }
    if (window.isTimingOut()) {
      isProbing = false;
      drain(now, exact / 2);
      return;
    }
    double latency = window.latency();
    normalWindows = !isProbing && latency < usualLatency * NOISE ? normalWindows + 1 : 0;
    if (isCalm(now, droppedAt) && (isCalm(now, reachedAt) || normalWindows >= NORMAL_WINDOWS)) {
      lift();
      return;
    }
    if (isMerelySlow(now, window)) {
      admitUsualLoad(now, window);
      return;
    }
    if (queueLatency > 0) {
      // If the limit has shortened latency, there was a queue.
      queueLatency = latency * NOISE < queueLatency ? 0 : Math.max(queueLatency, latency);
    }
    if (isProbing) {
      finishProbe(now, window);
      return;
    }
    critical = Math.max(limit, deadlineLimit(window.throughput(), window, CRITICAL_DEADLINE_RATIO));
    base = base == 0 ? latency : Math.min(base, latency);
    boolean isSlow = latency > target(window) * NOISE && window.inFlight() <= exact * NOISE;
    if (isSlow && wasSlow) {
      base = latency; // Less concurrency did not help, so the service itself is slower.
    }
    wasSlow = isSlow && !wasSlow;
    if (now - probedAt > PROBE_INTERVAL) {
      isProbing = true;
      lower(now, exact * PROBE_RATIO);
      return;
    }
    double gradient = target(window) / latency;
    if (gradient < 1) {
      lower(now, Math.min(exact, Math.max(exact, window.inFlight()) * gradient));
    } else if (wasRejected && !isCalm(now, droppedAt)) {
      set(exact + Math.sqrt(exact) / 2); // Grow slowly: latency does not predict rejections.
    } else {
      // The calls in flight lag behind a new limit, and do not include the reserved permits.
      double needed = window.inFlight() * gradient + ConcurrencyGate.reserved(limit);
      set(Math.clamp(needed, exact, exact * gradient));
      skipUntil(now + (long) latency);
    }
  }

  /** Returns whether far fewer calls in flight are as slow as those that seemed to queue. */
  private boolean isMerelySlow(long now, LoadSample window) {
    return queueLatency > 0
        && isCalm(now, droppedAt)
        && Math.abs(window.latency() - queueLatency) < queueLatency * PLATEAU
        && window.latency() > target(window) * NOISE
        && window.inFlight() <= exact * NOISE;
  }

  /**
   * Raises the limit to what the usual load needs at the new latency. Calls then stop reaching it,
   * which ends the shedding. If the service is overloaded after all, the shedding continues.
   */
  private void admitUsualLoad(long now, LoadSample window) {
    queueLatency = 0;
    base = window.latency();
    set(
        Math.min(
            usualThroughput * base * NOISE,
            deadlineLimit(usualThroughput, window, DEADLINE_RATIO)));
    skipUntil(now + (long) base);
  }

  private void finishProbe(long now, LoadSample window) {
    isProbing = window.latency() < base * 0.9 && limit > min;
    base = window.latency();
    usualLatency = Math.min(usualLatency, base);
    probedAt = now;
    if (isProbing) {
      lower(now, exact * 0.5);
    } else {
      set(exact * target(window) / base);
      skipUntil(now + (long) base);
    }
  }

  /**
   * Admits the minimum until a new call gets a response, and then {@code next}. A service may keep
   * working on calls that have timed out, and calls that queue behind those would be lost too.
   */
  private void drain(long now, double next) {
    exact = next;
    limit = min;
    critical = min;
    loweredAt = now;
    isDraining = true;
  }

  /** Sets the limit, and waits until the calls in flight no longer reflect the old one. */
  private void lower(long now, double next) {
    set(next);
    loweredAt = now;
    skipUntil(now + (long) Math.min(previous.latency(), CALM / 4.0));
  }

  private void set(double next) {
    exact = Math.clamp(next, min, max);
    limit = (int) exact;
    critical = Math.max(critical, limit);
  }
}
