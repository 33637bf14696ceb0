import io.quorate.registry.Registry;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;

/** A Spring Boot application registers itself, and reads its own health by its service name. */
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
  }

  static void run(Etcd etcd) throws Exception {
    try (ConfigurableApplicationContext shop =
        new SpringApplicationBuilder(Shop.class)
            .properties(
                "spring.application.name=shop",
                "server.address=127.0.0.1",
                "server.port=0",
                "management.endpoint.health.show-details=always",
                "quorate.registry.etcd=" + etcd.url(),
                "quorate.registry.host=127.0.0.1",
                "quorate.registry.drain=0s")
            .run()) {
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
