package io.quorate.registry.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ServerDrainTest {
  @Test
  void continuing_calls_delay_the_shutdown_by_at_most_15_seconds() {
    SimWorld world = new SimWorld(1);
    ServerDrain drain = new ServerDrain(world.ticker(), Duration.ofSeconds(2));
    long since = world.nanos();
    assertThat(drain.left(since)).isEqualTo(Duration.ofSeconds(2));
    for (int i = 0; i < 14; i++) {
      world.advance(Duration.ofSeconds(1));
      drain.newServerStreamTracer("Range", new Metadata());
    }
    assertThat(drain.left(since)).isEqualTo(Duration.ofSeconds(1));
    world.advance(Duration.ofSeconds(1));
    assertThat(drain.left(since)).isZero();
  }
}
