package io.quorate.registry.spring;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.etcd.EtcdFake;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.HeldLock;
import io.quorate.registry.Registry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.PropertySource;
import org.springframework.context.support.GenericApplicationContext;

/** A configuration of the registry as a source of properties. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PropertySourceTest {
  private final Applications applications = new Applications();

  @ConfigurationProperties("shop")
  static class Shop {
    private volatile String greeting = "";

    public void setGreeting(String value) {
      greeting = value;
    }
  }

  @EnableConfigurationProperties(Shop.class)
  static class Settings {}

  static class Billing {
    @Bean
    @ConditionalOnBooleanProperty(name = "billing.enabled", matchIfMissing = true)
    Runnable billingJob() {
      return () -> {};
    }
  }

  static class LateAddress {
    @Bean
    EtcdAddress lateAddress() {
      return EtcdAddress.of("http://127.0.0.1:1");
    }
  }

  @PropertySource("classpath:late-config.properties")
  static class LateName {}

  @PropertySource("classpath:late-directory.properties")
  static class LateDirectory {}

  @PropertySource("classpath:late-member.properties")
  static class LateMember {}

  private static SpringApplicationBuilder with(Class<?> beans) {
    return new SpringApplicationBuilder(Applications.Client.class, beans)
        .web(WebApplicationType.NONE);
  }

  @AfterEach
  void close() {
    applications.close();
  }

  private void configure(Map<String, String> entries) {
    applications.others.configuration("orders").change(old -> entries).join();
  }

  @Test
  void entries_override_the_applications_values_and_are_refreshed() throws Exception {
    configure(Map.of("shop.greeting", "hello", "shop.old", "1", "shop.same", "1"));
    BlockingQueue<Set<String>> rebound = new LinkedBlockingQueue<>();
    var context =
        applications.start(
            new SpringApplicationBuilder(Applications.Client.class, Settings.class)
                .web(WebApplicationType.NONE),
            "quorate.registry.config=orders",
            "shop.greeting=local");
    context.addApplicationListener(event -> {
      if (event instanceof ConfigurationChangedEvent changed) {
        rebound.add(changed.keys());
      }
    });
    assertThat(context.getBean(Shop.class).greeting).isEqualTo("hello");

    configure(Map.of("shop.greeting", "welcome", "shop.same", "1"));

    assertThat(rebound.take()).containsExactlyInAnyOrder("shop.greeting", "shop.old");
    assertThat(context.getEnvironment().getProperty("shop.old")).isNull();
    // Spring Cloud rebinds the bean next.
    await().until(() -> context.getBean(Shop.class).greeting.equals("welcome"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void conditions_see_the_entries(boolean isEnabled) {
    configure(Map.of("billing.enabled", String.valueOf(isEnabled)));
    EtcdFake etcd = applications.etcd;
    ApplicationContextInitializer<GenericApplicationContext> address =
        context -> context.registerBean(EtcdAddress.class, () -> EtcdAddress.of(etcd.channel()));

    var started =
        applications.startAlone(
            with(Billing.class).initializers(address), "quorate.registry.config=orders");

    assertThat(started.containsBean("billingJob")).isEqualTo(isEnabled);
  }

  @Test
  void an_address_from_a_bean_method_fails_the_start_with_the_remedy() {
    assertThatThrownBy(() ->
            applications.startAlone(with(LateAddress.class), "quorate.registry.config=orders"))
        .hasMessageContainingAll("cacert", "ApplicationContextInitializer");
  }

  @Test
  void an_application_without_a_configuration_keeps_its_address_bean() {
    var context = applications.startAlone(with(LateAddress.class));

    assertThat(context.getBeansOfType(Registry.class)).hasSize(1);
  }

  @Test
  void a_name_from_a_property_source_annotation_fails_the_start() {
    assertThatThrownBy(() -> applications.start(with(LateName.class)))
        .hasMessageContaining("application.yaml");
  }

  @Test
  void a_setting_of_the_connection_from_a_property_source_annotation_fails_the_start() {
    assertThatThrownBy(
            () -> applications.start(with(LateDirectory.class), "quorate.registry.config=orders"))
        .hasMessageContaining("@PropertySource");
  }

  @Test
  void a_late_placeholder_in_a_list_of_members_fails_the_start() {
    assertThatThrownBy(() ->
            applications.start(
                with(LateMember.class),
                "quorate.registry.config=orders",
                "quorate.registry.etcd[0]=${own.etcd:http://127.0.0.1:1}"))
        .hasMessageContaining("@PropertySource");
  }

  @Test
  void late_unresolved_and_random_placeholders_start_where_they_cannot_mislead() {
    var late = applications.startAlone(with(LateMember.class), "quorate.registry.etcd=${own.etcd}");
    var unresolved =
        applications.client("quorate.registry.enabled=false", "quorate.registry.etcd=${UNSET_URL}");
    var random =
        applications.client(
            "quorate.registry.config=orders", "quorate.registry.namespace=test-${random.uuid}");

    assertThat(List.of(late, unresolved, random)).allMatch(context -> context.isRunning());
  }

  @Test
  void a_context_that_ran_no_initializer_fails_to_start() {
    try (var context = new AnnotationConfigApplicationContext()) {
      context.registerBean(EtcdAddress.class, () -> EtcdAddress.of(applications.etcd.channel()));
      context.register(LateName.class, RegistryAutoConfiguration.class);

      assertThatThrownBy(context::refresh).hasMessageContaining("SpringApplication");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"spring.boot.enableautoconfiguration=false", "quorate.registry.enabled=false"})
  void a_test_slice_and_a_disabled_registry_read_nothing(String property) {
    configure(Map.of("billing.enabled", "false"));

    var context =
        applications.start(with(Billing.class), "quorate.registry.config=orders", property);

    assertThat(context.getEnvironment().getProperty("billing.enabled")).isNull();
  }

  @Test
  void a_configuration_that_does_not_exist_yet_is_empty() {
    var context = applications.client("quorate.registry.config=orders", "shop.greeting=local");

    assertThat(context.getEnvironment().getProperty("shop.greeting")).isEqualTo("local");
  }

  @Test
  void an_entry_that_is_not_utf_8_fails_the_start_with_that_cause() {
    try (HeldLock lock = applications.others.lock("import").join()) {
      lock.put("quorate/v1/config/orders/shop.greeting", "Grüß Gott".getBytes(ISO_8859_1)).join();
    }

    assertThatThrownBy(() -> applications.client("quorate.registry.config=orders"))
        .hasMessage(
            "quorate.registry.config: orders was rejected: shop.greeting: not valid UTF-8 in etcd;"
                + " write the entry again as UTF-8, or delete it");
  }

  @Test
  void a_disabled_registry_has_no_beans() {
    assertThat(applications.client("quorate.registry.enabled=false").getBeansOfType(Registry.class))
        .isEmpty();
  }
}
