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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What can happen to an instance that is registered. */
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
    world.pass(world.ttl().plusSeconds(1));
    world.restart();
    world.pass(world.ttl().plusSeconds(2));
    assertThat(key()).isEqualTo(before);
    assertThat(events).isEmpty();
  }

  @Test
  void an_instance_whose_lease_has_ended_comes_back() {
    register(1);
    faults.kill();
    world.await(() -> assertThat(world.all(KEYS)).isEmpty());
    faults.heal();
    world.await(() -> assertThat(events).hasSize(2));
    assertThat(events).first().isInstanceOf(RegistrationEvent.Lost.class);
    assertThat(key().getValue().toStringUtf8()).contains("10.0.0.1");
  }

  @Test
  void all_register_again_in_an_etcd_that_has_lost_its_data() {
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
  void two_instances_with_one_id_do_not_fight() {
    register(1);
    Registry others = world.registry(new Faults());
    Registration other =
        others.register(Instance.of("orders", "10.0.0.1").port(Instance.GRPC, 1).zone("b"));
    world.await(() -> assertThat(events).hasSize(1));
    assertThat(events).first().isInstanceOf(RegistrationEvent.Replaced.class);
    world.pass(world.ttl());
    assertThat(key().getVersion()).isEqualTo(2);
    other.close();
    world.await(() -> assertThat(events).hasSize(2));
    assertThat(events).last().isInstanceOf(RegistrationEvent.Published.class);
    others.close();
  }

  /** It waits for the end of the other one; etcd forgets the history that it waits in. */
  @Test
  void a_replaced_instance_comes_back_although_etcd_was_compacted() {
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
  void an_instance_that_is_closed_is_gone_although_an_answer_was_lost() {
    Registration registration = register(1);
    faults.loseAnswer(KVGrpc.getTxnMethod());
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
  void all_that_waits_ends_with_the_registry() {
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
  void a_grant_without_an_answer_leaves_no_lease_behind() {
    faults.loseAnswer(LeaseGrpc.getLeaseGrantMethod());
    register(1);
    assertThat(leases()).hasSize(1);
    assertThat(faults.count(LeaseGrpc.getLeaseGrantMethod())).isEqualTo(2);
  }

  @Test
  void a_write_without_an_answer_is_recognised() {
    faults.loseAnswer(KVGrpc.getTxnMethod());
    register(1);
    assertThat(key().getVersion()).isEqualTo(1);
  }

  @Test
  void a_lease_is_renewed_three_times_in_its_time() {
    for (int port = 1; port <= 50; port++) {
      register(port);
    }
    long before = faults.count(LeaseGrpc.getLeaseKeepAliveMethod());
    long begun = world.nanos();
    world.pass(world.ttl().multipliedBy(2));
    double periods = (double) (world.nanos() - begun) / world.ttl().toNanos();
    assertThat(faults.count(LeaseGrpc.getLeaseKeepAliveMethod()) - before)
        .isBetween(1L, (long) (3 * periods) + 1);
    assertThat(leases()).hasSize(1);
  }

  /** A member that does not answer gets no second request. */
  @Test
  void one_renewal_is_in_flight() {
    long begun = world.nanos();
    register(1);
    long before = faults.count(LeaseGrpc.getLeaseKeepAliveMethod());
    faults.suspend();
    world.pass(world.config().timeout().plus(world.ttl().dividedBy(3)).minusMillis(100));
    long renewals = faults.count(LeaseGrpc.getLeaseKeepAliveMethod()) - before;
    // The next one may come when the time of the first is over.
    long sinceFirst = world.nanos() - begun - world.ttl().dividedBy(3).toNanos();
    assertThat(renewals).isLessThanOrEqualTo(1 + sinceFirst / world.config().timeout().toNanos());
  }

  @Test
  void after_an_outage_not_all_register_at_once() {
    RegistryConfig config = world.config().spread(Duration.ofSeconds(10));
    List<Registry> all = new ArrayList<>();
    List<Faults> connections = new ArrayList<>();
    List<Registration> registrations = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      connections.add(new Faults());
      all.add(world.registry(connections.get(i), config));
      for (int port = 1; port <= 10; port++) {
        registrations.add(
            all.get(i).register(Instance.of("many", "10.0.0." + i).port("grpc", port)));
      }
    }
    String keys = "quorate/v1/services/many/";
    IntSupplier count = () -> world.all(keys).size(); // A message with all of them takes long.
    world.await(() -> assertThat(count.getAsInt()).isEqualTo(1_000));
    connections.forEach(Faults::kill);
    // A change that waits to be written must not ask for a lease before its time.
    registrations.forEach(each -> each.update(instance -> instance.weight(1)));
    world.await(() -> assertThat(count.getAsInt()).isZero());
    long healed = world.nanos();
    connections.forEach(Faults::heal);
    world.await(() -> assertThat(count.getAsInt()).isPositive());
    // On a real clock a busy machine can delay the first registration, or this thread's look at it.
    long first = world instanceof VirtualWorld ? world.nanos() : healed;
    world.await(() -> assertThat(count.getAsInt()).isEqualTo(1_000));
    assertThat(Duration.ofNanos(world.nanos() - first)).isGreaterThan(Duration.ofSeconds(7));
    all.forEach(Registry::close);
  }

  @Test
  void a_wall_clock_that_jumps_ends_no_lease() {
    register(1);
    KeyValue before = key();
    for (Duration error : List.of(Duration.ofHours(1), Duration.ofHours(-1))) {
      world.clockError = error;
      long renewals = faults.count(LeaseGrpc.getLeaseKeepAliveMethod());
      world.pass(world.ttl().plusSeconds(2));
      assertThat(faults.count(LeaseGrpc.getLeaseKeepAliveMethod()) - renewals).isBetween(1L, 5L);
      assertThat(key()).isEqualTo(before);
    }
  }

  @Test
  void a_lease_that_was_revoked_by_mistake_is_replaced() {
    register(1);
    LeaseRevokeRequest request =
        LeaseRevokeRequest.newBuilder().setID(leases().getFirst().getID()).build();
    var unused = LeaseGrpc.newBlockingStub(world.channel()).leaseRevoke(request);
    world.await(() -> assertThat(events).hasSize(2));
    assertThat(key().getVersion()).isEqualTo(1);
    assertThat(leases()).hasSize(1);
  }

  /** The next lease is there already when etcd says that a write was too late for the last one. */
  @Test
  void an_instance_comes_back_although_a_refusal_is_late() {
    assumeTrue(kind == World.Kind.VIRTUAL);
    Faults slow = new Faults();
    Registry late = world.registry(slow, world.config().timeout(Duration.ofMinutes(1)));
    Registration registration =
        late.register(Instance.of("orders", "10.0.0.2").port(Instance.GRPC, 1));
    world.await(() -> assertThat(registration.published()).isCompleted());
    long before = leases().getFirst().getID();
    slow.hold(KVGrpc.getTxnMethod());
    OutageHistoryTest.revokeAll(world);
    world.await(
        () ->
            assertThat(leases())
                .singleElement()
                .satisfies(lease -> assertThat(lease.getID()).isNotEqualTo(before)));
    slow.deliverAll();
    world.await(() -> assertThat(key().getVersion()).isEqualTo(1));
    late.close();
  }

  @Test
  void a_wrong_change_is_refused_where_it_is_made() {
    Registration registration = register(1);
    assertThatThrownBy(() -> registration.update(now -> now.id("other")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("instance: orders/other (expected: orders/10.0.0.1:1)");
    assertThat(key().getVersion()).isEqualTo(1);
  }

  @Test
  void a_closed_registry_refuses_new_requests() {
    registry.close();
    assertThatThrownBy(() -> registry.register(Instance.of("orders", "10.0.0.1")))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("registry: closed");
    assertThatThrownBy(registry::services).hasMessage("registry: closed");
    assertThatThrownBy(() -> registry.lock("jobs")).hasMessage("registry: closed");
    assertThat(world.all(KEYS)).isEmpty();
  }

  @Test
  void the_address_of_this_machine_is_not_the_loopback_interface() {
    try {
      String host = registry.instance("orders").host();
      assertThat(host).doesNotStartWith("127.").isNotEqualTo("localhost");
    } catch (IllegalStateException alone) {
      assertThat(alone).hasMessageStartingWith("host: this machine has no address");
    }
  }

  @Test
  void an_instance_is_taken_out_while_its_checks_fail() {
    AtomicBoolean isWell = new AtomicBoolean(true);
    Registration registration = register(1);
    registration.checkHealth(Duration.ofMillis(500), isWell::get);
    isWell.set(false);
    world.await(() -> assertThat(key().getValue().toStringUtf8()).contains("STARTING"));
    isWell.set(true);
    world.await(() -> assertThat(key().getValue().toStringUtf8()).contains("SERVING"));
  }
}
