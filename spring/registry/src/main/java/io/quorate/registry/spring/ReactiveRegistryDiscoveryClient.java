package io.quorate.registry.spring;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;

/** Adapts {@link RegistryDiscoveryClient} to Spring Cloud's reactive discovery interface. */
final class ReactiveRegistryDiscoveryClient implements ReactiveDiscoveryClient {
  private final DiscoveryClient client;

  /** Wraps a discovery client, which must not block. */
  ReactiveRegistryDiscoveryClient(DiscoveryClient client) {
    this.client = client;
  }

  @Override
  public String description() {
    return client.description();
  }

  @Override
  public Flux<ServiceInstance> getInstances(String service) {
    return Flux.defer(() -> Flux.fromIterable(client.getInstances(service)));
  }

  @Override
  public Flux<String> getServices() {
    return Flux.defer(() -> Flux.fromIterable(client.getServices()));
  }
}
