package io.quorate.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.registry.Instance;
import io.quorate.registry.Registry;
import io.quorate.registry.ServiceView;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RegistrationTest {
  private final Applications applications = new Applications();
  private final ServiceView orders = applications.others.view("orders");

  @AfterEach
  void close() {
    applications.close();
  }

  @Test
  void a_server_is_registered_with_its_actual_port() {
    ConfigurableApplicationContext context =
        applications.server(
            "quorate.registry.zone=eu-1a",
            "quorate.registry.weight=50",
            "quorate.registry.metadata.version=2",
            "quorate.registry.drain=0s");
    Instance expected =
        Instance.of("orders", "127.0.0.1")
            .port("http", Applications.port(context))
            .zone("eu-1a")
            .weight(50)
            .metadata("version", "2");
    assertThat(orders.when(seen -> !seen.serving().isEmpty()).join().instances())
        .containsExactly(expected);
  }

  @Test
  void an_instance_is_serving_only_while_the_application_is_ready() {
    CompletableFuture<List<Instance>> seen = new CompletableFuture<>();
    ApplicationListener<ApplicationStartedEvent> during =
        event -> seen.complete(orders.when(now -> !now.instances().isEmpty()).join().instances());
    ConfigurableApplicationContext context =
        applications.start(
            new SpringApplicationBuilder(Applications.Server.class).listeners(during),
            "quorate.registry.drain=0s");
    assertThat(seen.join()).extracting(Instance::status).containsExactly(Instance.Status.STARTING);
    orders.when(now -> now.serving().size() == 1).join();

    AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
    orders.when(now -> now.serving().isEmpty()).join();
    AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
    orders.when(now -> now.serving().size() == 1).join();
  }

  @Test
  void a_server_can_stay_unregistered() {
    ConfigurableApplicationContext context = applications.server("quorate.registry.register=false");
    assertThat(context.getBeansOfType(ServerRegistration.class)).isEmpty();
  }

  @Test
  void a_user_defined_registry_bean_is_used_and_outlives_the_registration() {
    Registry own = applications.others;
    ConfigurableApplicationContext context =
        applications.startAlone(
            new SpringApplicationBuilder(Applications.Server.class)
                .initializers(created -> created.getBeanFactory().registerSingleton("own", own)),
            "quorate.registry.drain=0s");
    assertThat(context.getBeansOfType(Registry.class)).isEqualTo(Map.of("own", own));
    orders.when(now -> now.serving().size() == 1).join();
    context.close();
    orders.when(now -> now.instances().isEmpty()).join();
  }
}
