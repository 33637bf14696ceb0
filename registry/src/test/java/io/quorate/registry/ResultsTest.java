package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.EtcdNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Application callbacks may block without deadlocking the event loop. */
@Timeout(300)
@Tag("repeat")
class ResultsTest {
  /** The default timeout of 3 s is too short for the first call of a JVM on a busy machine. */
  private static final RegistryConfig LONG_TIMEOUTS =
      RegistryConfig.defaults().timeout(Duration.ofMinutes(1));

  @Test
  void a_callback_can_block_on_another_registry_call() throws IOException {
    try (EtcdNode etcd = EtcdNode.temporary();
        Registry registry = Registry.connect(EtcdAddress.of(etcd.endpoint()), LONG_TIMEOUTS)) {
      Registration orders = registry.register(Instance.of("orders", "10.0.0.1"));
      CompletableFuture<String> names =
          orders
              .published()
              .thenApply(revision -> registry.services().join())
              .thenApply(services -> registry.view(services.first()).first().join())
              .thenApply(ServiceSnapshot::service);
      assertThat(names.join()).isEqualTo("orders");

      CompletableFuture<Long> written =
          registry.lock("jobs").thenApply(lock -> lock.put("report", new byte[1]).join());
      assertThat(written.join()).isPositive();
    }
  }

  @Test
  void a_callback_or_change_function_can_block_on_a_write_to_its_own_key() throws IOException {
    try (EtcdNode etcd = EtcdNode.temporary();
        Registry registry = Registry.connect(EtcdAddress.of(etcd.endpoint()), LONG_TIMEOUTS)) {
      HeldLock lock = registry.lock("jobs").join();
      CompletableFuture<Long> first = lock.put("report", new byte[1]);
      CompletableFuture<Long> second = first.thenApply(done -> lock.delete("report").join());
      assertThat(second.join()).isGreaterThan(first.join());

      Configuration orders = registry.configuration("orders");
      CompletableFuture<Long> outer =
          orders.change(before -> {
            if (before.isEmpty()) {
              orders.change(none -> Map.of("limit", "5")).join();
            }
            return Map.of("limit", before.get("limit") + "0");
          });
      assertThat(outer.join()).isEqualTo(2);
      assertThat(orders.entries().join()).isEqualTo(Map.of("limit", "50"));
    }
  }

  @Test
  void a_change_function_or_config_reader_can_block_on_another_configuration() throws IOException {
    try (EtcdNode etcd = EtcdNode.temporary();
        Registry registry = Registry.connect(EtcdAddress.of(etcd.endpoint()), LONG_TIMEOUTS)) {
      Configuration common = registry.configuration("common");
      common.change(before -> Map.of("limit", "5")).join();
      registry.configuration("orders").change(before -> common.entries().join()).join();

      ConfigView<String> orders =
          registry.config("orders", own -> own + " of " + common.entries().join());
      assertThat(orders.first().join().value()).contains("{limit=5} of {limit=5}");
    }
  }
}
