package io.quorate.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.registry.RegistryConfig;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;

@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PropertiesTest {
  private final Applications applications = new Applications();

  @AfterEach
  void close() {
    applications.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ttl=1s          | ttl: PT1S (expected: PT2S..PT1H, in whole seconds)
          namespace=a b   | namespace: 'a b' (expected: letters, digits and . _ - /, no / at the end)
          etcd=10.0.0.1   | url: '10.0.0.1' (expected: one like http://10.0.0.1:2379)
          password=secret | user: none (expected: user and password, or neither)
          service=a b     | service: 'a b' (expected: 1 to 200 letters, digits and . _ -)
          weight=-1       | weight: -1 (expected: 0..10000)
          drain=-1s       | drain: PT-1S (expected: >= 0)
          """)
  void an_invalid_value_fails_the_startup(String property, String message) {
    assertThatThrownBy(() -> applications.client("quorate.registry." + property))
        .hasRootCauseMessage(message);
  }

  @Test
  void the_etcd_property_is_required() {
    assertThatThrownBy(() ->
            applications.startAlone(
                new SpringApplicationBuilder(Applications.Client.class)
                    .web(WebApplicationType.NONE)))
        .hasRootCauseMessage(
            "quorate.registry.etcd: none (expected: URLs such as http://10.0.0.1:2379)");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cert=pom.xml                | quorate.registry.cert and quorate.registry.key must be given together
          cacert=absent.pem           | absent.pem cannot be read (expected: certificates in PEM)
          cacert=pom.xml              | pom.xml (expected: certificates in PEM)
          """)
  void an_unusable_certificate_fails_the_startup(String property, String message) {
    assertThatThrownBy(() ->
            applications.startAlone(
                new SpringApplicationBuilder(Applications.Client.class)
                    .web(WebApplicationType.NONE),
                "quorate.registry.etcd=https://127.0.0.1:1",
                "quorate.registry." + property))
        .hasMessageContaining(message);
  }

  @Test
  void a_server_needs_a_name() {
    assertThatThrownBy(() -> applications.server("spring.application.name="))
        .hasRootCauseMessage(
            "quorate.registry.service: none (expected: a name here or in spring.application.name)");
  }

  @Test
  void all_settings_reach_the_registry() {
    RegistryConfig config =
        applications
            .client(
                "quorate.registry.namespace=shop",
                "quorate.registry.ttl=5s",
                "quorate.registry.zone=eu-1a",
                "quorate.registry.directory=target/views")
            .getBean(io.quorate.registry.Registry.class)
            .config();
    assertThat(config)
        .isEqualTo(
            Applications.LONG_TIMEOUTS
                .namespace("shop")
                .ttl(Duration.ofSeconds(5))
                .zone("eu-1a")
                .directory(Path.of("target/views")));
  }
}
