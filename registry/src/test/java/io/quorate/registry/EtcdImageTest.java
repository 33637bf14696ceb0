package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Containers;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.testcontainers.containers.GenericContainer;

/** Tests against etcd in a container. The property {@code quorate.image.etcd} selects the image. */
@Tag("containers")
@Timeout(300)
class EtcdImageTest {
  @Test
  void discovery_configuration_and_locks_work_with_etcd_in_a_container() throws Exception {
    try (GenericContainer<?> etcd = Containers.etcd()) {
      etcd.start();
      EtcdAddress address = EtcdAddress.of("http://" + Containers.address(etcd));
      try (Registry registry = Registry.connect(address)) {
        registry.register(Instance.of("orders", "10.0.0.1"));
        ServiceView view = registry.view("orders");
        assertThat(view.when(seen -> !seen.serving().isEmpty()).join().freshness())
            .isInstanceOf(Freshness.Live.class);

        Configuration limits = registry.configuration("limits");
        assertThat(limits.change(now -> Map.of("low", "1")).join()).isEqualTo(1);
        assertThat(limits.entries().join()).containsExactly(Map.entry("low", "1"));

        HeldLock lock = registry.lock("jobs").join();
        assertThat(lock.put("state", "done".getBytes(StandardCharsets.UTF_8)).join())
            .isGreaterThan(lock.token());
      }
    }
  }

  @Test
  void a_view_keeps_its_instances_while_the_container_is_down_and_then_follows_changes() {
    try (GenericContainer<?> etcd = Containers.etcd()) {
      etcd.start();
      try (Registry registry =
          Registry.connect(EtcdAddress.of("http://" + Containers.address(etcd)))) {
        registry.register(Instance.of("orders", "192.0.2.1"));
        ServiceView view = registry.view("orders");
        view.when(seen -> seen.serving().size() == 1).join();

        Containers.kill(etcd);
        assertThat(view.when(seen -> !isLive(seen)).join().serving())
            .extracting(Instance::host)
            .containsExactly("192.0.2.1");

        Containers.restart(etcd);
        registry.register(Instance.of("orders", "192.0.2.2"));
        assertThat(view.when(seen -> seen.serving().size() == 2 && isLive(seen)).join().serving())
            .extracting(Instance::host)
            .containsExactlyInAnyOrder("192.0.2.1", "192.0.2.2");
      }
    }
  }

  private static boolean isLive(ServiceSnapshot snapshot) {
    return snapshot.freshness() instanceof Freshness.Live;
  }
}
