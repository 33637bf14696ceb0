package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.KeyValue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Discovery and registration in the layouts of Go libraries. */
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT)
abstract class LayoutScenarios {
  private static final String KEYS = "user.rpc/";
  private static final Instance USER = Instance.of("user.rpc", "10.0.0.1").port("grpc", 8080);
  private static final ServiceLayout GO_ZERO = ServiceLayout.hostPort("");

  private final World world;
  private final Faults faults = new Faults();
  private final Registry registry;
  private final Registry goZero;
  private final List<RegistrationEvent> events = new CopyOnWriteArrayList<>();

  LayoutScenarios(World.Kind kind, Path directory) throws IOException {
    world = kind.open(directory);
    registry = world.registry(faults);
    goZero = registry.withLayout(GO_ZERO);
  }

  @AfterEach
  void close() {
    registry.close();
    world.close();
  }

  private Registration register(Registry where, Instance instance) {
    Registration registration = where.register(instance);
    world.await(() -> assertThat(registration.published()).isCompleted());
    return registration;
  }

  private void awaitIds(ServiceView view, String... ids) {
    world.await(
        () -> assertThat(view.current().instances()).extracting(Instance::id).containsExactly(ids));
  }

  private void awaitKeys(int count) {
    world.await(() -> assertThat(world.all(KEYS)).hasSize(count));
  }

  @Test
  void services_of_go_zero_are_discovered_by_address() {
    world.put(KEYS + "7587869", "10.0.0.1:8080");
    world.put("user.rpc2/1", "10.0.0.9:8080");
    world.put(KEYS + "broken", "not an address");
    ServiceView view = goZero.view("user.rpc");
    awaitIds(view, "10.0.0.1:8080");

    // After a crash and a restart, the keys of both leases exist for a while.
    world.put(KEYS + "7587870", "10.0.0.1:8080");
    world.put(KEYS + "7587871", "10.0.0.2:8080");
    awaitIds(view, "10.0.0.1:8080", "10.0.0.2:8080");
    world.delete(KEYS + "7587869");
    world.delete(KEYS + "7587871");
    awaitIds(view, "10.0.0.1:8080");
    world.delete(KEYS + "7587870");
    awaitIds(view);

    register(registry, Instance.of("orders", "10.0.0.1"));
    assertThat(goZero.services().join()).containsExactly("user.rpc", "user.rpc2");
  }

  @Test
  void the_endpoints_layout_works_alongside_the_native_layout() {
    Registry go = registry.withLayout(ServiceLayout.endpoints("foo/bar"));
    world.put("foo/bar/user.rpc/e1", "{\"Op\":0,\"Addr\":\"a:1\",\"Metadata\":null}");
    world.put("foo/bar/user.rpc/v2/e1", "{\"Op\":0,\"Addr\":\"b:1\",\"Metadata\":null}");
    register(go, USER);
    register(registry, USER.id("own"));
    awaitIds(go.view("user.rpc"), "10.0.0.1:8080", "b:1", "e1");
    awaitIds(registry.view("user.rpc"), "own");
    assertThat(world.all("foo/bar/user.rpc/10").getFirst().getLease())
        .isEqualTo(world.all("quorate/v1/services/").getFirst().getLease());
    go.close();
    assertThat(world.all("foo/")).hasSize(2);
    assertThatThrownBy(registry::services).hasMessage("the registry is closed");
  }

  @Test
  void an_instance_has_a_key_only_while_it_is_serving() {
    Registration registration = register(goZero, USER.status(Instance.Status.STARTING));
    registration.onEvent(events::add);
    assertThat(world.all(KEYS)).isEmpty();
    for (int round = 0; round < 3; round++) {
      registration.update(now -> now.status(Instance.Status.SERVING));
      awaitKeys(1);
      assertThat(world.all(KEYS).getFirst().getValue().toStringUtf8()).isEqualTo("10.0.0.1:8080");
      world.advance(Duration.ofMillis(300));
      if (round == 1) {
        faults.loseResponse(KVGrpc.getTxnMethod());
      }
      registration.update(now -> now.status(Instance.Status.DRAINING));
      awaitKeys(0);
      world.advance(Duration.ofSeconds(1));
      assertThat(world.all(KEYS)).isEmpty();
    }
    assertThat(events).isEmpty();
  }

  @Test
  void a_lost_key_or_lease_is_restored() {
    faults.loseResponse(KVGrpc.getTxnMethod());
    Registration registration = register(goZero, USER);
    KeyValue first = world.all(KEYS).getFirst();
    assertThat(first.getVersion()).isEqualTo(1);
    registration.onEvent(events::add);
    world.delete(first.getKey().toStringUtf8());
    world.await(() -> assertThat(events).hasSize(2));
    OutageHistoryTest.revokeAll(world);
    world.await(() -> assertThat(events).hasSize(4));
    assertThat(events).noneMatch(RegistrationEvent.Replaced.class::isInstance);
    assertThat(world.all(KEYS).getFirst().getLease()).isNotIn(0L, first.getLease());
  }

  /** Both write the same value: only the lease tells their keys apart. */
  @Test
  void a_restarted_instance_takes_over_the_key_and_its_predecessor_leaves_it_alone() {
    Registration before = register(goZero, USER);
    before.onEvent(events::add);
    long lease = world.all(KEYS).getFirst().getLease();
    try (Registry next = world.registry(new Faults()).withLayout(GO_ZERO)) {
      register(next, USER);
      world.await(() -> assertThat(events).isNotEmpty());
      assertThat(events).first().isInstanceOf(RegistrationEvent.Replaced.class);
      before.close();
      assertThat(world.all(KEYS))
          .singleElement()
          .returns(2L, KeyValue::getVersion)
          .doesNotReturn(lease, KeyValue::getLease);
    }
    awaitKeys(0);
  }

  @Test
  void a_closed_registration_removes_its_key() {
    register(goZero, USER).close();
    awaitKeys(0);
  }

  @Test
  void operations_that_a_layout_does_not_support_are_rejected_without_writing() {
    assertThatThrownBy(() -> goZero.register(Instance.of("user.rpc", "h").port("http", 80)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> goZero.drain("user.rpc", "7"))
        .isInstanceOf(UnsupportedOperationException.class);
    assertThat(world.all(KEYS)).isEmpty();
  }
}
