package io.quorate.registry.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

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
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls to simulated servers in virtual time. */
class PickerTest {
  private static final int SERVERS = 5;

  /** 500 calls a second. */
  private Duration betweenCalls = Duration.ofMillis(2);

  private static final Duration NORMAL_LATENCY = Duration.ofMillis(10);

  private final SimWorld world = new SimWorld(7);
  private final Duration[] latency = new Duration[SERVERS];
  private final Status[] result = new Status[SERVERS];
  private final int[] calls = new int[SERVERS];
  private final int[] inFlight = new int[SERVERS];

  /** How many servers are in the client's zone. */
  private int near = SERVERS;

  private final List<Picker.Choice> servers = new ArrayList<>();

  PickerTest() {
    Arrays.fill(latency, NORMAL_LATENCY);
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

  private Picker picker() {
    return new Picker(
        servers.subList(0, near),
        servers.subList(near, servers.size()),
        world.ticker(),
        world.random()::below);
  }

  private void run(Duration time) {
    Arrays.fill(calls, 0);
    Picker picker = picker();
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

  /** Replaces the servers with as many as there are weights. */
  private void weigh(int... weights) {
    servers.clear();
    for (int weight : weights) {
      servers.add(
          new Picker.Choice(
              new Numbered(servers.size()),
              new Load(world.ticker()),
              weight,
              world.nanos() - Picker.WARM_UP_NANOS));
    }
    near = weights.length;
  }

  /** Each caller makes one call after the other, with log-normally distributed latencies. */
  private void runCallers(int callers, int total, double sigma, double errorRate) {
    Arrays.fill(calls, 0);
    Picker picker = picker();
    Random random = new Random(world.random().nextLong());
    Runnable caller =
        new Runnable() {
          @Override
          public void run() {
            if (Arrays.stream(calls).sum() == total) {
              return;
            }
            Picker.Choice picked = picker.pick();
            int server = ((Numbered) picked.subchannel()).number;
            calls[server]++;
            ClientStreamTracer call = begin(picked.load());
            double nanos = latency[server].toNanos() * Math.exp(sigma * random.nextGaussian());
            Status status = random.nextDouble() < errorRate ? Status.UNKNOWN : result[server];
            world.after(
                Duration.ofNanos((long) nanos),
                () -> {
                  call.streamClosed(status);
                  run();
                });
          }
        };
    for (int i = 0; i < callers; i++) {
      caller.run();
    }
    while (servers.stream().anyMatch(each -> each.load().inFlight() > 0)) {
      world.advance(NORMAL_LATENCY);
    }
  }

  @Tag("extended")
  @ParameterizedTest(name = "{0} callers")
  @ValueSource(ints = {1, 2, 4, 16, 64, 500})
  void traffic_is_proportional_to_the_weights(int callers) {
    int[][] cases = {{80, 20}, {99, 1}, {1, 2, 3}, {100, 100, 100, 100, 20}};
    // Constant latencies; usual variation; a long tail together with 1 % errors.
    double[][] services = {{0, 0}, {0.5, 0}, {1, 0.01}};
    for (int[] weights : cases) {
      for (double[] service : services) {
        weigh(weights);
        runCallers(callers, 30_000, service[0], service[1]);
        for (int i = 0; i < weights.length; i++) {
          double expected = (double) weights[i] / Arrays.stream(weights).sum();
          assertThat(share(i))
              .as("server %d of %s, %s", i, Arrays.toString(weights), Arrays.toString(service))
              .isCloseTo(expected, within(service[1] == 0 ? 0.01 : 0.02));
        }
      }
    }
  }

  @Test
  void probes_do_not_inflate_a_small_share_at_a_client_with_few_calls() {
    weigh(99, 1);
    betweenCalls = Duration.ofSeconds(5);
    run(Duration.ofDays(1));
    assertThat(share(1)).isBetween(0.007, 0.013);
  }

  @Test
  void a_slow_first_call_or_one_outlier_does_not_shift_the_shares() {
    weigh(80, 20);
    for (int round = 0; round < 2; round++) {
      ClientStreamTracer slow = begin(servers.getFirst().load());
      world.advance(Duration.ofMillis(500));
      slow.streamClosed(Status.OK);
      runCallers(1, 500, 0, 0);
      assertThat(share(1)).isBetween(0.14, 0.26);
    }
  }

  @Test
  void a_server_with_weight_zero_gets_calls_only_if_all_weights_are_zero() {
    weigh(0, 0, 1);
    near = 2;
    run(Duration.ofSeconds(10));
    assertThat(share(2)).isOne();
    weigh(0, 0);
    run(Duration.ofSeconds(10));
    assertThat(share(0)).isBetween(0.45, 0.55);
  }

  @ParameterizedTest(name = "{0} callers")
  @ValueSource(ints = {1, 16})
  void a_heavy_server_is_avoided_while_it_fails_or_is_slow(int callers) {
    weigh(99, 1);
    latency[0] = Duration.ofNanos(100_000);
    result[0] = Status.UNAVAILABLE;
    runCallers(callers, 1_000, 0.3, 0);
    runCallers(callers, 5_000, 0.3, 0);
    assertThat(share(0)).isLessThan(0.02);

    latency[0] = NORMAL_LATENCY.multipliedBy(20);
    result[0] = Status.OK;
    runCallers(callers, 20_000, 0.3, 0);
    runCallers(callers, 5_000, 0.3, 0);
    assertThat(share(0)).isLessThan(0.05);

    latency[0] = NORMAL_LATENCY;
    runCallers(callers, 20_000, 0.3, 0);
    runCallers(callers, 5_000, 0.3, 0);
    assertThat(share(0)).isGreaterThan(0.97);
  }

  @Test
  void new_streams_avoid_a_server_that_has_far_more_than_its_share() {
    weigh(100, 100);
    for (int i = 0; i < 1_000; i++) {
      begin(servers.getFirst().load().streams());
    }
    Picker picker = picker();
    for (int i = 0; i < 400; i++) {
      begin(picker.pick().load().streams());
    }
    assertThat(servers.getLast().load().inFlight()).isEqualTo(400);
  }

  @Test
  void equal_servers_get_equal_shares() {
    run(Duration.ofSeconds(10));
    for (int i = 0; i < SERVERS; i++) {
      assertThat(share(i)).isBetween(0.15, 0.25);
    }
  }

  @Test
  void a_new_server_ramps_up_to_its_share() {
    servers.set(
        0, new Picker.Choice(new Numbered(0), new Load(world.ticker()), 100, world.nanos()));
    run(Duration.ofSeconds(3));
    assertThat(share(0)).isLessThan(0.1);
    run(Duration.ofSeconds(30));
    run(Duration.ofSeconds(10));
    assertThat(share(0)).isGreaterThan(0.15);
  }

  @Test
  void a_server_that_fails_fast_gets_few_calls() {
    run(Duration.ofSeconds(10));
    latency[0] = Duration.ofMillis(1);
    result[0] = Status.UNAVAILABLE;
    run(Duration.ofSeconds(2));
    run(Duration.ofSeconds(10));
    assertThat(share(0)).isLessThan(0.05);
    latency[0] = NORMAL_LATENCY;
    result[0] = Status.OK;
    run(Duration.ofSeconds(10));
    run(Duration.ofSeconds(10));
    assertThat(share(0)).isGreaterThan(0.15);
  }

  @Test
  void a_hanging_server_is_avoided_before_any_of_its_calls_completes() {
    run(Duration.ofSeconds(10));
    latency[0] = Duration.ofMinutes(1);
    run(Duration.ofSeconds(10));
    assertThat(inFlight[0]).isLessThan(20);
  }

  /** Each call to a hanging server fails at its deadline of one second. */
  @Test
  void a_low_traffic_client_also_avoids_hanging_servers() {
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
    Arrays.fill(latency, 0, 2, NORMAL_LATENCY.multipliedBy(20));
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
  void an_idle_stream_does_not_count_as_latency() {
    run(Duration.ofSeconds(10));
    ClientStreamTracer quiet = begin(servers.getFirst().load().streams());
    world.advance(Duration.ofMinutes(10));
    run(Duration.ofSeconds(10));
    run(Duration.ofSeconds(10));
    assertThat(share(0)).isGreaterThan(0.05);
    quiet.streamClosed(Status.OK);
  }

  /** A client that makes only streaming calls must also detect a recovery. */
  @Test
  void response_headers_on_a_stream_mark_a_server_as_recovered() {
    Load load = servers.getFirst().load();
    begin(load.streams()).streamClosed(Status.UNAVAILABLE);
    assertThat(load.isFailing()).isTrue();
    begin(load.streams()).inboundHeaders(new Metadata());
    assertThat(load.isFailing()).isFalse();
  }

  @Test
  void a_slower_server_gets_fewer_calls() {
    latency[0] = NORMAL_LATENCY.multipliedBy(4);
    run(Duration.ofSeconds(5));
    run(Duration.ofSeconds(10));
    assertThat(share(0)).isLessThan(0.12);
  }
}
