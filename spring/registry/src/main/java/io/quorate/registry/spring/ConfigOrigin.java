package io.quorate.registry.spring;

import io.quorate.registry.EtcdAddress;
import java.util.List;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;

/**
 * Where a context's {@link RegistryPropertySource} comes from. The source is read before the
 * configuration classes, so the start must fail if they change its origin.
 *
 * @param name the value of {@code quorate.registry.config}; empty if there is none
 * @param addresses the names of the {@link EtcdAddress} beans
 */
record ConfigOrigin(String name, String namespace, String etcd, List<String> addresses) {
  /** The remedy for an address that is defined too late. */
  static final String OWN_ADDRESS =
      "An EtcdAddress from a @Bean method comes too late: for TLS set quorate.registry.cacert, cert"
          + " and key, and register any other in an ApplicationContextInitializer";

  private static final String BEAN = "quorateRegistryConfigOrigin";

  static ConfigOrigin of(Environment environment, ConfigurableListableBeanFactory beans) {
    return new ConfigOrigin(
        environment.getProperty("quorate.registry.config", ""),
        environment.getProperty("quorate.registry.namespace", ""),
        environment.getProperty("quorate.registry.etcd", ""),
        List.of(beans.getBeanNamesForType(EtcdAddress.class, true, false)));
  }

  /** Records that the configuration has been read from here. */
  void markRead(ConfigurableListableBeanFactory beans) {
    beans.registerSingleton(BEAN, this);
  }

  /** Fails unless the configuration has been read from here, or none is wanted. */
  void requireRead(ConfigurableListableBeanFactory beans) {
    if (!name.isEmpty() && !equals(beans.getSingleton(BEAN))) {
      throw new IllegalStateException(
          ("quorate.registry.config: %s must be read before any @Bean method or @PropertySource."
                  + " Start the context with SpringApplication, and set quorate.registry.config,"
                  + " etcd and namespace in application.yaml. %s")
              .formatted(name, OWN_ADDRESS));
    }
  }
}
