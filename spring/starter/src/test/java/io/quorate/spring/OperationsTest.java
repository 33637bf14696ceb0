package io.quorate.spring;

import static io.quorate.spring.Applications.address;
import static io.quorate.spring.Applications.awaitOutcome;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.remote.http.TxConsole;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.security.Principal;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Tests the Actuator endpoints, the console and rate limits behind Spring Security. */
@Timeout(300)
class OperationsTest {
  private static final Map<String, String> ADMIN = Map.of("Authorization", Applications.ADMIN);
  private static final String RETRY =
      "{\"action\":\"retry\",\"step\":\"ship\",\"why\":\"repaired\"}";

  private final Applications applications = new Applications();
  private String address = "";

  @Configuration(proxyBeanMethods = false)
  @RestController
  static class Shop {
    final AtomicBoolean isBroken = new AtomicBoolean(true);
    final AtomicBoolean isConsoleClosed = new AtomicBoolean();

    @Bean
    SagaDefinition<String> order() {
      Step.Action<String, String> ship =
          (call, input) -> {
            if (isBroken.get()) {
              throw new IOException("warehouse closed");
            }
            return "secret result";
          };
      return SagaDefinition.named("order", 1, String.class)
          .tag("item", input -> input)
          .then(Step.on(String.class).retriable("ship", String.class, ship).retry(Retry.never()))
          .build();
    }

    @Bean
    SagaDefinition<String> approval() {
      return SagaDefinition.named("approval", 1, String.class)
          .then(Step.on(String.class).await("amount", Long.class, Duration.ofDays(1)))
          .build();
    }

    @Bean
    TxConsole.Authorizer operators() {
      return caller -> caller.principal().map(Principal::getName);
    }

    @Bean
    TxConsole.Readers readers() {
      return caller -> !isConsoleClosed.get();
    }

    @GetMapping({"/limited", "/free"})
    String greet() {
      return "hello";
    }
  }

  @AfterEach
  void close() {
    applications.close();
  }

  @SuppressWarnings("unchecked")
  private ConfigurableApplicationContext startWithParkedSaga(String... properties) {
    var context = applications.serve(Shop.class, properties);
    address = address(context);
    SagaDefinition<String> order = context.getBean("order", SagaDefinition.class);
    assertThat(context.getBean(Sagas.class).run(order, "order/1", "lamp", Duration.ofMinutes(5)))
        .isInstanceOf(Outcome.Parked.class);
    context.getBean(Shop.class).isBroken.set(false);
    return context;
  }

  private String send(String path, @Nullable String body) {
    HttpResponse<String> response = Applications.send(address, path, body, ADMIN);
    return response.statusCode() + " " + response.body();
  }

  @Test
  @Tag("integration")
  void an_operator_finds_and_retries_a_saga_in_their_own_name() throws Exception {
    var context =
        startWithParkedSaga(
            "management.endpoints.web.exposure.include=*",
            "management.endpoint.sagas.access=unrestricted",
            "management.endpoint.health.show-details=always",
            "quorate.policies.stock.timeout=2s");
    MeterRegistry meters = context.getBean(MeterRegistry.class);

    assertThat(send("/actuator/sagas?status=parked&tag=item%3Dlamp", null))
        .contains("\"id\":\"order/1\"");
    assertThat(send("/actuator/sagas?tag=item%3Ddesk", null)).isEqualTo("200 {\"sagas\":[]}");
    assertThat(send("/actuator/sagas?tag=item", null)).startsWith("400 ");
    assertThat(send("/actuator/sagas/order/1", null)).contains("warehouse closed");
    assertThat(send("/actuator/sagas/order/2", null)).startsWith("404 ");
    assertThat(send("/actuator/policies", null)).contains("\"stock\"", "timeout=2s");
    assertThat(send("/actuator/health/transactions", null)).contains("UP", "\"sagas\":\"running\"");
    assertThat(send("/actuator/health/policies", null)).contains("UP", "stock");
    await()
        .until(() ->
            meters.find("quorate.tx.parked").gauges().stream()
                .anyMatch(gauge -> gauge.value() == 1));
    assertThat(Applications.send(address, "/actuator/sagas/order/1", RETRY, Map.of()).statusCode())
        .isEqualTo(401);

    assertThat(send("/actuator/sagas/order/1", RETRY)).startsWith("200 ");

    assertThat(awaitOutcome(context.getBean(Sagas.class), "order/1"))
        .isInstanceOf(Outcome.Done.class);
    assertThat(send("/actuator/sagas/order/1", null))
        .contains("\"kind\":\"done\"")
        .doesNotContain("value");
    assertThat(send("/actuator/sagas/order/1", RETRY)).startsWith("409 ");
    var view = context.getBean(SagaCoordinator.class).operator().show(new TxId("order/1"));
    assertThat(view.orElseThrow().decisions().getFirst().resolution().by()).isEqualTo("admin");
    assertThat(meters.get("quorate.tx.started").counter().count()).isOne();
  }

  @Test
  @Tag("integration")
  void exposing_all_endpoints_allows_no_change_and_serves_no_console() {
    startWithParkedSaga("management.endpoints.web.exposure.include=*");

    assertThat(send("/actuator/sagas/order/1", RETRY)).startsWith("405 ");
    assertThat(send("/actuator/sagas", RETRY)).startsWith("405 ");
    assertThat(send("/quorate/console/", null)).startsWith("404 ");
  }

  @Test
  @Tag("integration")
  void the_console_is_behind_the_applications_login() throws Exception {
    var context =
        startWithParkedSaga("quorate.console.enabled=true", "server.servlet.context-path=/shop");
    String console = "/shop/quorate/console";
    String retry =
        "{\"id\":\"order/1\",\"action\":\"RETRY\",\"step\":\"ship\",\"why\":\"repaired\"}";

    assertThat(Applications.send(address, console + "/", null, Map.of()).statusCode())
        .isEqualTo(401);
    assertThat(send(console, null)).startsWith("302 ");
    assertThat(send(console + "/", null)).contains("200 ", "<html");
    assertThat(send(console + "/api/session", null)).contains("sagas", "admin");
    assertThat(send(console + "/api/action?source=sagas", retry)).isEqualTo("200 {}");

    assertThat(awaitOutcome(context.getBean(Sagas.class), "order/1"))
        .isInstanceOf(Outcome.Done.class);

    context.getBean(Shop.class).isConsoleClosed.set(true);
    assertThat(send(console + "/api/counts?source=sagas", null)).startsWith("403 ");
  }

  @Test
  void a_rate_limit_rejects_the_excess_of_each_user_on_its_paths() {
    startWithParkedSaga(
        "quorate.rate-limits.api.permits=1",
        "quorate.rate-limits.api.period=1h",
        "quorate.rate-limits.api.paths=/limited/**",
        "quorate.rate-limits.api.per=user");

    assertThat(send("/limited", null)).isEqualTo("200 hello");
    HttpResponse<String> excess = Applications.send(address, "/%6cimited", null, ADMIN);
    assertThat(excess.statusCode()).isEqualTo(429);
    assertThat(excess.headers().firstValueAsLong("Retry-After").orElseThrow()).isBetween(1L, 3600L);
    assertThat(Applications.send(address, "/limited", null, Map.of()).statusCode()).isEqualTo(200);
    assertThat(send("/free", null)).isEqualTo("200 hello");
  }

  @Test
  @SuppressWarnings("unchecked")
  void the_endpoint_sends_signals_and_results_and_accepts_a_late_cancellation() throws Exception {
    var context =
        startWithParkedSaga(
            "management.endpoints.web.exposure.include=*",
            "management.endpoint.sagas.access=unrestricted");
    SagaDefinition<String> approval = context.getBean("approval", SagaDefinition.class);
    var approved = context.getBean(SagaCoordinator.class).runAsync(approval, new TxId("a"), "");
    await().until(() -> send("/actuator/sagas/a", null).startsWith("200 "));
    String command = "{\"action\":\"%s\",\"step\":\"%s\",\"value\":\"42\",\"why\":\"T-1\"}";

    assertThat(send("/actuator/sagas/a", "{\"action\":\"signal\",\"why\":\"x\"}"))
        .startsWith("400 ");
    assertThat(send("/actuator/sagas/a", command.formatted("signal", "other"))).startsWith("409 ");
    assertThat(send("/actuator/sagas/a", command.formatted("signal", "amount"))).startsWith("200 ");
    assertThat(approved.get()).isInstanceOf(Outcome.Done.class);
    assertThat(send("/actuator/sagas/a", "{\"action\":\"cancel\",\"why\":\"x\"}"))
        .startsWith("200 ");
    assertThat(send("/actuator/sagas/order/1", command.formatted("takeAsDone", "ship")))
        .startsWith("200 ");
  }

  @Tag("integration")
  @Test
  @SuppressWarnings("unchecked")
  void the_endpoint_moves_a_timer_and_retries_a_search() throws Exception {
    var context =
        startWithParkedSaga(
            "management.endpoints.web.exposure.include=*",
            "management.endpoint.sagas.access=unrestricted");
    SagaDefinition<String> approval = context.getBean("approval", SagaDefinition.class);
    var expired = context.getBean(SagaCoordinator.class).runAsync(approval, new TxId("a"), "");
    await().until(() -> send("/actuator/sagas/a", null).contains("waiting until"));
    String move = "{\"action\":\"moveTimer\",\"step\":\"amount\",\"until\":\"%s\",\"why\":\"T-1\"}";
    String retry = "{\"action\":\"retryAll\",\"%s\":\"item=%s\",\"why\":\"T-2\"}";

    assertThat(send("/actuator/sagas/a", move.formatted("May"))).contains("400 ", "until: May");
    assertThat(send("/actuator/sagas/a", move.formatted(Instant.EPOCH))).startsWith("200 ");
    assertThat(expired.get()).isInstanceOf(Outcome.Undone.class);
    assertThat(send("/actuator/sagas", RETRY)).contains("400 ", "action: retry");
    assertThat(send("/actuator/sagas", retry.formatted("tags", "desk"))).contains("400 ", "filter");
    assertThat(send("/actuator/sagas", retry.formatted("tag", "desk")))
        .isEqualTo("200 {\"retried\":0}");
    assertThat(send("/actuator/sagas", retry.formatted("tag", "lamp")))
        .isEqualTo("200 {\"retried\":1}");
  }

  @Configuration(proxyBeanMethods = false)
  static class NextRelease {
    @Bean
    SagaDefinition<String> order() {
      return SagaDefinition.named("order", 2, String.class)
          .then(Step.on(String.class).pivot("ship", (call, input) -> {}))
          .build();
    }
  }

  @Test
  @Tag("integration")
  void a_dropped_version_is_reported_until_its_saga_is_abandoned() {
    startWithParkedSaga().close();
    var context =
        applications.serve(
            NextRelease.class,
            "management.endpoints.web.exposure.include=*",
            "management.endpoint.sagas.access=unrestricted");
    address = address(context);
    String series =
        "quorate_tx_unfinished{quorate_tx_protocol_family=\"saga\",quorate_tx_protocol_name=\"order\",quorate_tx_protocol_version=\"%d\",quorate_tx_runnable=\"%b\"}"
            + " ";

    await()
        .until(() -> send("/actuator/prometheus", null).contains(series.formatted(1, false) + 1));
    assertThat(send("/actuator/sagas?view=inventory", null))
        .contains("\"version\":1,\"unfinished\":1,\"parked\":1", "\"runnable\":false");
    assertThat(send("/actuator/sagas?view=all", null)).startsWith("400 ");

    assertThat(send("/actuator/sagas/order/1", "{\"action\":\"abandon\",\"why\":\"T-1\"}"))
        .contains("200 ", "abandoned by admin: T-1");

    context.getBean(InventoryGauge.class).refresh();
    assertThat(send("/actuator/prometheus", null))
        .contains(series.formatted(2, true) + 0)
        .doesNotContain(series.formatted(1, false));
  }
}
