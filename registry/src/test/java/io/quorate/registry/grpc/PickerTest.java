package io.quorate.registry.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Calls to simulated servers in virtual time. */
class PickerTest {
  private static final int SERVERS = 5;

  /** 500 calls a second. */
  private Duration betweenCalls = Duration.ofMillis(2);

  private static final Duration USUAL = Duration.ofMillis(10);

  private final SimWorld world = new SimWorld(7);
  private final Duration[] latency = new Duration[SERVERS];
  private final Status[] result = new Status[SERVERS];
  private final int[] calls = new int[SERVERS];
  private final int[] inFlight = new int[SERVERS];

  /** How many servers are in the client's zone. */
  private int near = SERVERS;

  private final List<Picker.Choice> servers = new ArrayList<>();

  PickerTest() {
    Arrays.fill(latency, USUAL);
    Arrays.fill(result, Status.OK);
    for (int i = 0; i < SERVERS; i++) {
      servers.add(
          new Picker.Choice(
              new Numbered(i),
              new Load(world.ticker()),
              100,
              world.nanos() - Picker.WARM_UP_NANOS));
    }
  }

  private static final class Numbered extends Subchannel {
    final int number;

    Numbered(int number) {
      this.number = number;
    }

    @Override
    public void shutdown() {}

    @Override
    public void requestConnection() {}

    @Override
    public Attributes getAttributes() {
      return Attributes.EMPTY;
    }
  }

  private static ClientStreamTracer begin(ClientStreamTracer.Factory load) {
    return load.newClientStreamTracer(
        ClientStreamTracer.StreamInfo.newBuilder().build(), new Metadata());
  }

  private void run(Duration time) {
    Arrays.fill(calls, 0);
    Picker picker =
        new Picker(
            servers.subList(0, near),
            servers.subList(near, SERVERS),
            world.ticker(),
            world.random()::below);
    for (long i = time.dividedBy(betweenCalls); i > 0; i--) {
      Picker.Choice picked = picker.pick();
      int server = ((Numbered) picked.subchannel()).number;
      ClientStreamTracer call = begin(picked.load());
      calls[server]++;
      inFlight[server]++;
      Status status = result[server];
      world.after(
          latency[server],
          () -> {
            inFlight[server]--;
            call.streamClosed(status);
          });
      world.advance(betweenCalls);
    }
  }

  private double share(int server) {
    return (double) calls[server] / Arrays.stream(calls).sum();
  }

  @Test
  void equal_servers_get_equal_shares() {
    run(Duration.ofSeconds(10));
    for (int i = 0; i < SERVERS; i++) {
      assertThat(share(i)).isBetween(0.15, 0.25);
    }
  }

  @Test
  void a_new_server_gets_its_share_little_by_little() {
    servers.set(
        0, new Picker.Choice(new Numbered(0), new Load(world.ticker()), 100, world.nanos()));
    run(Duration.ofSeconds(3));
    assertThat(share(0)).isLessThan(0.1);
    run(Duration.ofSeconds(30));
    run(Duration.ofSeconds(10));
    assertThat(share(0)).isGreaterThan(0.15);
  }

  @Test
  void a_server_that_fails_at_once_attracts_no_calls() {
    run(Duration.ofSeconds(10));
    latency[0] = Duration.ofMillis(1);
    result[0] = Status.UNAVAILABLE;
    run(Duration.ofSeconds(2));
    run(Duration.ofSeconds(10));
    assertThat(share(0)).isLessThan(0.05);
    latency[0] = USUAL;
    result[0] = Status.OK;
    run(Duration.ofSeconds(10));
    run(Duration.ofSeconds(10));
    assertThat(share(0)).isGreaterThan(0.15);
  }

  @Test
  void a_server_that_hangs_is_left_before_it_answers() {
    run(Duration.ofSeconds(10));
    latency[0] = Duration.ofMinutes(1);
    run(Duration.ofSeconds(10));
    assertThat(inFlight[0]).isLessThan(20);
  }

  /** Each call that it spends on a server that hangs waits for a second. */
  @Test
  void a_client_with_few_calls_leaves_servers_that_hang_too() {
    for (int i = 0; i < 2; i++) {
      latency[i] = Duration.ofSeconds(1);
      result[i] = Status.DEADLINE_EXCEEDED;
    }
    betweenCalls = Duration.ofMillis(500);
    run(Duration.ofSeconds(30));
    run(Duration.ofMinutes(10));
    assertThat(share(0) + share(1)).isLessThan(0.05);
  }

  @Test
  void other_zones_get_calls_when_this_one_is_busy() {
    near = 2;
    run(Duration.ofSeconds(1));
    run(Duration.ofSeconds(10));
    assertThat(share(0) + share(1)).isGreaterThan(0.95);
    Arrays.fill(latency, 0, 2, USUAL.multipliedBy(20));
    run(Duration.ofSeconds(5));
    run(Duration.ofSeconds(10));
    assertThat(share(0) + share(1)).isLessThan(0.5);
  }

  @Test
  void another_zone_is_used_although_its_servers_failed_long_ago() {
    near = 2;
    run(Duration.ofSeconds(10));
    for (Picker.Choice far : servers.subList(near, SERVERS)) {
      world.advance(Duration.ofSeconds(10));
      begin(far.load()).streamClosed(Status.UNAVAILABLE);
    }
    world.advance(Duration.ofHours(1));
    Arrays.fill(result, 0, near, Status.UNAVAILABLE);
    run(Duration.ofSeconds(10));
    run(Duration.ofSeconds(10));
    assertThat(share(0) + share(1)).isLessThan(0.2);
  }

  @Test
  void a_stream_without_messages_drives_no_calls_away() {
    run(Duration.ofSeconds(10));
    ClientStreamTracer quiet = begin(servers.getFirst().load().streams());
    world.advance(Duration.ofMinutes(10));
    run(Duration.ofSeconds(10));
    run(Duration.ofSeconds(10));
    assertThat(share(0)).isGreaterThan(0.05);
    quiet.streamClosed(Status.OK);
  }

  /** Also at a client that has only streams. */
  @Test
  void a_stream_shows_that_a_server_is_well_again() {
    Load load = servers.getFirst().load();
    begin(load.streams()).streamClosed(Status.UNAVAILABLE);
    assertThat(load.isFailing()).isTrue();
    begin(load.streams()).inboundHeaders(new Metadata());
    assertThat(load.isFailing()).isFalse();
  }

  @Test
  void a_slower_server_gets_fewer_calls() {
    latency[0] = USUAL.multipliedBy(4);
    run(Duration.ofSeconds(5));
    run(Duration.ofSeconds(10));
    assertThat(share(0)).isLessThan(0.12);
  }
}
