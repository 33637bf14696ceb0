package com.example;

import com.example.Status.Phase;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Computes the gateway's ConfigMap for a status. An annotation with the resource's UID marks the
 * canary as its own, so that a rollout never changes another's, or one that a user has written.
 */
final class GatewayConfig {
  private GatewayConfig() {}

  /** The route has a canary that belongs to someone else. */
  static final class RouteTakenException extends RuntimeException {
    RouteTakenException(String route) {
      super(Spec.invalid("route", route, "a route without another canary").getMessage());
    }
  }

  /** Is idempotent. A ConfigMap that does not exist is null, as argument and as result. */
  static @Nullable ConfigMap desired(
      @Nullable ConfigMap map, String uid, Spec spec, Status status) {
    String marker = "canary.example.com/" + uid;
    boolean owns = map != null && map.getMetadata().getAnnotations().containsKey(marker);
    String file = map == null ? null : map.getData().get(spec.key());
    if (status.phase() == Phase.RollingBack) {
      if (map == null || !owns) {
        return map;
      }
      var route = Optional.ofNullable(file).flatMap(text -> Route.find(text, spec.route()));
      ConfigMap released = mark(map, marker, null);
      return route.map(found -> write(released, spec, found.withoutCanary())).orElse(released);
    }
    if (map == null) {
      throw Spec.invalid("configMap", spec.configMap(), "a ConfigMap in this namespace");
    } else if (file == null) {
      throw Spec.invalid("key", spec.key(), "one of " + map.getData().keySet());
    }
    Route route =
        Route.find(file, spec.route())
            .orElseThrow(
                () -> Spec.invalid("route", spec.route(), "a route or service in " + spec.key()));
    if (route.hasCanary() && !owns) {
      throw new RouteTakenException(spec.route());
    }
    // Computed in every phase, so that a route that cannot be promoted never gets a canary.
    Route promoted = route.withoutCanary().withTarget(spec.to());
    return switch (status.phase()) {
      case Settling, Measuring ->
          write(
              mark(map, marker, spec.route()), spec, route.withCanary(spec.to(), status.percent()));
      case Promoting -> write(mark(map, marker, null), spec, promoted);
      case Pending, Promoted, RollingBack, RolledBack -> map;
    };
  }

  private static ConfigMap mark(ConfigMap map, String marker, @Nullable String route) {
    var metadata = new ConfigMapBuilder(map).editMetadata().removeFromAnnotations(marker);
    return (route == null ? metadata : metadata.addToAnnotations(marker, route)).and().build();
  }

  private static ConfigMap write(ConfigMap map, Spec spec, Route route) {
    return new ConfigMapBuilder(map).addToData(spec.key(), route.file()).build();
  }
}
