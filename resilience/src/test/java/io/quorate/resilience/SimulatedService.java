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
 * A service in virtual time: workers that handle one call each and a queue before them. Calls come
 * at random, whether earlier ones have ended or not, and pass a gate first.
 */
final class SimulatedService {
  /** What became of the calls of one importance. */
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
   * A service without calls.
   *
   * @param work how long a worker needs for a call, on average
   * @param timeout after which a caller does not wait any longer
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

  /** What the service can do, in calls a second. */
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
   * Begins to call, or calls at another rate.
   *
   * @param share of critical calls, 0..1
   */
  void call(double rate, double share) {
    boolean isNew = perSecond == 0;
    perSecond = rate;
    critical = share;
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

  /** The caller has an answer, or does not wait any longer: what counts is what came first. */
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

  /** Successful calls of every importance since the last {@link #reset}. */
  int succeeded() {
    return counts.values().stream().mapToInt(each -> each.succeeded).sum();
  }

  void reset() {
    counts.clear();
  }
}
