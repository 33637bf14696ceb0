package io.quorate.sagasim;

import io.quorate.testkit.seed.SeededRandom;
import io.quorate.testkit.sim.SimTrace;
import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The single thread of a run, with its trace and its first violation.
 *
 * <p>Code that blocks runs other events from within its own stack frame. It can continue only after
 * these have returned, which to that code is the same as a thread that is scheduled late.
 */
final class EventLoop {
  /** A violated invariant. The {@code subject} is a saga's ID, or empty. */
  record Violation(Invariant invariant, Duration after, String subject, String detail) {}

  /** The nesting depth of blocked calls at which further blocking actions are postponed. */
  private static final int BLOCKED_MAX = 12;

  final SimWorld world;
  final SeededRandom random;
  final Map<Occurrence, Integer> counts = new EnumMap<>(Occurrence.class);

  private @Nullable Violation violation;
  private Instant eventStart = SimWorld.ORIGIN;
  private int blocked;
  private boolean isStalled;

  EventLoop(long seed, SimTrace trace) {
    world = new SimWorld(seed, trace);
    random = world.random();
  }

  static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  Duration millis(int min, int max) {
    return Duration.ofMillis(random.between(min, max));
  }

  boolean hasFaults() {
    return world.nanos() < Scenario.FAULTY_MILLIS * 1_000_000L;
  }

  /** Returns true with this probability, and never once the faults have stopped. */
  boolean fails(double probability) {
    return hasFaults() && random.chance(probability);
  }

  /** Returns when the running event began, which is earlier than now if it has blocked. */
  Instant eventStart() {
    return eventStart;
  }

  void after(Duration delay, Runnable action) {
    world.after(
        delay,
        () -> {
          Instant outer = eventStart;
          eventStart = world.now();
          try {
            action.run();
          } catch (RuntimeException unexpected) {
            violate(
                Invariant.NO_EXCEPTION,
                "",
                unexpected + " at " + Arrays.stream(unexpected.getStackTrace()).limit(8).toList());
          }
          eventStart = outer;
        });
  }

  /**
   * Schedules an action that may block. It is postponed while a job is stalled: that job is lower
   * on the same stack, so waiting for it would deadlock.
   */
  void blockingAfter(Duration delay, Runnable action) {
    after(
        delay,
        () -> {
          if (isStalled || blocked >= BLOCKED_MAX) {
            blockingAfter(millis(20, 200), action);
          } else {
            action.run();
          }
        });
  }

  /** Runs events until the condition holds or an invariant is violated. */
  void runUntil(BooleanSupplier condition) {
    blocked++;
    boolean hasEvents = true;
    while (hasEvents && violation == null && !condition.getAsBoolean()) {
      hasEvents = world.step();
    }
    blocked--;
  }

  boolean isStalled() {
    return isStalled;
  }

  /**
   * Runs {@code wait} in the middle of a coordinator task (a job). Other tasks of the same saga may
   * be queued behind that job until it returns.
   */
  void stall(Runnable wait) {
    isStalled = true;
    wait.run();
    isStalled = false;
  }

  void note(String actor, String kind, String text) {
    if (violation == null) {
      world.note(actor, kind, text.hashCode(), () -> text);
    }
  }

  void note(String actor, Occurrence occurrence, String text) {
    count(occurrence);
    note(actor, label(occurrence), text);
  }

  void count(Occurrence occurrence) {
    counts.merge(occurrence, 1, Integer::sum);
  }

  /** Ends the run. It does not throw, because the coordinator would catch the exception. */
  void violate(Invariant invariant, String subject, String detail) {
    if (violation == null) {
      violation = new Violation(invariant, Duration.ofNanos(world.nanos()), subject, detail);
    }
  }

  @Nullable Violation violation() {
    return violation;
  }
}
