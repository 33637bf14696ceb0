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
 * Lets the first call to a service succeed: the load balancer waits until an instance is known, but
 * not longer than for one call to etcd. Later calls do not wait.
 *
 * <p>Spring Cloud makes one such configuration for each service that is called.
 */
final class FirstAnswer {
  @Bean
  static BeanPostProcessor quorateFirstAnswer(ObjectProvider<ServiceViews> views) {
    return new BeanPostProcessor() {
      @Override
      public Object postProcessAfterInitialization(Object bean, String name) {
        return bean instanceof ServiceInstanceListSupplier supplier
            ? new Waiting(supplier, views.getObject())
            : bean;
      }
    };
  }

  private static final class Waiting extends DelegatingServiceInstanceListSupplier {
    private final ServiceViews views;

    Waiting(ServiceInstanceListSupplier supplier, ServiceViews views) {
      super(supplier);
      this.views = views;
    }

    private Flux<List<ServiceInstance>> then(Flux<List<ServiceInstance>> instances) {
      return Mono.defer(() -> Mono.fromFuture(views.known(getServiceId()))).thenMany(instances);
    }

    @Override
    public Flux<List<ServiceInstance>> get() {
      return then(getDelegate().get());
    }

    @Override
    public Flux<List<ServiceInstance>> get(@SuppressWarnings("rawtypes") Request request) {
      return then(getDelegate().get(request));
    }
  }
}
