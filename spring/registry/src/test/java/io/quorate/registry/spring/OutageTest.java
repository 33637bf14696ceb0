package io.quorate.registry.spring;

import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.EtcdNode;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Freshness;
import io.quorate.registry.Registry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests applications during an outage of an embedded etcd node. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("integration")
class OutageTest {

  private final Applications applications = new Applications();

  @AfterEach
  void close() {
    applications.close();
  }

  private ConfigurableApplicationContext start(
      Class<?> type, WebApplicationType kind, String endpoint) {
    return applications.startAlone(
        new SpringApplicationBuilder(type).web(kind),
        "quorate.registry.etcd=" + endpoint,
        "quorate.registry.drain=0s");
  }

  private static Health health(ConfigurableApplicationContext context) {
    Health health =
        requireNonNull(context.getBean("registryHealthIndicator", HealthIndicator.class).health());
    assertThat(health.getStatus()).isEqualTo(Status.UP);
    return health;
  }

  @Test
  void a_server_that_starts_without_etcd_is_registered_later(@TempDir Path data)
      throws IOException {
    EtcdNode before = EtcdNode.start(data, Applications.freePort());
    int port = before.port();
    String endpoint = before.endpoint();
    before.close();
    ConfigurableApplicationContext server =
        start(Applications.Server.class, WebApplicationType.SERVLET, endpoint);
    assertThat(health(server).getDetails()).containsEntry("registration", "waits for etcd");
    assertThat(server.getBean(DiscoveryClient.class).getInstances("orders")).isEmpty();

    try (EtcdNode etcd = EtcdNode.start(data, port);
        Registry others =
            Registry.connect(EtcdAddress.of(etcd.endpoint()), Applications.LONG_TIMEOUTS)) {
      others.view("orders").when(now -> now.serving().size() == 1).join();
      server.close();
    }
  }

  @Test
  void calls_continue_when_etcd_is_killed() throws IOException {
    EtcdNode etcd = EtcdNode.temporary();
    ConfigurableApplicationContext server =
        start(Applications.Server.class, WebApplicationType.SERVLET, etcd.endpoint());
    ConfigurableApplicationContext client =
        start(Applications.Client.class, WebApplicationType.NONE, etcd.endpoint());
    ServiceViews views = client.getBean(ServiceViews.class);
    await().until(() -> !views.current("orders").serving().isEmpty());
    assertThat(health(client).getDetails())
        .containsEntry("services", Map.of("orders", "1 of 1 serving, live"));
    etcd.close();
    await().until(() -> views.current("orders").freshness() instanceof Freshness.Stale);
    assertThat(Applications.call(client)).isEqualTo(Applications.port(server));
    assertThat(health(client).getDetails().get("services"))
        .asString()
        .contains("1 of 1 serving, stale since ");
  }
}
