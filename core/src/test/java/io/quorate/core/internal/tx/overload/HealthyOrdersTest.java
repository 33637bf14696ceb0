package io.quorate.core.internal.tx.overload;

import static io.quorate.core.internal.tx.overload.Simulation.COMPENSATABLE;
import static io.quorate.core.internal.tx.overload.Simulation.HANGS;
import static io.quorate.core.internal.tx.overload.Simulation.PIVOT;
import static io.quorate.core.internal.tx.overload.Simulation.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.internal.tx.overload.SimulatedServer.Service;
import io.quorate.core.internal.tx.overload.Simulation.Participant;
import io.quorate.core.internal.tx.overload.Simulation.Saga;
import io.quorate.core.retry.Retry;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Measures in virtual time how many seconds a healthy order takes while its step is limited. */
class HealthyOrdersTest {
  private static final int UNBOUNDED = Integer.MAX_VALUE;

  /** Answers in 50 ms, except for one request in fifty, which takes 1 to 5 s. */
  private static final Service HEALTHY =
      (request, now, random) -> random.nextInt(50) == 0 ? random.nextDouble(1, 5) : 0.05;

  /** The median after the outage, simulated with one FIFO queue and a limit that only rises. */
  private static final double MEDIAN_WITH_FIFO = 241;

  private record Latency(double median, double worst) {}

  @Test
  void orders_overtake_a_tenant_that_overloads_its_own_server() {
    Latency orders = besideTenant("overload", COMPENSATABLE, (request, now, random) -> 0.4);

    assertThat(orders.worst()).isLessThanOrEqualTo(10);
  }

  @Test
  void orders_overtake_a_tenant_whose_overloaded_server_then_hangs() {
    Service dies = (request, now, random) -> now < TIMEOUT ? 0.4 : HANGS;
    Latency orders = besideTenant("overload, then a hang", COMPENSATABLE, dies);

    assertThat(orders.worst()).isLessThanOrEqualTo(10);
  }

  @Test
  void orders_overtake_a_tenant_whose_pivots_hang() {
    // The fallback needs a slow healthy answer shortly before the timeouts, which this seed gives.
    Latency orders = besideTenant("hanging pivots", PIVOT, (request, now, random) -> HANGS);

    assertThat(orders.worst()).isLessThanOrEqualTo(10);
  }

  @Test
  void orders_take_at_most_90_seconds_while_a_third_of_the_pivots_are_slow() {
    var simulation = new Simulation(true, PIVOT, TIMEOUT);
    Service about90 = (request, now, random) -> 90 * Math.exp(0.5 * random.nextGaussian());
    var slow = new SimulatedServer(simulation, UNBOUNDED, about90);
    var healthy = new SimulatedServer(simulation, UNBOUNDED, HEALTHY);
    for (int order = 0; order < 10 * 1_800; order++) {
      simulation.start(order / 10.0, 0, order % 3 == 0 ? slow : healthy);
    }

    Latency orders = measure("slow pivots", simulation, saga -> saga.participant() == healthy);

    assertThat(orders.worst()).isLessThanOrEqualTo(90);
  }

  @Test
  void orders_after_a_brown_out_and_an_outage_are_no_slower_than_in_a_fifo_queue() {
    double brownOutAt = 60;
    double outageAt = brownOutAt + 120;
    double recoveryAt = outageAt + 600;
    var simulation = new Simulation(true, COMPENSATABLE, TIMEOUT);
    Service slows = (request, now, random) -> now < brownOutAt ? 0.4 : now < outageAt ? 4 : HANGS;
    var failing = new SimulatedServer(simulation, 20, slows);
    var restarted = new SimulatedServer(simulation, 20, (request, now, random) -> 0.4);
    Participant server =
        attempt -> (simulation.now() < recoveryAt ? failing : restarted).receive(attempt);
    startSagas(simulation, 30, recoveryAt + 1_020, server);

    Latency orders = measure("outage", simulation, saga -> saga.startedAt() >= recoveryAt);

    assertThat(orders.median()).isLessThanOrEqualTo(MEDIAN_WITH_FIFO);
  }

  /** One tenant sends 2,000 sagas to its own two workers, while others order at 2/s for an hour. */
  private static Latency besideTenant(String name, Retry retry, Service tenant) {
    var simulation = new Simulation(true, retry, TIMEOUT);
    var healthy = new SimulatedServer(simulation, UNBOUNDED, HEALTHY);
    startSagas(simulation, 2_000, 1, new SimulatedServer(simulation, 2, tenant));
    startSagas(simulation, 2, 3_600, healthy);
    return measure(name, simulation, saga -> saga.participant() == healthy);
  }

  private static void startSagas(Simulation simulation, double rate, double until, Participant to) {
    for (int saga = 0; saga < rate * until; saga++) {
      simulation.start(saga / rate, 0, to);
    }
  }

  private static Latency measure(String name, Simulation simulation, Predicate<Saga> isHealthy) {
    List<Saga> orders = simulation.run().stream().filter(isHealthy).toList();
    double[] seconds = orders.stream().mapToDouble(Saga::seconds).sorted().toArray();
    var latency = new Latency(seconds[seconds.length / 2], seconds[seconds.length - 1]);
    System.out.printf(
        Locale.ROOT,
        "seed %d, %s: median %.1f s, worst %.1f s%n",
        Simulation.SEED,
        name,
        latency.median(),
        latency.worst());
    assertThat(simulation.wasLimited()).as("the step fell back").isTrue();
    assertThat(orders).noneMatch(Saga::isUndone);
    return latency;
  }
}
