package io.quorate.testkit.sim;

import io.quorate.core.internal.Require;
import io.quorate.core.time.Ticker;
import io.quorate.core.time.Timers;
import io.quorate.testkit.seed.SeededRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.PriorityQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A discrete-event simulator with virtual time, an event queue, seeded random numbers and a trace.
 * Time stands still while an event runs, and jumps from one event to the next. Events scheduled for
 * the same time run in the order in which they were scheduled. Everything runs on the thread that
 * calls {@link #step}; the class is not thread-safe.
 *
 * <p>The simulator never reads the JVM's clocks, random numbers or identity hash codes, so the same
 * seed and the same code produce the same {@link SimTrace#hash()}.
 */
public final class SimWorld {

  /** The wall clock at the origin of simulated time. */
  public static final Instant ORIGIN = Instant.parse("2026-01-01T00:00:00Z");

  private final PriorityQueue<SimEvent> queue = new PriorityQueue<>(SimEvent::inOrder);
  private final SeededRandom random;
  private final SimTrace trace;
  private long nowNanos;
  private long scheduled;

  /** Creates a simulator whose trace keeps a line of text for each event. */
  public SimWorld(long seed) {
    this(seed, SimTrace.kept());
  }

  /** Creates a simulator that records its events in the given trace. */
  public SimWorld(long seed, SimTrace trace) {
    this.random = new SeededRandom(seed);
    this.trace = trace;
  }

  /** Returns the virtual time since the start of the simulation, in nanoseconds. */
  public long nanos() {
    return nowNanos;
  }

  /** Returns the current virtual time: {@link #ORIGIN} plus the elapsed time. */
  public Instant now() {
    return ORIGIN.plusNanos(nowNanos);
  }

  /** Returns a monotonic clock that follows virtual time. */
  public Ticker ticker() {
    return this::nanos;
  }

  /** Returns a wall clock that follows virtual time and is never adjusted. */
  public InstantSource clock() {
    return this::now;
  }

  /**
   * Returns timers whose tasks run as events in virtual time. Closing them cancels pending tasks.
   */
  public Timers timers() {
    return new SimTimers(this);
  }

  /**
   * Returns the seeded random number generator. Use {@link SeededRandom#split} to give each actor
   * its own.
   */
  public SeededRandom random() {
    return random;
  }

  /** Returns the trace of the events so far. */
  public SimTrace trace() {
    return trace;
  }

  /** Records an event at the current virtual time; see {@link SimTrace#event}. */
  public void note(String actor, String kind, long key, Supplier<String> text) {
    trace.event(nowNanos, actor, kind, key, text);
  }

  /**
   * Schedules {@code action} to run after {@code delay}, or at the current time if the delay is not
   * positive.
   */
  public SimEvent after(Duration delay, Runnable action) {
    SimEvent event = new SimEvent(saturatedSum(nowNanos, delay), scheduled++, action);
    queue.add(event);
    return event;
  }

  /**
   * Schedules {@code action} for an instant on the clock of {@link #now}, or for the current time
   * if that instant has passed.
   */
  public SimEvent at(Instant at, Runnable action) {
    return after(Duration.between(now(), at), action);
  }

  private static long saturatedSum(long nanos, Duration delay) {
    if (delay.isNegative()) {
      return nanos;
    }
    return delay.compareTo(Duration.ofNanos(Long.MAX_VALUE - nanos)) >= 0
        ? Long.MAX_VALUE
        : nanos + delay.toNanos();
  }

  /** Returns the time of the next event, or {@code null} if none is scheduled. */
  public @Nullable Instant nextAt() {
    dropCancelled();
    SimEvent next = queue.peek();
    return next == null ? null : ORIGIN.plusNanos(next.atNanos());
  }

  /** Advances time to the next event and runs it. Returns false if no event is scheduled. */
  public boolean step() {
    dropCancelled();
    SimEvent next = queue.poll();
    if (next == null) {
      return false;
    }
    nowNanos = next.atNanos();
    next.run();
    return true;
  }

  private void dropCancelled() {
    for (SimEvent next = queue.peek(); next != null && next.isCancelled(); next = queue.peek()) {
      queue.remove();
    }
  }

  /** Advances time by a non-negative duration, running all events that become due. */
  public void advance(Duration by) {
    Require.notNegative("by", by);
    long until = saturatedSum(nowNanos, by);
    for (Instant next = nextAt();
        next != null && !next.isAfter(ORIGIN.plusNanos(until));
        next = nextAt()) {
      step();
    }
    nowNanos = until;
  }

  /**
   * Runs events until none is left.
   *
   * @param eventsMax the maximum number of events to run, at least 1
   * @throws AssertionError if more are needed, which suggests that the run does not terminate
   */
  public void runUntilIdle(int eventsMax) {
    for (int ran = 0; step(); ran++) {
      if (ran >= eventsMax) {
        throw new AssertionError("not idle after %d events, at %s".formatted(eventsMax, now()));
      }
    }
  }
}
