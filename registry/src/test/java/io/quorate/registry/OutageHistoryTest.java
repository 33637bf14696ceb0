package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.api.LeaseGrpc;
import io.quorate.etcd.api.LeaseLeasesRequest;
import io.quorate.etcd.api.LeaseRevokeRequest;
import io.quorate.etcd.api.LeaseStatus;
import io.quorate.testkit.seed.SeededRandom;
import io.quorate.testkit.seed.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that registrations and views converge after random sequences of faults. */
@Tag("long")
class OutageHistoryTest {
  private static final int SEEDS = 300;
  private static final int STEPS = 200;
  private static final Duration STEP = Duration.ofMillis(200);
  private static final String KEYS = "quorate/v1/services/orders/";

  /** Returns a network link for one call, which delays its messages by a random, fixed time. */
  static Executor slow(VirtualWorld world, SeededRandom random) {
    Duration delay = Duration.ofMillis(random.below(4_000));
    return message -> world.time.after(delay, message);
  }

  private static void fault(VirtualWorld world, Faults faults, SeededRandom random) {
    switch (random.below(9)) {
      case 0 -> faults.kill();
      case 1 -> faults.suspend();
      case 2 -> world.kill();
      case 3 -> world.restart();
      case 4 -> revokeAll(world);
      case 5 -> faults.network = () -> slow(world, random);
      case 6 -> faults.network = () -> Runnable::run;
      default -> faults.heal();
    }
  }

  static void revokeAll(World world) {
    var leases = LeaseGrpc.newBlockingStub(world.channel());
    for (LeaseStatus each :
        leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList()) {
      revoke(world, each.getID());
    }
  }

  static void revoke(World world, long lease) {
    LeaseGrpc.newBlockingStub(world.channel())
        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
  }

  private static void run(SeededRandom random) {
    VirtualWorld world = new VirtualWorld(random.nextLong());
    List<Faults> faults = List.of(new Faults(), new Faults(), new Faults());
    List<Registry> all = faults.stream().map(world::registry).toList();
    ServiceView view = all.getLast().view("orders");
    List<Registration> instances = new ArrayList<>();
    Map<String, Integer> weights = new HashMap<>();
    for (int step = 0; step < STEPS; step++) {
      int next = random.below(30);
      if (next == 0 && instances.size() < 6) {
        int port = instances.size() + 1;
        instances.add(
            all.get(port % 2).register(Instance.of("orders", "h").port("grpc", port).weight(1)));
        weights.put("h:" + port, 1);
      } else if (next == 1 && !instances.isEmpty()) {
        int changed = random.below(instances.size());
        int weight = step;
        world.inRequest(() -> instances.get(changed).update(now -> now.weight(weight)));
        weights.put("h:" + (changed + 1), weight);
      } else if (next == 2 && !instances.isEmpty()) {
        world.delete(KEYS + "h:" + (1 + random.below(instances.size())));
      } else if (next < 6) {
        fault(world, faults.get(random.below(faults.size())), random);
      }
      world.advance(STEP);
    }
    faults.forEach(each -> each.network = () -> Runnable::run);
    world.restart();
    world.await(() -> assertThat(view.current().freshness()).isInstanceOf(Freshness.Live.class));
    world.await(() ->
        assertThat(
                view.current().serving().stream()
                    .collect(Collectors.toMap(Instance::id, Instance::weight)))
            .isEqualTo(weights));
    all.forEach(Registry::close);
    assertThat(world.all(KEYS)).isEmpty();
    world.close();
  }

  @Test
  @Timeout(300)
  void all_instances_are_eventually_discovered_after_random_faults() {
    Seeds.check(SEEDS, OutageHistoryTest::run);
  }
}
