package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.TestSagas;
import java.net.URI;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.server.MockServerWebExchange;
import org.springframework.security.config.annotation.web.configuration.WebSecurityCustomizer;
import org.springframework.security.web.firewall.DefaultHttpFirewall;
import reactor.core.publisher.Mono;

/** Which saga the Actuator's endpoint selects, and what it shows beyond a caller's outcome. */
@Tag("integration")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SagasEndpointTest {
  private static final String ERROR = "duplicate key (email)=(carol@example.com)";
  private static final String CANCEL = "{\"action\":\"cancel\",\"why\":\"T-1\"}";

  @Import(TestSagasConfiguration.class)
  static class Shop {
    final List<String> undoReasons = new CopyOnWriteArrayList<>();

    /** Lets all paths through, as an application without Spring Security does. */
    @Bean
    WebSecurityCustomizer lenientFirewall() {
      return web -> web.httpFirewall(new DefaultHttpFirewall());
    }

    /** The input names the step that fails. */
    @Bean
    SagaDefinition<String> order() {
      var steps = Step.on(String.class);
      return SagaDefinition.named("order", 1, String.class)
          .then(
              steps.compensatable(
                  "reserve",
                  failing("reserve"),
                  (call, input) -> undoReasons.add(call.undoReason().orElseThrow())))
          .then(steps.pivot("charge", failing("charge")))
          .build();
    }

    @Bean
    SagaDefinition<String> approval() {
      return SagaDefinition.named("approval", 1, String.class)
          .then(Step.on(String.class).await("amount", Long.class, Duration.ofDays(365)))
          .build();
    }

    private static Step.Work<String> failing(String step) {
      return (call, input) -> {
        if (input.equals(step)) {
          throw new SQLException(ERROR);
        }
      };
    }
  }

  @AutoClose private final Applications applications = new Applications();
  private final ApplicationContext context =
      applications.serve(
          Shop.class,
          "management.endpoints.web.exposure.include=sagas",
          "management.endpoint.sagas.access=unrestricted");
  private final Sagas sagas = context.getBean(Sagas.class);
  private final TestSagas clock = context.getBean(TestSagas.class);
  private final List<String> ids =
      List.of("a", "a/b", "/a", "a/", "a//b", "a;1", "a%3B1", "a?b", "a+b", "a/./b", "sagas");

  @BeforeAll
  void startSagasWithSimilarIds() {
    ids.forEach(id -> sagas.start(sagas.definition("approval", String.class), id, ""));
  }

  private String send(String id, @Nullable String body) {
    var response =
        Applications.send(
            Applications.address(context),
            "/actuator/sagas/" + id,
            body,
            Map.of("Authorization", Applications.ADMIN));
    return response.statusCode() + " " + response.body();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/a", "a/", "a//b", "//a//", "a;1", "a;1/b", ";1/a"})
  void a_path_that_the_actuator_would_shorten_neither_shows_nor_cancels_a_saga(String id) {
    assertThat(send(id, null)).startsWith("400 ").contains("empty segment", "use the console");
    assertThat(send(id, CANCEL)).startsWith("400 ");

    assertThat(ids)
        .allSatisfy(
            each -> assertThat(clock.outcome(new TxId(each))).isInstanceOf(Outcome.Pending.class));
    assertThat(inWebFlux("/actuator/sagas/" + id)).isEqualTo(HttpStatus.BAD_REQUEST);
    assertThat(inWebFlux("/orders/" + id)).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "a, a",
    "a/b, a/b",
    "a%3B1, a;1",
    "a%253B1, a%3B1",
    "a%3Fb, a?b",
    "a+b, a+b",
    "sagas, sagas"
  })
  void any_other_path_shows_its_own_saga(String path, String id) {
    assertThat(send(path, null)).startsWith("200 {\"id\":\"" + id + "\"");
    assertThat(inWebFlux("/actuator/sagas/" + path)).isNull();
  }

  /** Returns the status with which the filter responds, or null if it passes the request on. */
  private @Nullable Object inWebFlux(String path) {
    var exchange =
        MockServerWebExchange.from(MockServerHttpRequest.method(HttpMethod.GET, URI.create(path)));
    new SagaPaths.ReactiveFilter(context.getBeanProvider(PathMappedEndpoints.class))
        .filter(exchange, passed -> Mono.empty())
        .block();
    return exchange.getResponse().getStatusCode();
  }

  @ParameterizedTest
  @CsvSource({"reserve, undone", "charge, parked"})
  void it_shows_the_error_that_the_callers_outcome_leaves_out(String step, String kind) {
    sagas.start(sagas.definition("order", String.class), step, step);
    clock.advance(Duration.ofHours(2));

    Outcome<?> outcome = sagas.outcome(step).orElseThrow();
    assertThat(outcome.toMap()).containsEntry("kind", kind).asString().doesNotContain("carol");
    if (outcome instanceof Outcome.Undone<?> undone) {
      assertThat(undone.why()).matches("reserve has no known outcome after \\d+ attempts");
      assertThat(context.getBean(Shop.class).undoReasons).containsExactly(undone.why());
    }
    assertThat(send(step, null)).containsPattern("\"why\":\"[^\"]*carol@example.com");
  }

  @Test
  void it_resolves_a_step_that_is_still_being_retried() {
    sagas.start(sagas.definition("order", String.class), "retried", "charge");
    clock.advance(Duration.ofMinutes(5));
    assertThat(sagas.outcome("retried")).containsInstanceOf(Outcome.Pending.class);

    assertThat(send("retried", "{\"action\":\"takeAsDone\",\"step\":\"charge\",\"why\":\"T-2\"}"))
        .startsWith("200 ");

    assertThat(sagas.outcome("retried")).containsInstanceOf(Outcome.Done.class);
  }
}
