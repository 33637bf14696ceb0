package io.quorate.spring;

import static io.quorate.spring.Applications.address;
import static io.quorate.spring.Applications.awaitOutcome;
import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.etcd.EtcdNode;
import io.quorate.gateway.Gateway;
import io.quorate.harness.Ports;
import io.quorate.harness.Prometheus;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.Steps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** The gateway, two applications, etcd and PostgreSQL together, with default settings. */
@Tag("integration")
@Timeout(600)
class SystemTest {
  @Configuration(proxyBeanMethods = false)
  @Import(OrdersApi.class)
  static class Orders {
    @Bean
    SagaDefinition<String> order(RestClient.Builder http) {
      RestClient payments = http.baseUrl("http://payments").build();
      Step.Work<String> pay =
          (call, item) -> payments.post().uri("/pay/" + item).retrieve().toBodilessEntity();
      return SagaDefinition.named("order", 1, String.class)
          .then(Step.on(String.class).pivot("pay", pay))
          .build();
    }

    /** Is refused, and then retries its compensation forever. */
    @Bean
    SagaDefinition<String> exchange() {
      Steps<String> steps = Step.on(String.class);
      return SagaDefinition.named("exchange", 1, String.class)
          .then(
              steps
                  .compensatable(
                      "hold",
                      (call, item) -> {},
                      (call, item) -> {
                        throw new IOException("no such article");
                      })
                  .undoRetry(Retry.exponential(Duration.ofMillis(1), Duration.ofMillis(200))))
          .then(
              steps.pivot(
                  "swap",
                  (call, item) -> {
                    throw new Refusal("sold out");
                  }))
          .build();
    }
  }

  @RestController
  static class OrdersApi {
    private final Sagas sagas;
    private final SagaDefinition<String> order;

    OrdersApi(Sagas sagas, SagaDefinition<String> order) {
      this.sagas = sagas;
      this.order = order;
    }

    @PostMapping("/orders/{id}/{item}")
    @Transactional
    void place(@PathVariable String id, @PathVariable String item) {
      sagas.start(order, id, item);
    }
  }

  @RestController
  static class Payments {
    @PostMapping("/pay/{item}")
    @Branch(Phase.TRY)
    void pay(@PathVariable String item) throws IOException, InterruptedException {
      if (item.equals("broken")) {
        throw new IOException(item);
      }
      if (item.equals("slow")) {
        Thread.sleep(Duration.ofSeconds(1));
      }
    }
  }

  private final Applications applications = new Applications();
  private final InMemorySpanExporter spans = InMemorySpanExporter.create();
  private final int statusPort = Ports.reserve();
  private final List<AutoCloseable> opened = new ArrayList<>();
  private final Map<String, ConfigurableApplicationContext> services = new HashMap<>();
  private String gateway = "";
  @TempDir Path directory;

  private EtcdNode start(String... properties) throws Exception {
    EtcdNode etcd = EtcdNode.start(directory.resolve("etcd"));
    opened.add(etcd);
    for (Class<?> service : List.of(Payments.class, Orders.class)) {
      String name = service.getSimpleName().toLowerCase(Locale.ROOT);
      var application =
          applications
              .builder(service)
              .initializers((GenericApplicationContext beans) ->
                  beans.registerBean(SpanProcessor.class, () -> SimpleSpanProcessor.create(spans)))
              .properties(
                  "spring.application.name=" + name,
                  "management.tracing.sampling.probability=1",
                  "management.endpoints.web.exposure.include=prometheus",
                  "management.endpoints.web.base-path=/",
                  "management.endpoints.web.path-mapping.prometheus=metrics",
                  "quorate.receipts=optional",
                  "quorate.registry.enabled=true",
                  "quorate.registry.etcd=" + etcd.endpoint());
      services.put(
          name,
          applications.run(application, service == Orders.class ? properties : new String[0]));
    }
    String routes =
        """
        listen: 127.0.0.1:0
        status: 127.0.0.1:%d
        etcd: ['%s']
        routes:
          - {name: orders, path: /orders, to: 'registry:///orders', timeout: 60s}
          - {name: nowhere, path: /nowhere, to: 'http://127.0.0.1:%d', timeout: 60s}
        """
            .formatted(statusPort, etcd.endpoint(), Ports.reserve());
    Gateway started =
        Gateway.start(
            Files.writeString(directory.resolve("gateway.yaml"), routes),
            service("orders").getBean(OpenTelemetry.class));
    opened.addFirst(started);
    gateway = "127.0.0.1:" + started.address().getPort();
    await().pollInterval(Duration.ofMillis(10)).until(() -> place("first", "lamp") == 200);
    assertThat(awaitOutcome(sagas(), "first")).isInstanceOf(Outcome.Done.class);
    return etcd;
  }

  @AfterEach
  void close() throws Exception {
    applications.close();
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  private ConfigurableApplicationContext service(String name) {
    return requireNonNull(services.get(name));
  }

  private Sagas sagas() {
    return service("orders").getBean(Sagas.class);
  }

  private int place(String id, String item) {
    return Applications.send(gateway, "/orders/" + id + "/" + item, "", Map.of()).statusCode();
  }

  @Tag("extended")
  @Test
  void sixty_concurrent_orders_for_a_slow_participant_are_all_done() throws Exception {
    start();
    List<String> ids = IntStream.range(0, 60).mapToObj(n -> "order-" + n).toList();

    var responses =
        ids.stream()
            .map(id ->
                CompletableFuture.supplyAsync(() -> place(id, "slow"), Thread::startVirtualThread))
            .toList();

    assertThat(responses.stream().map(CompletableFuture::join)).containsOnly(200);
    for (String id : ids) {
      assertThat(awaitOutcome(sagas(), id)).isInstanceOf(Outcome.Done.class);
    }
  }

  /** Returns the names of the participant's span and its ancestors, as far as they have ended. */
  private List<String> ancestry() {
    Map<String, SpanData> byId = new HashMap<>();
    spans.getFinishedSpanItems().forEach(span -> byId.put(span.getSpanId(), span));
    SpanData span =
        byId.values().stream()
            .filter(each ->
                each.getName().contains("/pay/")
                    && each.getAttributes().toString().contains("traced"))
            .findFirst()
            .orElse(null);
    List<String> names = new ArrayList<>();
    for (; span != null; span = byId.get(span.getParentSpanId())) {
      names.addFirst(
          span.getParentSpanContext().isValid() ? span.getName() : "root " + span.getName());
    }
    return names;
  }

  @Test
  void one_order_is_one_trace_from_the_gateway_to_the_participant() throws Exception {
    start();

    assertThat(place("order", "traced")).isEqualTo(200);

    await()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> ancestry().stream().anyMatch(name -> name.startsWith("root")));
    assertThat(ancestry())
        .startsWith("root POST orders")
        .containsSubsequence("start order", "saga order", "try pay");
  }

  @Test
  void prometheus_has_data_for_the_dashboard_and_notices_failures() throws Exception {
    EtcdNode etcd =
        start(
            // Prometheus before 2.43 rejects the exemplars that sampled traces add to timers.
            "management.tracing.sampling.probability=0",
            "quorate.sagas.order.steps.pay.attempts=1",
            "quorate.sagas.order.steps.pay.retry-window=0s",
            "quorate.policies.payments.window-min=4",
            "quorate.policies.payments.open-first=30s");
    List<String> targets = List.of(address(service("orders")), "127.0.0.1:" + statusPort);
    try (Prometheus prometheus = Prometheus.start(directory, "services", "shop", targets)) {
      prometheus.await("sum(up) == 2");
      assertThat(prometheus.dashboardQueries()).isNotEmpty();
      prometheus.dashboardQueries().forEach(prometheus::await);
      prometheus.await("absent(ALERTS)");

      sagas().start(sagas().definition("exchange", String.class), "stuck", "lamp");
      for (int i = 0; i < 20; i++) {
        assertThat(place("broken-" + i, "broken")).isEqualTo(200);
        assertThat(Applications.send(gateway, "/nowhere", null, Map.of()).statusCode())
            .isGreaterThan(500);
        // A rate needs counters that grow between scrapes.
        Thread.sleep(Duration.ofMillis(200));
      }
      service("payments").close();
      for (String alert :
          List.of(
              "TransactionsParked",
              "TransactionBranchStuck",
              "CircuitBreakerOpen",
              "CallsRejected",
              "GatewayErrors",
              "ServiceHasNoInstances")) {
        prometheus.await("ALERTS{alertname='" + alert + "'}");
      }
      etcd.close();
      prometheus.await("ALERTS{alertname='RegistryViewStale'}");
      assertThat(prometheus.await("{job='shop'}")).contains(prometheus.names());
    }
  }
}
