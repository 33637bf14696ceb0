package io.quorate.registry.spring;

import io.quorate.registry.Freshness;
import io.quorate.registry.ServiceSnapshot;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/**
 * Shows operators the registration and the views. It is always up: calls between services do not
 * need etcd, and restarting an application does not bring it back.
 */
final class RegistryHealthIndicator implements HealthIndicator {
  private final ServiceViews views;
  private final @Nullable ServerRegistration registration;

  RegistryHealthIndicator(ServiceViews views, @Nullable ServerRegistration registration) {
    this.views = views;
    this.registration = registration;
  }

  @Override
  public Health health() {
    Map<String, String> services = new TreeMap<>();
    for (ServiceSnapshot each : views.all()) {
      services.put(
          each.service(),
          "%d of %d serving, %s"
              .formatted(each.serving().size(), each.instances().size(), words(each.freshness())));
    }
    return Health.up()
        .withDetail("registration", registration == null ? "off" : registration.state())
        .withDetail("services", services)
        .build();
  }

  private static String words(Freshness freshness) {
    return switch (freshness) {
      case Freshness.Live live -> "live";
      case Freshness.Stale stale -> "stale since " + stale.since();
      case Freshness.Saved saved -> "saved at " + saved.at();
      case Freshness.Unknown unknown -> "unknown";
    };
  }
}
