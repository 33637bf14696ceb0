package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Instances that etcd cannot store. */
@Timeout(300)
final class UnstorableInstanceTest {
  private static final Instance ORDERS = Instance.of("orders", "10.0.0.1").port("grpc", 80);
  private static final String HALF = "\uD83D";

  @Test
  void registering_and_updating_reject_them_and_change_nothing() {
    Map<String, Instance> invalid =
        Map.of(
            "zone: an unpaired surrogate \\(expected: Unicode text\\)", ORDERS.zone(HALF),
            "metadata note: an unpaired surrogate .*", ORDERS.metadata("note", "a" + HALF),
            "metadata .: an unpaired surrogate .*", ORDERS.metadata(HALF, "a"),
            "port .: an unpaired surrogate .*", ORDERS.port(HALF, 81),
            "instance: \\d+ bytes \\(expected: at most 1556480\\)",
                ORDERS.metadata("note", "x".repeat(1_600_000)));
    try (VirtualWorld world = new VirtualWorld();
        Registry own = world.registry(new Faults())) {
      for (Registry registry : List.of(own, own.withLayout(ServiceLayout.endpoints("go")))) {
        Instance valid = ORDERS.metadata("note", "😀".repeat(350_000));
        Registration registration = registry.register(valid);
        invalid.forEach((message, instance) -> {
          assertThatIllegalArgumentException()
              .isThrownBy(() -> registry.register(instance))
              .withMessageMatching(message);
          assertThatIllegalArgumentException()
              .isThrownBy(() -> registration.update(now -> instance))
              .withMessageMatching(message);
        });
        registration.update(now -> now.weight(5));
        assertThat(registry.view("orders").first().join().instances())
            .containsExactly(valid.weight(5));
      }
    }
  }

  @Test
  @Tag("integration")
  void publishing_fails_if_etcd_has_a_lower_limit(@TempDir Path directory) throws Exception {
    RegistryConfig patient = RegistryConfig.defaults().timeout(Duration.ofMinutes(1));
    try (InstalledEtcd etcd =
            new InstalledEtcd(directory, "http", List.of("--max-request-bytes=10000"));
        Registry registry = Registry.connect(EtcdAddress.of(etcd.url()), patient)) {
      Registration large = registry.register(ORDERS.metadata("note", "x".repeat(10_000)));
      assertThatThrownBy(large.published()::join)
          .cause()
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageMatching(
              "instance: \\d+ bytes \\(expected: less than etcd's --max-request-bytes\\)");
    }
  }
}
