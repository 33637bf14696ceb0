package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** gRPC channels with their default policies, in virtual time. */
@Timeout(300)
@Tag("repeat")
class BalancingTest {
  private final VirtualWorld world = new VirtualWorld();
  private final Registry registry = world.registry(new Faults());
  private final List<SimChannel> channels = new ArrayList<>();

  @AfterEach
  void close() {
    channels.forEach(SimChannel::close);
    registry.close();
    world.close();
  }

  private Registration register(int port) {
    return registry.register(Instance.of("orders", "10.0.0.1").port(Instance.GRPC, port));
  }

  private SimChannel channel() {
    SimChannel channel = new SimChannel(world.time, registry, "registry:///orders");
    channels.add(channel);
    return channel;
  }

  private Map<Integer, Integer> calls(SimChannel channel, int count, Status result) {
    Map<Integer, Integer> calls = new HashMap<>();
    for (int i = 0; i < count; i++) {
      calls.merge(channel.call(Duration.ofMillis(5), result), 1, Integer::sum);
      world.time.advance(Duration.ofMillis(10));
    }
    return calls;
  }

  @Test
  void at_least_half_of_the_servers_get_calls_when_all_fail() {
    for (int port = 1; port <= 5; port++) {
      register(port);
    }
    SimChannel channel = channel();
    world.advance(Duration.ofSeconds(1));
    int before = channel.events;
    for (int i = 0; i < 10; i++) {
      assertThat(calls(channel, 500, Status.UNAVAILABLE)).hasSizeGreaterThanOrEqualTo(3);
    }
    // No feedback loop: each round of outlier detection causes only a few updates.
    assertThat(channel.events - before).isLessThan(100);
    assertThat(channel.connects).isEqualTo(5);
  }

  @Test
  void a_call_that_picks_a_server_during_its_removal_ends() {
    Registration leaving = register(1);
    SimChannel channel = channel();
    world.advance(Duration.ofSeconds(1));
    IntSupplier paused = channel.pausedCall();
    register(2);
    leaving.update(instance -> instance.status(Instance.Status.DRAINING));
    world.advance(Duration.ofMillis(300));
    assertThat(calls(channel, 20, Status.OK)).containsOnlyKeys(2);

    assertThat(paused.getAsInt()).isEqualTo(1);
    assertThatCode(() -> world.time.advance(Duration.ofSeconds(1))).doesNotThrowAnyException();
    assertThat(channel.connections).containsExactly(2);
  }

  @Test
  void closing_a_channel_disconnects_a_server_that_was_just_removed() {
    Registration leaving = register(1);
    register(2);
    SimChannel channel = new SimChannel(world.time, registry, "registry:///orders");
    world.advance(Duration.ofSeconds(1));
    leaving.update(instance -> instance.status(Instance.Status.DRAINING));
    world.advance(Duration.ofMillis(300));
    channel.close();
    assertThat(channel.connections).isEmpty();
  }

  @Test
  void a_change_of_weights_moves_the_traffic() {
    Registration stable = register(1);
    Registration canary = register(2);
    canary.update(instance -> instance.weight(0));
    world.advance(Duration.ofSeconds(1));
    SimChannel channel = channel();
    world.advance(Duration.ofSeconds(1));
    assertThat(calls(channel, 500, Status.OK)).containsOnlyKeys(1);

    stable.update(instance -> instance.weight(80));
    canary.update(instance -> instance.weight(20));
    world.advance(Duration.ofSeconds(1));
    assertThat(calls(channel, 2_000, Status.OK).get(2)).isBetween(280, 520);
  }

  @Test
  void names_are_resolved_again_on_the_channels_offload_executor() {
    register(1);
    SimChannel channel = channel();
    world.advance(Duration.ofSeconds(1));
    int before = channel.events;
    channel.refreshNameResolution();
    assertThat(channel.events).isEqualTo(before);
    world.time.advance(Duration.ZERO);
    assertThat(channel.events).isGreaterThan(before);
    assertThat(channel.foreignResults).hasValue(0);
  }

  @Test
  @Tag("integration")
  void subsetting_limits_the_connections_per_client_and_per_server() {
    List<Registration> servers = new ArrayList<>();
    for (int port = 1; port <= 1_000; port++) {
      servers.add(register(port));
    }
    for (int i = 0; i < 100; i++) {
      channel();
    }
    world.advance(Duration.ofSeconds(1));
    assertThat(channels).allSatisfy(each -> assertThat(each.connections).hasSize(50));

    // gRPC seeds each client's subset at random, so the test picks a server that is in one.
    int leaving = channels.getFirst().connections.getFirst();
    List<SimChannel> itsClients =
        channels.stream().filter(each -> each.connections.contains(leaving)).toList();
    // Each of the other 99 has it with a chance of 5 %; more than 22 with a chance of 5.5e-10.
    assertThat(itsClients).hasSizeLessThanOrEqualTo(23);

    servers.get(leaving - 1).close();
    world.advance(Duration.ofSeconds(1));
    for (SimChannel each : channels) {
      assertThat(each.connects).isEqualTo(itsClients.contains(each) ? 51 : 50);
      assertThat(each.connections).hasSize(50).doesNotContain(leaving);
    }
  }

  @Test
  void connections_stay_open_while_the_addresses_are_unchanged() {
    Registration first = register(5);
    for (int port = 1; port <= 4; port++) {
      register(port);
    }
    SimChannel channel = channel();
    world.advance(Duration.ofSeconds(1));
    assertThat(channel.connects).isEqualTo(5);
    first.update(instance -> instance.weight(10).metadata("version", "2"));
    registry.register(Instance.of("orders", "10.0.0.1").id("0").port(Instance.GRPC, 5));
    first.close();
    world.advance(Duration.ofSeconds(1));
    assertThat(channel.connects).isEqualTo(5);
    assertThat(channel.connections).hasSize(5);
  }
}
