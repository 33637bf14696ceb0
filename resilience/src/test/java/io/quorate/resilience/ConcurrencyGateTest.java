package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.sim.SimWorld;
import io.quorate.testsupport.Scaled;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Admission by priority when permits are scarce. */
class ConcurrencyGateTest {
  private static final long NOW = 0;

  private static ConcurrencyGate gate(int limit) {
    return new ConcurrencyGate(limit, limit, StateListener.NONE, NOW);
  }

  private static int admitted(ConcurrencyGate gate, Importance importance) {
    int admitted = 0;
    while (gate.tryEnter(importance, NOW) != ConcurrencyGate.REFUSED) {
      admitted++;
    }
    return admitted;
  }

  @Test
  void calls_of_a_single_priority_can_use_the_whole_limit() {
    for (Importance each : Importance.values()) {
      assertThat(admitted(gate(20), each)).isEqualTo(20);
    }
  }

  @Test
  void permits_are_reserved_after_a_call_of_higher_priority() {
    ConcurrencyGate gate = gate(20);
    assertThat(gate.tryEnter(Importance.CRITICAL, NOW)).isEqualTo(1);

    assertThat(admitted(gate, Importance.NORMAL)).isEqualTo(15);
    assertThat(admitted(gate, Importance.SHEDDABLE)).isZero();
    assertThat(admitted(gate, Importance.CRITICAL)).isEqualTo(4);
    assertThat(gate.inFlight()).isEqualTo(20);
  }

  @Test
  void a_completed_or_cancelled_call_releases_its_permit() {
    ConcurrencyGate gate = gate(1);
    int entered = gate.tryEnter(Importance.NORMAL, NOW);
    assertThat(gate.tryEnter(Importance.NORMAL, NOW)).isEqualTo(ConcurrencyGate.REFUSED);

    gate.leave(entered, NOW, 1, 1, ConcurrencyLimit.Signal.RESPONSE);
    assertThat(gate.tryEnter(Importance.NORMAL, NOW)).isEqualTo(1);
    gate.cancel(NOW);
    assertThat(gate.inFlight()).isZero();
  }

  /** Three times as many calls as the service can handle, a tenth of them critical. */
  @Tag("extended")
  @Tag("scaled")
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void critical_calls_succeed_under_overload(long seed) {
    SimWorld world = new SimWorld(seed);
    ConcurrencyGate gate = new ConcurrencyGate(4, 1_000, StateListener.NONE, world.nanos());
    SimulatedService service =
        new SimulatedService(world, gate, 50, Duration.ofMillis(10), Duration.ofSeconds(2));
    service.call(service.capacity() * 3, 0.1);
    world.advance(Duration.ofSeconds(10));
    service.reset();
    world.advance(Duration.ofSeconds(60));

    SimulatedService.Count critical = service.count(Importance.CRITICAL);
    assertThat((double) critical.succeeded / critical.called).isGreaterThan(0.99);
    assertThat(service.succeeded() / (service.capacity() * 60)).isGreaterThan(0.8);
  }

  static LongStream seeds() {
    return Scaled.seeds(2, 5);
  }
}
