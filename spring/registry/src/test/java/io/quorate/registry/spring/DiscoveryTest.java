package io.quorate.registry.spring;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.registry.Instance;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;

@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("repeat")
class DiscoveryTest {
  private final Applications applications = new Applications();

  @AfterEach
  void close() {
    applications.close();
  }

  private void register(Instance instance) {
    applications.others.register(instance).published().join();
  }

  /** Returns the instances from Spring Cloud's discovery client, once the view has read etcd. */
  private static List<ServiceInstance> found(ConfigurableApplicationContext client, String name) {
    client.getBean(ServiceViews.class).known(name).join();
    return client.getBean(DiscoveryClient.class).getInstances(name);
  }

  @Test
  void a_discovered_instance_has_its_address_zone_weight_and_metadata() {
    Instance instance = Instance.of("orders", "10.0.0.1").zone("eu-1a").metadata("version", "2");
    register(instance.port("http", 8080));
    ServiceInstance seen = found(applications.client(), "orders").getFirst();
    assertThat(seen.getServiceId()).isEqualTo("orders");
    assertThat(seen.getInstanceId()).isEqualTo("10.0.0.1:8080");
    assertThat(seen.getHost()).isEqualTo("10.0.0.1");
    assertThat(seen.getPort()).isEqualTo(8080);
    assertThat(seen.isSecure()).isFalse();
    assertThat(seen.getUri()).isEqualTo(URI.create("http://10.0.0.1:8080"));
    assertThat(seen.getMetadata())
        .isEqualTo(Map.of("version", "2", "zone", "eu-1a", "weight", "100"));
  }

  @Test
  void https_is_preferred_and_ipv6_addresses_have_brackets() {
    register(Instance.of("orders", "fd00::1").port("http", 80).port("https", 443));
    ServiceInstance seen = found(applications.client(), "orders").getFirst();
    assertThat(seen.isSecure()).isTrue();
    assertThat(seen.getUri()).isEqualTo(URI.create("https://[fd00::1]:443"));
  }

  @Test
  void only_serving_instances_with_an_http_port_are_discovered() {
    register(Instance.of("orders", "10.0.0.1").port("grpc", 8443));
    register(Instance.of("orders", "10.0.0.2").port("http", 80).status(Instance.Status.DRAINING));
    register(Instance.of("orders", "10.0.0.3").port("http", 80));
    assertThat(found(applications.client(), "orders"))
        .extracting(ServiceInstance::getHost)
        .containsExactly("10.0.0.3");
  }

  @Test
  @Tag("integration")
  void services_are_listed_without_waiting_for_etcd() {
    register(Instance.of("orders", "10.0.0.1"));
    DiscoveryClient client = applications.client().getBean(DiscoveryClient.class);
    await().until(() -> !client.getServices().isEmpty());
    assertThat(client.getServices()).containsExactly("orders");
  }

  @Test
  void the_reactive_client_returns_the_same_instances() {
    register(Instance.of("orders", "10.0.0.1").port("http", 80));
    ConfigurableApplicationContext context = applications.client();
    List<ServiceInstance> expected = found(context, "orders");
    ReactiveRegistryDiscoveryClient client =
        new ReactiveRegistryDiscoveryClient(context.getBean(DiscoveryClient.class));
    assertThat(client.getInstances("orders").collectList().block()).isEqualTo(expected);
  }

  @Test
  void the_first_call_by_name_succeeds() {
    ConfigurableApplicationContext server = applications.server("quorate.registry.drain=0s");
    applications.others.view("orders").when(now -> now.serving().size() == 1).join();
    assertThat(Applications.call(applications.client())).isEqualTo(Applications.port(server));
  }

  @Test
  @Tag("integration")
  void calls_stay_in_the_zone_if_zone_preference_is_configured() {
    ConfigurableApplicationContext near =
        applications.server("quorate.registry.drain=0s", "quorate.registry.zone=eu-1a");
    applications.server("quorate.registry.drain=0s", "quorate.registry.zone=eu-1b");
    applications.others.view("orders").when(now -> now.serving().size() == 2).join();
    ConfigurableApplicationContext client =
        applications.client(
            "quorate.registry.zone=eu-1a",
            "spring.cloud.loadbalancer.configurations=zone-preference");
    for (int i = 0; i < 4; i++) {
      assertThat(Applications.call(client)).isEqualTo(Applications.port(near));
    }
  }
}
