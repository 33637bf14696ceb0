package io.quorate.registry.spring;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.registry.HeldLock;
import io.quorate.registry.Registry;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;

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
    context.addApplicationListener(
        event -> {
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
