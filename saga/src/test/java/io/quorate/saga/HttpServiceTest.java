package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.TxEvent;
import io.quorate.core.tx.remote.TxHeaders;
import io.quorate.core.tx.remote.http.HttpParticipant;
import io.quorate.core.tx.remote.http.HttpParticipantBuilder;
import io.quorate.core.tx.runtime.RuntimeConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests sagas against an HTTP service that follows the IETF Idempotency-Key draft. */
@Tag("repeat")
class HttpServiceTest extends Running {

  /** The status codes that the service returns in order. After these, it always returns 409. */
  private final Queue<Integer> responses = new ConcurrentLinkedQueue<>();

  private final Map<String, String> headers = new ConcurrentHashMap<>();
  private final List<String> keys = new CopyOnWriteArrayList<>();

  private HttpParticipantBuilder service(Integer... statuses) throws IOException {
    responses.addAll(List.of(statuses));
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          keys.add(exchange.getRequestHeaders().getFirst("Idempotency-Key"));
          headers.forEach(exchange.getResponseHeaders()::set);
          exchange.sendResponseHeaders(Objects.requireNonNullElse(responses.poll(), 409), -1);
          exchange.close();
        });
    server.start();
    this.<AutoCloseable>opened(() -> server.stop(0));
    return HttpParticipant.builder(URI.create("http://127.0.0.1:" + server.getAddress().getPort()))
        .connectTimeout(Duration.ofMinutes(1))
        .timeout(Duration.ofMinutes(1));
  }

  private Step<String, Void> pay(HttpParticipantBuilder service, StepKind kind) {
    HttpParticipant remote = opened(service.build());
    Step.Call<String> call = (c, order) -> remote.call(c.branch(), new byte[0]);
    return kind == StepKind.PIVOT
        ? steps.pivotCall("pay", Codec.of(Void.class), call)
        : steps.compensatableCall(
            "pay", Codec.of(Void.class), call, (c, order, result) -> new Verdict.Ok(new byte[0]));
  }

  private Outcome<SagaResults> run(Step<String, ?> step) throws Exception {
    var saga = saga(1, step);
    return open(saga).run(saga, ID, "lamp");
  }

  @ParameterizedTest
  @EnumSource(names = {"PIVOT", "COMPENSATABLE"})
  void a_409_after_an_unknown_outcome_is_retried(StepKind kind) throws Exception {
    assertThat(run(pay(service(504, 409, 409, 409, 200), kind).unchecked()))
        .isInstanceOf(Outcome.Done.class);
    assertThat(keys).hasSize(5).containsOnly("\"order/1#pay/TRY\"");
  }

  @Test
  @Tag("integration")
  void a_persistent_409_rolls_back_a_compensatable_step() throws Exception {
    var pay = pay(service(504), StepKind.COMPENSATABLE).retry(THRICE).retryWindow(Duration.ZERO);

    assertThat(run(pay)).isInstanceOf(Outcome.Undone.class);
    assertThat(keys).hasSize(3);
  }

  @Test
  @Tag("integration")
  void a_persistent_409_parks_a_pivot_even_after_an_operator_retry() throws Exception {
    var saga = saga(1, pay(service(504), StepKind.PIVOT).retry(THRICE).retryWindow(Duration.ZERO));
    SagaCoordinator sagas = open(saga);
    assertThat(sagas.run(saga, ID, "lamp")).isInstanceOf(Outcome.Parked.class);
    sagas.operator().resolve(ID, new Resolution("pay", Resolution.Action.RETRY, "ann", "T-1"));
    assertThat(sagas.run(saga, ID, "lamp")).isInstanceOf(Outcome.Parked.class);
  }

  @Test
  void a_success_without_a_receipt_is_parked_with_each_remedy() throws Exception {
    assertThat(run(pay(service(200), StepKind.PIVOT)).toString())
        .contains("Parked", "without a receipt", "barrier", "external(api)", "attach", "unchecked");
    assertThat(keys).hasSize(1);
  }

  @Test
  void a_test_can_assume_the_receipt_of_a_mock_server() throws Exception {
    var saga = saga(1, pay(service(200), StepKind.PIVOT));

    assertThat(opened(TestSagas.openAssumingReceipts(saga)).run(saga, ID, "lamp"))
        .isInstanceOf(Outcome.Done.class);
  }

  /** The last response declines a repeat, or reports that its key is in use. */
  @ParameterizedTest
  @CsvSource({"504, 422, Done", "425, 422, Done", "504, 409, Done", "504, 402, Undone"})
  void an_external_pivot_believes_only_a_decline_that_ends_all_doubt(
      int first, int second, String outcome) throws Exception {
    var api =
        ExternalApi.defaults().withKeyLifetime(Duration.ofDays(1)).withRefusals(402, 409, 422);
    var saga = saga(1, pay(service(first, second, 200), StepKind.PIVOT).external(api));
    TestSagas sagas = opened(TestSagas.open(saga));

    sagas.run(saga, ID, "lamp");
    sagas.advance(Duration.ofMinutes(1));

    assertThat(sagas.outcome(ID).toString()).startsWith(outcome);
  }

  private void enlist(SagaCoordinator sagas, SagaDefinition<String> saga) throws SQLException {
    try (Connection own = database.getConnection()) {
      own.setAutoCommit(false);
      sagas.startWithin(saga, ID, "lamp", own);
      own.commit();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void the_first_call_after_a_restart_is_a_repetition(boolean isEnlisted) throws Exception {
    CountDownLatch called = new CountDownLatch(1);
    var hanging =
        saga(
            1,
            steps.pivot(
                "pay",
                (c, order) -> {
                  called.countDown();
                  new CountDownLatch(1).await();
                }));
    try (SagaCoordinator first = open(hanging)) {
      if (isEnlisted) {
        enlist(first, hanging);
      } else {
        first.run(hanging, ID, "lamp", Duration.ZERO);
      }
      called.await();
    }
    assertThat(run(pay(service(409, 200), StepKind.PIVOT).unchecked()))
        .isInstanceOf(Outcome.Done.class);
  }

  @Test
  void a_409_to_the_first_call_is_a_refusal_even_for_an_enlisted_saga() throws Exception {
    var saga = saga(1, pay(service(), StepKind.PIVOT).retry(THRICE));
    SagaCoordinator sagas = open(saga);
    enlist(sagas, saga);
    assertThat(sagas.run(saga, ID, "lamp")).isInstanceOf(Outcome.Undone.class);
  }

  @Test
  void a_409_with_the_refused_header_is_always_a_refusal() throws Exception {
    headers.put(TxHeaders.REFUSED, "true");
    assertThat(run(pay(service(504), StepKind.PIVOT).retry(THRICE)))
        .isInstanceOf(Outcome.Undone.class);
  }

  @Test
  void a_pivot_retries_through_an_outage_until_a_configured_status_refuses_it() throws Exception {
    assertThat(
            run(
                pay(
                    service(503, 503, 503, 503, 402).refusedBy(402, 422).bareKeys(),
                    StepKind.PIVOT)))
        .isInstanceOf(Outcome.Undone.class);
    assertThat(keys).hasSize(5).containsOnly("order/1#pay/TRY");
    assertThatThrownBy(() -> service().refusedBy(503)).hasMessageContaining("status: 503");
  }

  @ParameterizedTest
  @ValueSource(strings = {"3600", "Fri, 31 Dec 2100 23:59:59 GMT"})
  void retry_after_delays_the_next_attempt(String value) throws Exception {
    headers.put("Retry-After", value);
    var saga = saga(1, pay(service(503), StepKind.PIVOT));
    CompletableFuture<Duration> pause = new CompletableFuture<>();
    RuntimeConfig config =
        QUICK.withObserver(event -> {
          if (event instanceof TxEvent.RetryScheduled retry) {
            pause.complete(retry.pause());
          }
        });
    opened(SagaCoordinator.open(log(), config, saga)).run(saga, ID, "lamp", Duration.ZERO);
    assertThat(pause.get()).isEqualTo(Duration.ofHours(1));
  }
}
