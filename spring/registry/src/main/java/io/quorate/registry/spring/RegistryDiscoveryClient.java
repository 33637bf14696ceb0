package io.quorate.registry.spring;

import io.quorate.registry.Instance;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/**
 * A Spring Cloud discovery client for serving instances with an HTTP port. Never waits for etcd.
 */
final class RegistryDiscoveryClient implements DiscoveryClient {
  private final ServiceViews views;

  RegistryDiscoveryClient(ServiceViews views) {
    this.views = views;
    views.names(); // Prefetches the names for getServices.
  }

  @Override
  public String description() {
    return "Quorate registry";
  }

  @Override
  public List<ServiceInstance> getInstances(String service) {
    return views.current(service).serving().stream()
        .flatMap(each -> http(each).stream())
        .map(ServiceInstance.class::cast)
        .toList();
  }

  private static Optional<HttpInstance> http(Instance instance) {
    return Stream.of("https", "http")
        .filter(instance.ports()::containsKey)
        .map(scheme -> new HttpInstance(instance, scheme))
        .findFirst();
  }

  @Override
  public List<String> getServices() {
    return List.copyOf(views.names());
  }
}
