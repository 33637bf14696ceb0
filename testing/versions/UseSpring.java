import io.quorate.registry.Registry;
import java.io.IOException;
import java.util.Map;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;

/**
 * A Spring Boot application registers itself over TLS, reads its own health by its service name,
 * and switches a job off in the registry for its next start.
 */
final class UseSpring {
  private UseSpring() {}

  @SpringBootConfiguration
  @EnableAutoConfiguration
  static class Shop {
    @Bean
    @LoadBalanced
    RestClient.Builder clients() {
      return RestClient.builder();
    }

    @Bean
    @ConditionalOnBooleanProperty(name = "billing.enabled", matchIfMissing = true)
    Runnable billingJob() {
      return () -> {};
    }
  }

  static void run(Etcd plain) throws Exception {
    try (Etcd etcd = plain.secured()) {
      callByName(etcd);
      try (ConfigurableApplicationContext shop = start(etcd)) {
        Application.expect(!shop.containsBean("billingJob"), "the job is still on");
      }
    }
  }

  private static ConfigurableApplicationContext start(Etcd etcd) throws IOException {
    return new SpringApplicationBuilder(Shop.class)
        .properties(
            "spring.application.name=shop",
            "server.address=127.0.0.1",
            "server.port=0",
            "management.endpoint.health.show-details=always",
            "quorate.registry.etcd=" + etcd.url(),
            "quorate.registry.cacert=" + etcd.certificate(),
            "quorate.registry.cert=" + etcd.certificate(),
            "quorate.registry.key=" + etcd.key(),
            "quorate.registry.config=shop",
            "quorate.registry.host=127.0.0.1",
            "quorate.registry.drain=0s")
        .run();
  }

  private static void callByName(Etcd etcd) throws IOException {
    try (ConfigurableApplicationContext shop = start(etcd)) {
      Application.expect(shop.containsBean("billingJob"), "the job is off");
      shop.getBean(Registry.class)
          .configuration("shop")
          .change(_ -> Map.of("billing.enabled", "false"))
          .join();
      shop.getBean(Registry.class).view("shop").when(now -> !now.serving().isEmpty()).join();
      String health =
          shop.getBean(RestClient.Builder.class)
              .build()
              .get()
              .uri("http://shop/actuator/health/registry")
              .retrieve()
              .body(String.class);
      Application.expect(health.contains("\"shop\":\"1 of 1 serving"), health);
    }
  }
}
