package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.EtcdFake;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The registry's threads serve all callers, so they inherit no caller's thread-locals. */
@Timeout(300)
class InheritedValuesTest {
  private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();

  @Test
  void change_functions_and_readers_inherit_nothing() {
    Set<String> seen = ConcurrentHashMap.newKeySet();
    TENANT.set("acme");
    try (EtcdFake etcd = EtcdFake.start();
        Registry registry =
            Registry.connect(
                EtcdAddress.of(etcd.channel()),
                RegistryConfig.defaults().timeout(Duration.ofMinutes(1)))) {
      registry
          .configuration("limits")
          .change(_ -> {
            seen.add("change: " + TENANT.get());
            return Map.of("pool", "1");
          })
          .join();
      registry.config("limits", _ -> seen.add("reader: " + TENANT.get())).first().join();
    } finally {
      TENANT.remove();
    }

    assertThat(seen).containsExactlyInAnyOrder("change: null", "reader: null");
  }
}
