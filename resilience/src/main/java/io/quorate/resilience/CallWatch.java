package io.quorate.resilience;

import io.quorate.core.time.Ticker;
import io.quorate.core.time.Timers;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the timeouts of calls in flight. Calls register in a lock-free table that a single timer
 * scans every {@link #PERIOD}, which is much cheaper than scheduling a timer for each call. The
 * timer sleeps while no call is due soon.
 */
final class CallWatch {
  private static final Logger LOG = LoggerFactory.getLogger(CallWatch.class);

  /** The scan interval, which is the resolution of all timeouts. */
  static final Duration PERIOD = Duration.ofMillis(5);

  /** A registered call with a deadline. */
  abstract static class Watched {
    /** The time from which scans invoke {@link #due}. Only that method may make it earlier. */
    volatile long dueNanos;

    private int slot;

    /**
     * Handles the expiry of {@link #dueNanos}, and may set a later one. Runs on the timer thread,
     * and must be quick.
     *
     * @param nowNanos the current time, not before {@link #dueNanos}
     */
    abstract void due(long nowNanos);
  }

  private static final int SLOTS = 1024;
  private static final int TRIES = 8;
  private static final int NO_SLOT = -1;

  /** A delay that never ends. No fixed time can serve, because a ticker's origin is arbitrary. */
  private static final long NEVER_NANOS = Long.MAX_VALUE / 2;

  private static final Duration SLEEP = PERIOD.multipliedBy(20);

  private final Ticker ticker;
  private final Timers timers;
  private final int tries;
  private final AtomicReferenceArray<Watched> table = new AtomicReferenceArray<>(SLOTS);

  /** The calls that found no free slot in the table. */
  private final Set<Watched> overflow;

  private final AtomicBoolean isScanning = new AtomicBoolean();

  /** When scanning resumes by itself; null if it does not. Written on the timer thread. */
  private volatile @Nullable Long wakeNanos;

  CallWatch(Ticker ticker, Timers timers) {
    this(ticker, timers, TRIES, ConcurrentHashMap.newKeySet());
  }

  private CallWatch(Ticker ticker, Timers timers, int tries, Set<Watched> overflow) {
    this.ticker = ticker;
    this.timers = timers;
    this.tries = tries;
    this.overflow = overflow;
  }

  /**
   * Returns a slower watch that visits calls in the order in which they began. A seeded simulation
   * needs it to be reproducible, because positions in the table are random.
   */
  static CallWatch ordered(Ticker ticker, Timers timers) {
    return new CallWatch(ticker, timers, 0, new CopyOnWriteArraySet<>());
  }

  /** Watches a call until {@link #end}. */
  void begin(Watched call) {
    int first = (int) ((Thread.currentThread().threadId() * 0x9E3779B97F4A7C15L) >>> 54);
    if (!tryClaimSlot(call, first)) {
      call.slot = NO_SLOT;
      overflow.add(call);
    }
    Long wake = wakeNanos;
    if (wake == null || call.dueNanos - wake < 0) {
      resume();
    }
  }

  private void resume() {
    if (!isScanning.get() && isScanning.compareAndSet(false, true)) {
      timers.after(PERIOD, this::scan);
    }
  }

  /**
   * Claims a slot, first the one that the thread hashes to and then random ones. A blocking thread
   * usually has one call in flight, while an event loop has many.
   */
  private boolean tryClaimSlot(Watched call, int first) {
    for (int i = 0; i < tries; i++) {
      // Set the slot before publishing the call, because another thread may end it immediately.
      call.slot = i == 0 ? first : ThreadLocalRandom.current().nextInt(SLOTS);
      if (table.get(call.slot) == null && table.compareAndSet(call.slot, null, call)) {
        return true;
      }
    }
    return false;
  }

  /** Unregisters a call. Must be called only once, because its slot may be reused. */
  void end(Watched call) {
    if (call.slot == NO_SLOT) {
      overflow.remove(call);
    } else {
      table.set(call.slot, null);
    }
  }

  private void scan() {
    long now = ticker.nanos();
    for (int i = 0; i < SLOTS; i++) {
      Watched call = table.get(i);
      if (call != null) {
        check(call, now);
      }
    }
    overflow.forEach(call -> check(call, now));
    if (wakeNanos == null) {
      wakeNanos = now + SLEEP.toNanos();
      timers.after(SLEEP, this::wake);
    }
    // Cleared first: a call that registers during the search either is found or resumes the timer
    // itself.
    isScanning.set(false);
    if (hasCall(call -> call.dueNanos - now < SLEEP.toNanos())) {
      resume();
    }
  }

  private void wake() {
    wakeNanos = null;
    if (hasCall(call -> true)) {
      resume();
    }
  }

  private boolean hasCall(Predicate<Watched> condition) {
    for (int i = 0; i < SLOTS; i++) {
      Watched call = table.get(i);
      if (call != null && condition.test(call)) {
        return true;
      }
    }
    for (Watched call : overflow) {
      if (condition.test(call)) {
        return true;
      }
    }
    return false;
  }

  private static void check(Watched call, long now) {
    if (now - call.dueNanos < 0) {
      return;
    }
    try {
      call.due(now);
    } catch (RuntimeException | Error e) {
      // One failing callback must not stop the timeouts of the other calls.
      call.dueNanos = now + NEVER_NANOS;
      LOG.error("resilience.watch.failed", e);
    }
  }
}
