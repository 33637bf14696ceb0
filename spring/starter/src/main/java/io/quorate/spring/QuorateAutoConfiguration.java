package io.quorate.spring;

import io.quorate.core.internal.Minimum;
import io.quorate.spring.internal.StarterHints;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.core.env.Environment;

/** Binds and validates the {@code quorate.*} properties. Requires Spring Boot 3.5 or later. */
@AutoConfiguration
@EnableConfigurationProperties(QuorateProperties.class)
@ImportRuntimeHints(StarterHints.class)
public final class QuorateAutoConfiguration {
  /** Creates the auto-configuration. Spring Boot calls this; applications need not. */
  public QuorateAutoConfiguration() {}

  /** Runs before any other bean is created, even with lazy initialization. */
  @Bean
  static BeanFactoryPostProcessor quorateStarterCheck() {
    return beans -> Minimum.require(QuorateAutoConfiguration.class, Minimum.SPRING_BOOT);
  }

  @Bean
  SmartInitializingSingleton quoratePropertiesCheck(Environment environment) {
    return () -> StrictBinding.requireKnownKeys(environment);
  }
}
