package io.quorate.registry.spring;

import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.loadbalancer.core.DelegatingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.context.annotation.Bean;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Makes Spring Cloud LoadBalancer wait for the initial discovery of a service, so that the first
 * call does not fail on an empty instance list. The wait ends when an instance is serving, or after
 * one etcd request timeout. Later calls do not wait.
 *
 * <p>Spring Cloud instantiates this configuration once for each service that is called.
 */
final class FirstAnswer {
  @Bean
  static BeanPostProcessor quorateFirstAnswer(ObjectProvider<ServiceViews> views) {
    return new BeanPostProcessor() {
      @Override
      public Object postProcessAfterInitialization(Object bean, String name) {
        return bean instanceof ServiceInstanceListSupplier supplier
            ? new AwaitingSupplier(supplier, views.getObject())
            : bean;
      }
    };
  }

  private static final class AwaitingSupplier extends DelegatingServiceInstanceListSupplier {
    private final ServiceViews views;

    AwaitingSupplier(ServiceInstanceListSupplier supplier, ServiceViews views) {
      super(supplier);
      this.views = views;
    }

    private Flux<List<ServiceInstance>> afterDiscovery(Flux<List<ServiceInstance>> instances) {
      return Mono.defer(() -> Mono.fromFuture(views.known(getServiceId()))).thenMany(instances);
    }

    @Override
    public Flux<List<ServiceInstance>> get() {
      return afterDiscovery(getDelegate().get());
    }

    @Override
    public Flux<List<ServiceInstance>> get(@SuppressWarnings("rawtypes") Request request) {
      return afterDiscovery(getDelegate().get(request));
    }
  }
}
