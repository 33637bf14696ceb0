package io.quorate.registry.spring;

import io.quorate.core.time.Ticker;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Registry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.cloud.client.ConditionalOnBlockingDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.PropertySource;

/**
 * Makes a {@link Registry} of the properties {@code quorate.registry}. A bean of type {@link
 * Registry} or {@link EtcdAddress} takes their place. The web server of the application is
 * registered, and with Spring Cloud other services are called by their names.
 */
@AutoConfiguration
@EnableConfigurationProperties(RegistryProperties.class)
public final class RegistryAutoConfiguration {
  /** For Spring. */
  public RegistryAutoConfiguration() {}

  @Bean
  @ConditionalOnMissingBean
  Registry quorateRegistry(RegistryProperties properties, ObjectProvider<EtcdAddress> etcd) {
    return Registry.connect(etcd.getIfAvailable(properties::address), properties.config());
  }

  @Bean
  ServiceViews quorateServiceViews(Registry registry) {
    return new ServiceViews(registry);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(WebServerApplicationContext.class)
  @ConditionalOnWebApplication
  @ConditionalOnBooleanProperty(name = "quorate.registry.register", matchIfMissing = true)
  static final class OfServer {
    @Bean
    ServerRegistration quorateServerRegistration(
        Registry registry,
        RegistryProperties properties,
        ApplicationContext context,
        ApplicationAvailability availability,
        ObjectProvider<ServerProperties> server) {
      return new ServerRegistration(
          registry,
          properties,
          context,
          availability,
          server.getIfAvailable(ServerProperties::new),
          new ClientDrain(Ticker.system(), properties.drain()));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  @ConditionalOnEnabledHealthIndicator("registry")
  static final class OfHealth {
    @Bean
    HealthIndicator registryHealthIndicator(
        ServiceViews views, ObjectProvider<ServerRegistration> registration) {
      return new RegistryHealthIndicator(views, registration.getIfAvailable());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(DiscoveryClient.class)
  @ConditionalOnDiscoveryEnabled
  @ConditionalOnBlockingDiscoveryEnabled
  static final class OfDiscovery {
    @Bean
    DiscoveryClient quorateDiscoveryClient(ServiceViews views) {
      return new RegistryDiscoveryClient(views);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(ReactiveDiscoveryClient.class)
  @ConditionalOnDiscoveryEnabled
  @ConditionalOnReactiveDiscoveryEnabled
  static final class OfReactiveDiscovery {
    @Bean
    ReactiveDiscoveryClient quorateReactiveDiscoveryClient(ServiceViews views) {
      return new ReactiveRegistryDiscoveryClient(new RegistryDiscoveryClient(views));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LoadBalancerClients.class)
  @ConditionalOnDiscoveryEnabled
  @LoadBalancerClients(defaultConfiguration = FirstAnswer.class)
  @PropertySource("classpath:io/quorate/registry/spring/loadbalancer.properties")
  static final class OfLoadBalancer {}
}
