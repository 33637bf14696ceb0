package io.quorate.registry.spring;

import io.quorate.registry.Freshness;
import io.quorate.registry.ServiceSnapshot;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The details of the health component {@code registry}, for the Actuator of any Spring Boot
 * release. The component is always up: calls between services do not need etcd, and restarting an
 * application does not bring etcd back.
 */
final class RegistryHealth {
  private final ServiceViews views;
  private final @Nullable ServerRegistration registration;

  RegistryHealth(ServiceViews views, @Nullable ServerRegistration registration) {
    this.views = views;
    this.registration = registration;
  }

  /** Returns the state of the registration and of each view. */
  Map<String, Object> details() {
    Map<String, String> services = new TreeMap<>();
    for (ServiceSnapshot each : views.all()) {
      services.put(
          each.service(),
          "%d of %d serving, %s"
              .formatted(
                  each.serving().size(), each.instances().size(), describe(each.freshness())));
    }
    return new TreeMap<>(
        Map.of(
            "registration",
            registration == null ? "off" : registration.state(),
            "services",
            services));
  }

  private static String describe(Freshness freshness) {
    return switch (freshness) {
      case Freshness.Live live -> "live";
      case Freshness.Stale stale -> "stale since " + stale.since();
      case Freshness.Saved saved -> "saved at " + saved.at();
      case Freshness.Unknown unknown -> "unknown";
    };
  }
}
