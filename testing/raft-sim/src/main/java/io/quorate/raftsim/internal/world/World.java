package io.quorate.raftsim.internal.world;

import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Virtual time and its event queue. Events run in the order of their time; events of equal time run
 * in the order in which they were scheduled. Everything is determined by the seed.
 *
 * <p><b>Threads.</b> Not thread-safe.
 */
public final class World {
  private record Event(long at, long number, Runnable task) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return at != other.at ? Long.compare(at, other.at) : Long.compare(number, other.number);
    }
  }

  private final long seed;
  private final PriorityQueue<Event> queue = new PriorityQueue<>();
  private final Trace trace;
  private long nowNanos;
  private long scheduled;
  private long executed;
  private @Nullable Found found;

  /**
   * Creates a world at time 0.
   *
   * @param seed the seed of all random numbers
   * @param output receives a line of text for each event; null for none, which is much faster
   */
  public World(long seed, @Nullable Consumer<String> output) {
    this.seed = seed;
    trace = new Trace(output);
  }

  /** The seed of all random numbers. */
  public long seed() {
    return seed;
  }

  /** The time, in nanoseconds since the beginning. */
  public long nowNanos() {
    return nowNanos;
  }

  /** The number of events so far. */
  public long events() {
    return executed;
  }

  /**
   * The random numbers for one purpose. Streams are independent: drawing from one does not change
   * the others.
   *
   * @param purpose the name of the purpose
   */
  public SplittableRandom stream(String purpose) {
    long mixed = seed * 0x9E3779B97F4A7C15L;
    for (int i = 0; i < purpose.length(); i++) {
      mixed = (mixed ^ purpose.charAt(i)) * 0x100000001B3L;
      mixed ^= mixed >>> 29;
    }
    return new SplittableRandom(mixed);
  }

  /** Schedules a task; with delay 0 it runs after the tasks that are due now. */
  public void after(long delayNanos, Runnable task) {
    queue.add(new Event(nowNanos + Math.max(0, delayNanos), scheduled++, task));
  }

  /** Runs the next event; returns whether there was one. */
  public boolean step() {
    Event next = queue.poll();
    if (next == null) {
      return false;
    }
    nowNanos = next.at;
    executed++;
    next.task.run();
    return true;
  }

  /** Runs all events up to a time, or until the first violation. */
  public void runUntil(long atNanos) {
    while (found == null && !queue.isEmpty() && queue.peek().at <= atNanos) {
      step();
    }
    if (found == null) {
      nowNanos = Math.max(nowNanos, atNanos);
    }
  }

  /** The trace of the run. */
  public Trace trace() {
    return trace;
  }

  /** Adds an event to the trace. */
  public void note(String kind, long a, long b, long c) {
    trace.add(nowNanos, kind, a, b, c);
  }

  /** Reports a violation and ends the run. Only the first one counts. */
  public void violate(String invariant, String what) {
    if (found == null) {
      found = new Found(invariant, what, nowNanos);
      trace.say(nowNanos, "VIOLATION " + invariant + ": " + what);
    }
  }

  /** The first violation. */
  public Optional<Found> found() {
    return Optional.ofNullable(found);
  }
}
