package io.quorate.gateway.internal.builtin;

import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code grpc.health.v1.Health}. It reports the state of the gateway, not of its
 * upstreams: otherwise one failing service would take every gateway out of its load balancer.
 *
 * <p>Open watches end once the gateway drains. A name without a route gets {@code NOT_FOUND} from
 * {@code Check}, and {@code SERVICE_UNKNOWN} from {@code Watch}, which follows reloads.
 */
final class HealthService implements LocalChannel.Service {
  private final Set<Watch> watches = ConcurrentHashMap.newKeySet();
  private volatile Set<String> services = Set.of();
  private volatile boolean isDraining;

  /** Sets the names that are known besides the empty one, which stands for the whole gateway. */
  void serve(Set<String> names) {
    services = names;
    watches.forEach(watch -> watch.call.later(watch::update));
  }

  /** Reports NOT_SERVING from now on, and ends the watches, which would delay the shutdown. */
  void drain() {
    isDraining = true;
    serve(services);
  }

  private ServingStatus status(String service) {
    if (!service.isEmpty() && !services.contains(service)) {
      return ServingStatus.SERVICE_UNKNOWN;
    }
    return isDraining ? ServingStatus.NOT_SERVING : ServingStatus.SERVING;
  }

  @Override
  public void handle(String method, InputStream request, LocalChannel.Call<?, ?> call)
      throws IOException {
    String service = HealthCheckRequest.parseFrom(request).getService();
    switch (method) {
      case "grpc.health.v1.Health/Check" -> {
        ServingStatus status = status(service);
        if (status == ServingStatus.SERVICE_UNKNOWN) {
          call.close(Status.NOT_FOUND.withDescription("unknown service"));
        } else {
          call.respond(HealthCheckResponse.newBuilder().setStatus(status).build());
        }
      }
      case "grpc.health.v1.Health/Watch" -> {
        Watch watch = new Watch(service, call);
        watches.add(watch);
        call.keepOpen(() -> watches.remove(watch));
        watch.update();
      }
      default -> call.close(Status.UNIMPLEMENTED.withDescription(method + ": no such method"));
    }
  }

  private final class Watch {
    private final String service;
    private final LocalChannel.Call<?, ?> call;
    private @Nullable ServingStatus sent;

    Watch(String service, LocalChannel.Call<?, ?> call) {
      this.service = service;
      this.call = call;
    }

    void update() {
      boolean isLast = isDraining; // Read first, so that the last status is never SERVING.
      ServingStatus status = status(service);
      if (status != sent) {
        sent = status;
        call.respond(HealthCheckResponse.newBuilder().setStatus(status).build());
      }
      if (isLast) {
        call.close(Status.OK);
      }
    }
  }
}
