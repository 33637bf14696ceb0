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

/**
 * Tests recovery when etcd has lost or resurrected data during an outage, even if its revision has
 * not decreased. Runs in virtual time.
 */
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
  void a_resurrected_lock_key_is_deleted_and_owned_keys_are_kept() {
    registry.register(Instance.of("orders", "10.0.0.1"));
    HeldLock kept = registry.lock("kept").join();
    HeldLock released = registry.lock("job").join();
    KeyValue key = world.all("quorate/v1/locks/job/").getFirst();
    List<KeyValue> instances = world.all("quorate/v1/services/");
    released.close();

    world.kill();
    world.keys().put(PutRequest.newBuilder().setKey(key.getKey()).setLease(key.getLease()).build());
    world.restart();
    world.advance(world.ttl());

    assertThat(world.all("quorate/v1/locks/job/")).isEmpty();
    assertThat(world.all("quorate/v1/services/")).hasSize(1).isEqualTo(instances);
    assertThat(kept.isHeld()).isTrue();
  }

  @Test
  void the_disk_cache_survives_data_loss_in_etcd_but_follows_a_deletion() {
    world.put(POOL, "10");
    ConfigView<Map<String, String>> view = registry.config("limits", entries -> entries);
    Path file = directory.resolve("config/limits.json");

    world.wipe();
    world.await(() -> assertThat(view.current().rejected()).isPresent());
    assertThat(view.current().value()).contains(Map.of("pool", "10"));
    assertThat(registry.config("limits", Map::copyOf).first().join().value()).contains(Map.of());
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
    world.advance(world.ttl());

    assertThat(view.current().instances()).isEmpty();
  }

  @Test
  void a_write_that_is_applied_long_after_its_timeout_is_removed() {
    registry.lock("first").join();
    faults.hold(KVGrpc.getTxnMethod());
    CompletableFuture<HeldLock> lock = registry.lock("job");
    world.advance(world.config().timeout());
    faults.deliverAll();
    world.await(() -> assertThat(lock).isDone());
    KeyValue key = world.all("quorate/v1/locks/job/").getFirst();
    lock.join().close();
    world.advance(Duration.ofMinutes(1));

    world.keys().put(PutRequest.newBuilder().setKey(key.getKey()).setLease(key.getLease()).build());
    world.advance(world.ttl());

    assertThat(world.all("quorate/v1/locks/job/")).isEmpty();
  }
}
