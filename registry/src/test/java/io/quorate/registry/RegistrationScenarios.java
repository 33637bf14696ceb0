package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.Status;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.KeyValue;
import io.quorate.etcd.api.LeaseGrpc;
import io.quorate.etcd.api.LeaseLeasesRequest;
import io.quorate.etcd.api.LeaseRevokeRequest;
import io.quorate.etcd.api.LeaseStatus;
import io.quorate.testsupport.Scaled;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests registrations and their lease under outages, lost responses and conflicting ids. */
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT)
abstract class RegistrationScenarios {
  private static final String KEYS = "quorate/v1/services/orders/";

  private final World.Kind kind;
  private final World world;
  private final Faults faults = new Faults();
  private final Registry registry;
  private final List<RegistrationEvent> events = new CopyOnWriteArrayList<>();

  RegistrationScenarios(World.Kind kind, Path directory) throws IOException {
    this.kind = kind;
    world = kind.open(directory);
    registry = world.registry(faults);
  }

  @AfterEach
  void close() {
    registry.close();
    world.close();
  }

  private Registration register(int port) {
    Registration registration =
        registry.register(Instance.of("orders", "10.0.0.1").port(Instance.GRPC, port));
    world.await(() -> assertThat(registration.published()).isCompleted());
    registration.onEvent(events::add);
    return registration;
  }

  private KeyValue key() {
    List<KeyValue> all = world.all(KEYS);
    assertThat(all).hasSize(1);
    return all.getFirst();
  }

  private List<LeaseStatus> leases() {
    return LeaseGrpc.newBlockingStub(world.channel())
        .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
        .getLeasesList();
  }

  @Test
  void a_lease_that_etcd_kept_is_renewed_after_an_outage() {
    register(1);
    KeyValue before = key();
    world.kill();
    world.advance(world.ttl().plusSeconds(1));
    world.restart();
    world.advance(world.ttl().plusSeconds(2));
    assertThat(key()).isEqualTo(before);
    assertThat(events).isEmpty();
  }

  @Test
  void an_instance_registers_again_after_its_lease_expires() {
    register(1);
    faults.kill();
    world.await(() -> assertThat(world.all(KEYS)).isEmpty());
    faults.heal();
    world.await(() -> assertThat(events).hasSize(2));
    assertThat(events).first().isInstanceOf(RegistrationEvent.Lost.class);
    assertThat(key().getValue().toStringUtf8()).contains("10.0.0.1");
  }

  @Test
  void all_instances_register_again_after_etcd_loses_its_data() {
    for (int port = 1; port <= 3; port++) {
      register(port);
    }
    world.wipe();
    world.await(() -> assertThat(world.all(KEYS)).hasSize(3));
  }

  @Test
  void a_key_that_was_deleted_is_written_again() {
    register(1);
    world.delete(KEYS + "10.0.0.1:1");
    world.await(() -> assertThat(events).hasSize(2));
    assertThat(key().getVersion()).isEqualTo(1);
  }

  @Test
  void two_instances_with_the_same_id_do_not_keep_overwriting_each_other() {
    register(1);
    Registry others = world.registry(new Faults());
    Registration other =
        others.register(Instance.of("orders", "10.0.0.1").port(Instance.GRPC, 1).zone("b"));
    world.await(() -> assertThat(events).hasSize(1));
    assertThat(events).first().isInstanceOf(RegistrationEvent.Replaced.class);
    world.advance(world.ttl());
    assertThat(key().getVersion()).isEqualTo(2);
    other.close();
    world.await(() -> assertThat(events).hasSize(2));
    assertThat(events).last().isInstanceOf(RegistrationEvent.Published.class);
    others.close();
  }

  /** The replaced instance watches for the key's deletion, and a compaction cancels that watch. */
  @Test
  void a_replaced_instance_registers_again_even_after_a_compaction() {
    register(1);
    Registry others = world.registry(new Faults());
    Registration other =
        others.register(Instance.of("orders", "10.0.0.1").port(Instance.GRPC, 1).zone("b"));
    world.await(() -> assertThat(events).isNotEmpty());
    for (int i = 0; i < 5; i++) {
      world.put("other", "" + i);
    }
    world.compact();
    faults.end(Status.UNAVAILABLE);
    world.await(() -> assertThat(events).hasSize(2));
    assertThat(events).allMatch(each -> each instanceof RegistrationEvent.Replaced);
    other.close();
    world.await(() -> assertThat(events).last().isInstanceOf(RegistrationEvent.Published.class));
    others.close();
  }

  @Test
  void deregistration_sends_only_the_draining_mark_and_the_deletion() {
    Registration registration = register(1);
    long before = faults.count(KVGrpc.getTxnMethod());

    CompletableFuture<Void> ended = registration.end();

    world.await(() -> assertThat(ended).isCompleted());
    assertThat(world.all(KEYS)).isEmpty();
    if (kind == World.Kind.VIRTUAL) { // In real time, a slow request can add probes and retries.
      assertThat(faults.count(KVGrpc.getTxnMethod()) - before).isEqualTo(2);
    }
  }

  @Test
  void deregistration_survives_a_lost_response_and_an_outage() {
    Registration registration = register(1);
    faults.loseResponse(KVGrpc.getTxnMethod());
    CompletableFuture<Void> ended = registration.end();
    world.await(() -> assertThat(ended).isCompleted());
    assertThat(world.all(KEYS)).isEmpty();

    Registration second = register(2);
    faults.kill();
    CompletableFuture<Void> givenUp = second.end();
    world.await(() -> assertThat(givenUp).isCompleted());
    faults.heal();
    world.await(() -> assertThat(world.all(KEYS)).isEmpty());
  }

  @Test
  void closing_the_registry_fails_all_pending_futures() {
    world.kill();
    Registration registration = registry.register(Instance.of("orders", "10.0.0.1"));
    ConfigView<String> limits = registry.config("limits", Object::toString);
    CompletableFuture<?> entries = registry.configuration("limits").entries();
    registry.close();
    for (var each : List.of(registration.published(), limits.first(), entries)) {
      assertThat(each).failsWithin(Duration.ofSeconds(60));
    }
    world.restart();
  }

  @Test
  void a_lost_grant_response_does_not_leak_a_lease() {
    faults.loseResponse(LeaseGrpc.getLeaseGrantMethod());
    register(1);
    assertThat(leases()).hasSize(1);
    assertThat(faults.count(LeaseGrpc.getLeaseGrantMethod())).isEqualTo(2);
  }

  @Test
  void a_write_whose_response_was_lost_is_not_applied_twice() {
    faults.loseResponse(KVGrpc.getTxnMethod());
    register(1);
    assertThat(key().getVersion()).isEqualTo(1);
  }

  @Test
  void all_instances_share_one_lease_that_is_renewed_three_times_per_ttl() {
    for (int port = 1; port <= 50; port++) {
      register(port);
    }
    long before = faults.count(LeaseGrpc.getLeaseKeepAliveMethod());
    long begun = world.nanos();
    world.advance(world.ttl().multipliedBy(2));
    double periods = (double) (world.nanos() - begun) / world.ttl().toNanos();
    assertThat(faults.count(LeaseGrpc.getLeaseKeepAliveMethod()) - before)
        .isBetween(1L, (long) (3 * periods) + 1);
    assertThat(leases()).hasSize(1);
  }

  /** An unresponsive member gets no second renewal until the first has timed out. */
  @Test
  @Tag("integration")
  void at_most_one_renewal_is_in_flight() {
    long begun = world.nanos();
    register(1);
    long before = faults.count(LeaseGrpc.getLeaseKeepAliveMethod());
    faults.suspend();
    world.advance(world.config().timeout().plus(world.ttl().dividedBy(3)).minusMillis(100));
    long renewals = faults.count(LeaseGrpc.getLeaseKeepAliveMethod()) - before;
    // Each elapsed request timeout allows one more renewal.
    long sinceFirst = world.nanos() - begun - world.ttl().dividedBy(3).toNanos();
    assertThat(renewals).isLessThanOrEqualTo(1 + sinceFirst / world.config().timeout().toNanos());
  }

  @Tag("integration")
  @Tag("scaled")
  @Test
  void registrations_after_an_outage_are_spread_by_jitter() {
    RegistryConfig config = world.config().reregisterJitter(Duration.ofSeconds(10));
    int ports = Scaled.count(2, 10);
    List<Registry> all = new ArrayList<>();
    List<Faults> connections = new ArrayList<>();
    List<Registration> registrations = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      connections.add(new Faults());
      all.add(world.registry(connections.get(i), config));
      for (int port = 1; port <= ports; port++) {
        registrations.add(
            all.get(i).register(Instance.of("many", "10.0.0." + i).port("grpc", port)));
      }
    }
    String keys = "quorate/v1/services/many/";
    IntSupplier count = () -> world.all(keys).size(); // Formatting 1,000 keys is slow.
    world.await(() -> assertThat(count.getAsInt()).isEqualTo(100 * ports));
    connections.forEach(Faults::kill);
    // A pending update must not request a new lease before the jittered delay has passed.
    registrations.forEach(each -> each.update(instance -> instance.weight(1)));
    world.await(() -> assertThat(count.getAsInt()).isZero());
    long healed = world.nanos();
    connections.forEach(Faults::heal);
    world.await(() -> assertThat(count.getAsInt()).isPositive());
    // In real time, a busy machine can delay the first registration or its observation.
    long first = world instanceof VirtualWorld ? world.nanos() : healed;
    world.await(() -> assertThat(count.getAsInt()).isEqualTo(100 * ports));
    assertThat(Duration.ofNanos(world.nanos() - first)).isGreaterThan(Duration.ofSeconds(7));
    all.forEach(Registry::close);
  }

  @Test
  void a_wall_clock_jump_does_not_affect_the_lease() {
    register(1);
    KeyValue before = key();
    for (Duration error : List.of(Duration.ofHours(1), Duration.ofHours(-1))) {
      world.clockSkew = error;
      long renewals = faults.count(LeaseGrpc.getLeaseKeepAliveMethod());
      world.advance(world.ttl().plusSeconds(2));
      assertThat(faults.count(LeaseGrpc.getLeaseKeepAliveMethod()) - renewals).isBetween(1L, 5L);
      assertThat(key()).isEqualTo(before);
    }
  }

  @Test
  void a_lease_that_was_revoked_by_mistake_is_replaced() {
    register(1);
    LeaseRevokeRequest request =
        LeaseRevokeRequest.newBuilder().setID(leases().getFirst().getID()).build();
    LeaseGrpc.newBlockingStub(world.channel()).leaseRevoke(request);
    world.await(() -> assertThat(events).hasSize(2));
    assertThat(key().getVersion()).isEqualTo(1);
    assertThat(leases()).hasSize(1);
  }

  /** A write fails with "lease not found" only after the next lease has already been granted. */
  @Test
  void an_instance_registers_again_after_a_delayed_lease_not_found_error() {
    assumeTrue(kind == World.Kind.VIRTUAL);
    Faults slow = new Faults();
    Registry late = world.registry(slow, world.config().timeout(Duration.ofMinutes(1)));
    Registration registration =
        late.register(Instance.of("orders", "10.0.0.2").port(Instance.GRPC, 1));
    world.await(() -> assertThat(registration.published()).isCompleted());
    long before = leases().getFirst().getID();
    slow.hold(KVGrpc.getTxnMethod());
    OutageHistoryTest.revokeAll(world);
    world.await(() ->
        assertThat(leases())
            .singleElement()
            .satisfies(lease -> assertThat(lease.getID()).isNotEqualTo(before)));
    slow.deliverAll();
    world.await(() -> assertThat(key().getVersion()).isEqualTo(1));
    late.close();
  }

  @Test
  void an_update_that_changes_the_id_throws_to_the_caller() {
    Registration registration = register(1);
    assertThatThrownBy(() -> registration.update(now -> now.id("other")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(
            "an update cannot change the service or id: got orders/other"
                + " for the registration of orders/10.0.0.1:1");
    assertThat(key().getVersion()).isEqualTo(1);
  }

  @Test
  void a_closed_registry_refuses_new_requests() {
    registry.close();
    assertThatThrownBy(() -> registry.register(Instance.of("orders", "10.0.0.1")))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("the registry is closed");
    assertThatThrownBy(registry::services).hasMessage("the registry is closed");
    assertThatThrownBy(() -> registry.lock("jobs")).hasMessage("the registry is closed");
    assertThat(world.all(KEYS)).isEmpty();
  }

  @Test
  void the_address_of_this_machine_is_not_the_loopback_interface() {
    try {
      String host = registry.instance("orders").host();
      assertThat(host).doesNotStartWith("127.").isNotEqualTo("localhost");
    } catch (IllegalStateException alone) {
      assertThat(alone).hasMessageStartingWith("this machine has no address");
    }
  }

  @Test
  void an_instance_is_out_of_service_while_its_health_check_fails() {
    AtomicBoolean isHealthy = new AtomicBoolean(true);
    Registration registration = register(1);
    registration.checkHealth(Duration.ofMillis(500), isHealthy::get);
    isHealthy.set(false);
    world.await(() -> assertThat(key().getValue().toStringUtf8()).contains("STARTING"));
    isHealthy.set(true);
    world.await(() -> assertThat(key().getValue().toStringUtf8()).contains("SERVING"));
  }
}
