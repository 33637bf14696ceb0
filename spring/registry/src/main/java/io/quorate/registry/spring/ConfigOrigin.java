package io.quorate.registry.spring;

import io.quorate.registry.EtcdAddress;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Where a context's {@link RegistryPropertySource} comes from. The source is read before the
 * configuration classes, so the start must fail if they change its origin.
 *
 * @param name the value of {@code quorate.registry.config}; empty if there is none
 * @param settings the values of the {@link #CONNECTION} properties
 * @param addresses the names of the {@link EtcdAddress} beans
 */
record ConfigOrigin(String name, List<List<String>> settings, List<String> addresses) {
  /** The remedy for settings that are defined too late. */
  static final String TOO_LATE =
      "A @PropertySource and an EtcdAddress from a @Bean method come too late: put"
          + " quorate.registry.* into application.yaml, with cacert, cert and key for TLS, or"
          + " register the address in an ApplicationContextInitializer";

  private static final List<String> CONNECTION =
      List.of("etcd", "user", "password", "cacert", "cert", "key", "namespace", "directory");

  private static final String BEAN = "quorateRegistryConfigOrigin";

  static ConfigOrigin of(Environment environment, ConfigurableListableBeanFactory beans) {
    // Unlike the environment, a binder reads YAML lists, and leaves unresolved placeholders as they
    // are.
    Binder binder = Binder.get(environment);
    return new ConfigOrigin(
        binder.bind("quorate.registry.config", String.class).orElse(""),
        CONNECTION.stream().map(key -> setting(binder, "quorate.registry." + key)).toList(),
        List.of(beans.getBeanNamesForType(EtcdAddress.class, true, false)));
  }

  /** Leaves out a value that differs each time it is read, as one with ${random.uuid} does. */
  private static List<String> setting(Binder binder, String property) {
    Supplier<List<String>> value =
        () -> binder.bind(property, Bindable.listOf(String.class)).orElse(List.of());
    List<String> first = value.get();
    return first.equals(value.get()) ? first : List.of();
  }

  /** Records that the configuration has been read from here. */
  void markRead(ConfigurableListableBeanFactory beans) {
    beans.registerSingleton(BEAN, this);
  }

  /** Fails unless the configuration has been read from here, or none is wanted. */
  void requireRead(ConfigurableListableBeanFactory beans) {
    if (!name.isEmpty() && !equals(beans.getSingleton(BEAN))) {
      throw new IllegalStateException(
          ("quorate.registry.config: %s must be read before the configuration classes, in a context"
                  + " that SpringApplication starts. %s")
              .formatted(name, TOO_LATE));
    }
  }
}
