package io.quorate.resilience;

import io.quorate.resilience.ConcurrencyLimit.Signal;
import io.quorate.testkit.seed.SeededRandom;
import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A queueing model of a service in virtual time: a concurrency gate, a queue and a pool of workers.
 * The load is open-loop, with Poisson arrivals and exponential service times.
 */
final class SimulatedService {
  /** The call counts for one priority. */
  static final class Count {
    int called;
    int succeeded;
  }

  private record Call(Importance importance, long begunNanos, int entered, AtomicBoolean isOver) {}

  private final SimWorld world;
  private final SeededRandom random;
  private final ConcurrencyGate gate;
  private final int workers;
  private final Duration timeout;
  private final Queue<Call> queue = new ArrayDeque<>();
  private final Map<Importance, Count> counts = new EnumMap<>(Importance.class);
  private Duration work;
  private double perSecond;
  private double critical;
  private int busy;

  /**
   * Creates an idle service.
   *
   * @param work the mean service time of a call
   * @param timeout the clients' timeout
   */
  SimulatedService(
      SimWorld world, ConcurrencyGate gate, int workers, Duration work, Duration timeout) {
    this.world = world;
    this.random = world.random();
    this.gate = gate;
    this.workers = workers;
    this.work = work;
    this.timeout = timeout;
    reset();
  }

  /** Returns the maximum throughput, in calls per second. */
  double capacity() {
    return workers / (work.toNanos() / 1e9);
  }

  int limit() {
    return gate.limit();
  }

  void work(Duration other) {
    work = other;
  }

  /**
   * Starts the load, or changes its rate.
   *
   * @param criticalRatio the fraction of critical calls, from 0 to 1
   */
  void call(double rate, double criticalRatio) {
    boolean isNew = perSecond == 0;
    perSecond = rate;
    critical = criticalRatio;
    if (isNew) {
      next();
    }
  }

  private void next() {
    world.after(exponential(1e9 / perSecond), this::arrive);
  }

  private Duration exponential(double meanNanos) {
    return Duration.ofNanos(
        (long) (-Math.log(1 - (random.nextLong() >>> 11) * 0x1.0p-53) * meanNanos));
  }

  private void arrive() {
    next();
    Importance importance = random.chance(critical) ? Importance.CRITICAL : Importance.NORMAL;
    count(importance).called++;
    int entered = gate.tryEnter(importance, world.nanos());
    if (entered != ConcurrencyGate.REFUSED) {
      Call call = new Call(importance, world.nanos(), entered, new AtomicBoolean());
      queue.add(call);
      world.after(timeout, () -> end(call, true));
      work();
    }
  }

  /** Ends a call with its response or its timeout, whichever comes first. */
  private void end(Call call, boolean isLate) {
    if (!call.isOver.getAndSet(true)) {
      long now = world.nanos();
      gate.leave(
          call.entered,
          now,
          now - call.begunNanos,
          timeout.toNanos(),
          isLate ? Signal.TIMEOUT : Signal.RESPONSE);
      count(call.importance).succeeded += isLate ? 0 : 1;
    }
  }

  private void work() {
    while (busy < workers && !queue.isEmpty()) {
      Call call = queue.remove();
      if (!call.isOver.get()) {
        busy++;
        world.after(exponential((double) work.toNanos()), () -> finish(call));
      }
    }
  }

  private void finish(Call call) {
    busy--;
    end(call, false);
    work();
  }

  Count count(Importance importance) {
    return counts.computeIfAbsent(importance, key -> new Count());
  }

  /** Returns the number of successful calls of all priorities since the last {@link #reset}. */
  int succeeded() {
    return counts.values().stream().mapToInt(each -> each.succeeded).sum();
  }

  void reset() {
    counts.clear();
  }
}
