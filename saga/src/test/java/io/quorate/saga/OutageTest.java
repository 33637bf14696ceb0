package io.quorate.saga;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TxHead;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the log messages and operator actions after a participant's outage. */
@Isolated
class OutageTest extends Running {
  record Receipt(int number) {}

  private final AtomicBoolean isAvailable = new AtomicBoolean();
  private final Step<String, Receipt> pay =
      steps
          .pivot(
              "pay",
              Receipt.class,
              (c, order) -> {
                if (!isAvailable.get()) {
                  throw new IOException("no route for " + order);
                }
                return new Receipt(1);
              })
          .retry(THRICE);
  private final Step<String, Integer> mail =
      steps.retriable("mail", Integer.class, (c, order) -> c.result(pay).number()).retry(THRICE);
  private final SagaDefinition<String> saga = saga(1, pay, mail);

  private SagaCoordinator parked(String... orders) throws Exception {
    SagaCoordinator sagas = open(saga);
    for (String order : orders) {
      assertThat(sagas.run(saga, new TxId(order), order)).isInstanceOf(Outcome.Parked.class);
    }
    return sagas;
  }

  @Test
  void a_failure_cause_is_logged_once_and_each_parked_saga_is_logged_with_instructions()
      throws Exception {
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    PrintStream before = System.err;
    System.setErr(new PrintStream(log, true, UTF_8));
    try {
      parked("lamp", "desk");
    } finally {
      System.setErr(before);
    }
    assertThat(log.toString(UTF_8))
        .containsOnlyOnce("call failed")
        .containsPattern("WARN.*branch=pay.*\\R.*IOException.*\\R\\s+at ")
        .containsPattern("ERROR.*parked tx=desk branch=pay.*RETRY");
  }

  private String post(SagaCoordinator sagas, String path, String fields) throws Exception {
    HttpServer server = OperationsExample.serve(sagas, 0);
    try (HttpClient client = HttpClient.newHttpClient()) {
      var answer =
          client.send(
              HttpRequest.newBuilder(
                      URI.create(
                          "http://127.0.0.1:" + server.getAddress().getPort() + "/ops/" + path))
                  .header("Content-Type", "application/json")
                  .POST(
                      HttpRequest.BodyPublishers.ofString(
                          "{" + fields + "\"by\":\"ann\",\"why\":\"T-1\"}"))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      return answer.statusCode() + " " + answer.body();
    } finally {
      server.stop(0);
    }
  }

  @Test
  void a_result_supplied_by_an_operator_reaches_later_steps() throws Exception {
    SagaCoordinator sagas = parked("lamp");
    String done = "\"branch\":\"pay\",\"action\":\"TAKE_AS_DONE\",\"result\":";
    assertThat(post(sagas, "resolve/lamp", done + "\"nonsense\","))
        .startsWith("409")
        .contains("cannot be read");
    assertThat(post(sagas, "resolve/lamp", done + "\"{\\\"number\\\":7}\",")).startsWith("200");
    var outcome = (Outcome.Done<SagaResults>) sagas.run(saga, new TxId("lamp"), "lamp");
    assertThat(outcome.value().of(mail)).contains(7);
  }

  @Test
  void one_request_retries_all_parked_sagas_that_match_a_filter() throws Exception {
    SagaCoordinator sagas = parked("lamp", "lamps", "desk");
    isAvailable.set(true);
    assertThat(post(sagas, "retry-all?step=pay", "")).startsWith("400");
    assertThat(post(sagas, "retry-all?since=2999-01-01T00:00:00Z", ""))
        .isEqualTo("200 {\"retried\":0}");
    assertThat(post(sagas, "retry-all?definition=order&branch=pay&cause=lamp", ""))
        .isEqualTo("200 {\"retried\":2}");
    assertThat(sagas.run(saga, new TxId("lamp"), "lamp")).isInstanceOf(Outcome.Done.class);
    assertThat(sagas.operator().show(new TxId("lamps")).orElseThrow().decisions())
        .singleElement()
        .asString()
        .contains("ann", "T-1");
    assertThat(sagas.operator().parked(10))
        .extracting(TxHead::tx)
        .containsExactly(new TxId("desk"));
  }
}
