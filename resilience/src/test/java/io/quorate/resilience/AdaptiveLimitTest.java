package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.resilience.ConcurrencyLimit.Signal;
import io.quorate.testkit.sim.SimWorld;
import io.quorate.testsupport.Scaled;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The adaptive concurrency limit, in virtual time. */
class AdaptiveLimitTest {
  private static final Duration WORK = Duration.ofMillis(10);
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final int WORKERS = 50;

  private static AdaptiveLimit limit() {
    return new AdaptiveLimit(4, 1_000, () -> 1, StateListener.NONE);
  }

  private static SimulatedService service(SimWorld world) {
    return service(world, Duration.ofSeconds(2));
  }

  private static SimulatedService service(SimWorld world, Duration timeout) {
    ConcurrencyGate gate = new ConcurrencyGate(4, 1_000, StateListener.NONE, world.nanos());
    return new SimulatedService(world, gate, WORKERS, WORK, timeout);
  }

  /** Returns the rate of successful calls as a fraction of the service's capacity. */
  private static double goodput(SimWorld world, SimulatedService service, Duration during) {
    service.reset();
    world.advance(during);
    return service.succeeded() / (service.capacity() * during.toSeconds());
  }

  /** Calls take ten times as long for a while. */
  @Tag("extended")
  @Tag("scaled")
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void a_service_that_becomes_slow_keeps_its_goodput(long seed) {
    SimWorld world = new SimWorld(seed);
    SimulatedService service = service(world);
    service.call(service.capacity() * 0.8, 0);
    world.advance(Duration.ofSeconds(20));
    int before = service.limit();

    service.work(WORK.multipliedBy(10));
    world.advance(Duration.ofSeconds(5));
    assertThat(before).isEqualTo(1_000);
    assertThat(service.limit()).isLessThanOrEqualTo(3 * WORKERS);
    assertThat(goodput(world, service, Duration.ofSeconds(20))).isGreaterThan(0.8);

    service.work(WORK);
    world.advance(Duration.ofSeconds(10));
    assertThat(goodput(world, service, Duration.ofSeconds(10))).isGreaterThan(0.8 * 0.95);
  }

  /** Timeouts must be sampled, or the limit could grow while the service is overloaded. */
  @Test
  void the_limit_shrinks_while_calls_time_out() {
    SimWorld world = new SimWorld(1);
    AdaptiveLimit limit = limit();
    for (int i = 0; i < 10_000; i++) {
      world.advance(Duration.ofMillis(10));
      limit.ended(
          world.nanos(),
          Duration.ofSeconds(1).toNanos() + i,
          SECOND,
          limit.current(),
          Signal.TIMEOUT);
    }
    assertThat(limit.current()).isEqualTo(4);
  }

  /** With only one call in flight, changes in latency cannot be caused by queueing. */
  @Test
  void without_evidence_of_overload_the_limit_stays_at_its_maximum() {
    SimWorld world = new SimWorld(1);
    AdaptiveLimit limit = limit();
    for (int i = 0; i < 10_000; i++) {
      world.advance(Duration.ofMillis(10));
      limit.ended(world.nanos(), (i % 1_000) * 1_000L, SECOND, 1, Signal.RESPONSE);
    }
    assertThat(limit.current()).isEqualTo(1_000);
  }

  @Tag("extended")
  @Tag("scaled")
  @ParameterizedTest(name = "load {0}")
  @ValueSource(doubles = {1.5, 3, 10})
  void an_overloaded_service_uses_its_capacity(double load) {
    SimWorld world = new SimWorld(7);
    SimulatedService service = service(world);
    service.call(service.capacity() * load, 0);
    world.advance(Duration.ofSeconds(10));

    assertThat(goodput(world, service, Duration.ofSeconds(Scaled.count(15, 60))))
        .isGreaterThan(0.9);
  }

  /** Most calls time out at first, so the new latency cannot be measured until load is shed. */
  @Tag("scaled")
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("extended")
  void goodput_recovers_after_a_slowdown_that_causes_timeouts(long seed) {
    SimWorld world = new SimWorld(seed);
    SimulatedService service = service(world, WORK.multipliedBy(20));
    service.call(service.capacity() * 0.8, 0);
    world.advance(Duration.ofSeconds(8));

    service.work(WORK.multipliedBy(10));
    assertThat(goodput(world, service, Duration.ofSeconds(10))).isGreaterThan(0.6);

    service.work(WORK);
    assertThat(goodput(world, service, Duration.ofSeconds(10))).isGreaterThan(0.8 * 0.9);
  }

  /** One call in seven exceeds its timeout regardless of the concurrency. */
  @Test
  @Tag("extended")
  void tail_latency_timeouts_do_not_collapse_the_limit() {
    SimWorld world = new SimWorld(3);
    SimulatedService service = service(world, WORK.multipliedBy(2));
    service.call(service.capacity() * 1.5, 0);

    assertThat(goodput(world, service, Duration.ofSeconds(60))).isGreaterThan(0.6);
  }

  /**
   * Returns the ratios of calls that the gate and the service reject, in a minute after the first
   * 10 s.
   */
  private static double[] rejected(long seed, int perSecond, double overQuota, int capacity) {
    SimWorld world = new SimWorld(seed);
    ConcurrencyGate gate = new ConcurrencyGate(4, 1_000, StateListener.NONE, world.nanos());
    AtomicInteger busy = new AtomicInteger();
    double[] ratios = new double[2];
    for (int i = -10 * perSecond; i < 60 * perSecond; i++) {
      world.advance(Duration.ofSeconds(1).dividedBy(perSecond));
      int permit = gate.tryEnter(Importance.NORMAL, world.nanos());
      boolean isRejected = world.random().chance(overQuota) || busy.get() >= capacity;
      if (i >= 0 && (permit == ConcurrencyGate.REFUSED || isRejected)) {
        ratios[permit == ConcurrencyGate.REFUSED ? 0 : 1] += 1.0 / (60 * perSecond);
      }
      if (permit != ConcurrencyGate.REFUSED) {
        Duration latency = Duration.ofMillis(isRejected ? 5 : 300);
        busy.addAndGet(isRejected ? 0 : 1);
        world.after(
            latency,
            () -> {
              busy.addAndGet(isRejected ? 0 : -1);
              gate.leave(
                  permit,
                  world.nanos(),
                  latency.toNanos(),
                  10 * SECOND,
                  isRejected ? Signal.REJECTION : Signal.RESPONSE);
            });
      }
    }
    return ratios;
  }

  @Tag("extended")
  @Tag("scaled")
  @ParameterizedTest(name = "{0} calls a second, {1} over quota")
  @CsvSource({
    "200,0.08",
    "200,0.12",
    "200,0.2",
    "200,0.5",
    "200,0.9",
    "50,0.3",
    "1000,0.08",
    "1000,0.2"
  })
  void rejections_that_do_not_fall_with_the_limit_stop_lowering_it(
      int perSecond, double overQuota) {
    for (long seed = 1; seed <= Scaled.count(4, 20); seed++) {
      assertThat(rejected(seed, perSecond, overQuota, 1_000)[0])
          .as("seed %d", seed)
          .isLessThan(0.05);
    }
  }

  @ParameterizedTest(name = "capacity {0}")
  @ValueSource(ints = {10, 30, 100})
  void the_limit_shrinks_while_an_overloaded_service_rejects_calls(int capacity) {
    double[] ratios = rejected(1, 1_000, 0, capacity);

    assertThat(ratios[0]).as("rejected by the gate").isGreaterThan(3 * ratios[1]);
  }

  static LongStream seeds() {
    return Scaled.seeds(2, 5);
  }
}
