package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.KeyValue;
import io.quorate.etcd.api.PutRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After an outage, etcd may have another history with revisions just as high. In virtual time. */
final class ReconciliationTest {
  private static final String POOL = "quorate/v1/config/limits/pool";

  private final VirtualWorld world = new VirtualWorld();
  private final Faults faults = new Faults();
  private final Path directory;
  private final Registry registry;

  ReconciliationTest(@TempDir Path directory) {
    this.directory = directory;
    registry = world.registry(faults, world.config().directory(directory));
  }

  @AfterEach
  void close() {
    registry.close();
    world.close();
  }

  @Test
  void a_view_is_never_live_with_a_value_that_etcd_has_lost() {
    world.put(POOL, "10");
    ConfigView<Map<String, String>> view = registry.config("limits", entries -> entries);

    world.wipe();
    world.put(POOL, "20");
    world.put("other", "");
    world.await(() -> assertThat(view.freshness()).isInstanceOf(Freshness.Live.class));

    assertThat(view.current().value()).contains(Map.of("pool", "20"));
  }

  @Test
  void a_released_key_that_comes_back_is_deleted_and_owned_ones_stay() {
    registry.register(Instance.of("orders", "10.0.0.1"));
    HeldLock kept = registry.lock("kept").join();
    HeldLock released = registry.lock("job").join();
    KeyValue key = world.all("quorate/v1/locks/job/").getFirst();
    List<KeyValue> instances = world.all("quorate/v1/services/");
    released.close();

    world.kill();
    world.keys().put(PutRequest.newBuilder().setKey(key.getKey()).setLease(key.getLease()).build());
    world.restart();
    world.pass(world.ttl());

    assertThat(world.all("quorate/v1/locks/job/")).isEmpty();
    assertThat(world.all("quorate/v1/services/")).hasSize(1).isEqualTo(instances);
    assertThat(kept.isHeld()).isTrue();
  }

  @Test
  void an_empty_etcd_leaves_the_disk_cache_but_a_deletion_does_not() {
    world.put(POOL, "10");
    ConfigView<Map<String, String>> view = registry.config("limits", entries -> entries);
    Path file = directory.resolve("config/limits.json");

    world.wipe();
    world.await(() -> assertThat(view.current().value()).contains(Map.of()));
    assertThat(file).content().contains("pool");

    world.put(POOL, "20");
    world.delete(POOL);
    assertThat(file).content().doesNotContain("pool");
  }

  @Test
  void an_instance_that_left_gracefully_during_an_outage_is_not_held() {
    ServiceView view = registry.view("orders");
    try (Registry server = world.registry(new Faults())) {
      server.register(Instance.of("orders", "10.0.0.1"));
      assertThat(view.current().serving()).hasSize(1);
      faults.kill();
    }

    faults.heal();
    world.pass(world.ttl());

    assertThat(view.current().instances()).isEmpty();
  }

  @Test
  void a_write_that_is_applied_long_after_its_timeout_is_removed() {
    registry.lock("first").join();
    faults.hold(KVGrpc.getTxnMethod());
    CompletableFuture<HeldLock> lock = registry.lock("job");
    world.pass(world.config().timeout());
    faults.deliverAll();
    world.await(() -> assertThat(lock).isDone());
    KeyValue key = world.all("quorate/v1/locks/job/").getFirst();
    lock.join().close();
    world.pass(Duration.ofMinutes(1));

    world.keys().put(PutRequest.newBuilder().setKey(key.getKey()).setLease(key.getLease()).build());
    world.pass(world.ttl());

    assertThat(world.all("quorate/v1/locks/job/")).isEmpty();
  }
}
