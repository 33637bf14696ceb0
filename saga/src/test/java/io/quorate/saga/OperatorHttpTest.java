package io.quorate.saga;

import static io.quorate.saga.Shop.ORDER;
import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.remote.http.TxHttp;
import io.quorate.core.tx.runtime.RuntimeConfig;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the operator's HTTP API on a real server. */
@Timeout(300)
class OperatorHttpTest {
  private static final RuntimeConfig QUICK =
      RuntimeConfig.defaults()
          .withPollInterval(Duration.ofMillis(5))
          .withCloseWait(Duration.ofMillis(10))
          .withCallGrace(Duration.ofMillis(10));

  @TempDir Path directory;
  private final Shop shop = new Shop();
  private final AtomicBoolean canShip = new AtomicBoolean();
  private final CountDownLatch inside = new CountDownLatch(1);
  private final CountDownLatch go = new CountDownLatch(1);
  private final SagaDefinition<Shop.Order> deliver =
      shop.named("deliver")
          .then(shop.hold)
          .then(
              shop.steps
                  .retriable(
                      "ship",
                      (c, o) -> {
                        if (!canShip.get()) {
                          throw new IllegalStateException("no\ntruck");
                        }
                      })
                  .retry(Retry.never()))
          .build();
  private final SagaDefinition<Shop.Order> slow =
      shop.named("slow")
          .then(
              shop.steps.compensatable(
                  "slow",
                  (c, o) -> {
                    inside.countDown();
                    go.await();
                  },
                  (c, o) -> shop.effects.add("undone")))
          .then(shop.hold)
          .build();
  private final SagaDefinition<Shop.Order> approved =
      shop.named("approved")
          .then(shop.steps.await("amount", Long.class, Duration.ofDays(1)))
          .build();
  private final HttpClient client = HttpClient.newHttpClient();
  private FileTransactionLog log;
  private SagaCoordinator sagas;
  private HttpServer server;

  @BeforeEach
  void start() throws Exception {
    log = FileTransactionLog.open(directory);
    sagas = SagaCoordinator.open(log, QUICK, deliver, slow, approved);
    server = OperationsExample.serve(sagas, 0);
    server.createContext("/bare", TxHttp.operator(sagas.operator()));
  }

  @AfterEach
  void stop() {
    client.shutdownNow();
    server.stop(0);
    sagas.close();
    log.close();
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(
        URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path));
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private HttpResponse<String> get(String path) throws Exception {
    return send(request(path));
  }

  private HttpResponse<String> post(String path, String json) throws Exception {
    return send(
        request(path)
            .header("Content-Type", "application/json; charset=utf-8")
            .POST(HttpRequest.BodyPublishers.ofString(json)));
  }

  private static void assertReply(HttpResponse<String> answer, int status, String... parts) {
    assertThat(answer.body()).contains(parts);
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
    assertThat(answer.headers().firstValue("Content-Type")).contains("application/json");
    assertThat(answer.headers().firstValue("Cache-Control")).contains("no-store");
  }

  private void park(String... ids) throws Exception {
    for (String id : ids) {
      assertThat(sagas.run(deliver, new TxId(id), ORDER)).isInstanceOf(Outcome.Parked.class);
    }
  }

  /** Uses a socket, because the JDK's HTTP client does not let callers set {@code Host}. */
  private String sendWithHost(String host, String request) throws Exception {
    try (var socket = new Socket(server.getAddress().getAddress(), server.getAddress().getPort())) {
      String head = "%s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n".formatted(request, host);
      socket.getOutputStream().write(head.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void the_host_check_covers_the_api_and_its_console() throws Exception {
    server.createContext("/named/", TxHttp.operator(sagas.operator(), Set.of("Ops.example")));

    for (String request :
        List.of(
            "GET /ops/inventory",
            "POST /ops/cancel/a",
            "GET /ops/console/",
            "GET /bare/inventory")) {
      assertThat(sendWithHost("ops.example", request)).contains(" 403 ", "Host: ops.example");
    }
    for (String path : List.of("/named/inventory", "/named/console/")) {
      assertThat(sendWithHost("ops.example:8090", "GET " + path)).startsWith("HTTP/1.1 200");
    }
    assertThat(sendWithHost("localhost", "GET /bare/inventory")).startsWith("HTTP/1.1 200");
    assertThatThrownBy(() -> TxHttp.operator(sagas.operator(), Set.of("ops.example:80")))
        .hasMessageContaining("host: \"ops.example:80\" (expected: a host name");
  }

  @Test
  void a_parked_saga_can_be_inspected_and_resolved_with_an_audit_record() throws Exception {
    park("order/1");
    assertReply(get("/ops/transactions?status=parked"), 200, "\"id\":\"order/1\"", "\"parked\"");
    HttpResponse<String> shown = get("/ops/transactions/order/1");
    assertReply(
        shown,
        200,
        "\"protocol\":\"saga:deliver v1\"",
        "{\"name\":\"hold\",\"after\":[],\"undoable\":true,\"state\":\"done\"",
        "\"name\":\"ship\",\"after\":[\"hold\"]",
        "java.lang.IllegalStateException: no truck",
        "\"kind\":\"begin\",\"force\":\"forced\"",
        "\"decisions\":[]");
    assertThat(shown.body()).as("what a customer ordered").doesNotContain("apple");

    String retry = "{\"branch\":\"ship\",\"action\":\"RETRY\",\"by\":\"ann\",\"why\":\"T-88\"}";
    canShip.set(true);
    assertReply(post("/ops/resolve/order%2F1", retry), 200, "\"branches\"");
    assertThat(sagas.run(deliver, new TxId("order/1"), ORDER)).isInstanceOf(Outcome.Done.class);
    assertReply(
        get("/ops/transactions/order/1"),
        200,
        "\"status\":\"ended\"",
        "\"outcome\":\"done\"",
        "\"branch\":\"ship\",\"action\":\"retry\",\"by\":\"ann\",\"why\":\"T-88\"");
    assertThat(log.read(new TxId("order/1")))
        .extracting(LogRecord::kind)
        .contains(LogRecord.Kind.RESOLVE);
    assertReply(post("/ops/resolve/order/1", retry), 409, "has ended");
  }

  @Test
  void cancelling_a_running_saga_records_the_user_and_the_reason() throws Exception {
    var outcome = sagas.runAsync(slow, new TxId("order/2"), ORDER);
    inside.await();
    String cancel = "{\"by\":\"ann\",\"why\":\"customer left\"}";
    assertReply(post("/ops/cancel/order/2", cancel), 200, "\"direction\":\"backward\"");
    go.countDown();
    assertThat(outcome.get())
        .isEqualTo(
            new Outcome.Undone<SagaResults>(
                new TxId("order/2"), "cancelled: customer left (by ann)"));
  }

  @Test
  void the_transaction_list_is_paginated() throws Exception {
    park("o/1", "o/2", "o/3", "o/4", "o/5");
    List<String> found = new ArrayList<>();
    String path = "/ops/transactions?limit=2";
    for (String next = ""; next != null; ) {
      HttpResponse<String> page = get(next.isEmpty() ? path : path + "&after=" + next);
      assertReply(page, 200, "transactions");
      List<String> ids = all("\"id\":\"([^\"]+)\"", page.body());
      assertThat(ids).hasSizeBetween(1, 2);
      found.addAll(ids);
      List<String> more = all("\"next\":\"([^\"]+)\"", page.body());
      next = more.isEmpty() ? null : more.getFirst();
    }
    assertThat(found).containsExactly("o/1", "o/2", "o/3", "o/4", "o/5");
    assertReply(get("/ops/transactions?status=ended"), 200, "\"transactions\":[]");
  }

  private static List<String> all(String pattern, String text) {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    return matcher.results().map(found -> found.group(1)).toList();
  }

  @Test
  void a_quarantined_saga_is_listed_with_the_reason_and_cannot_be_resolved() throws Exception {
    park("order/3");
    sagas.close();
    SagaDefinition<Shop.Order> other = shop.sequential();
    var second = SagaCoordinator.open(log, QUICK, other);
    server.createContext("/second/", TxHttp.operator(second.operator()));
    String retry = "{\"branch\":\"ship\",\"action\":\"RETRY\",\"by\":\"ann\",\"why\":\"T-88\"}";
    assertReply(post("/second/resolve/order/3", retry), 409, "deliver v1 is not registered");
    assertReply(
        get("/second/set-aside"), 200, "\"id\":\"order/3\"", "deliver v1 is not registered");
    assertReply(get("/second/transactions/order/3"), 200, "\"setAside\":\"saga:deliver v1 is not");
    assertReply(get("/second/set-aside?after=order/3"), 200, "{\"setAside\":[]}");
    second.close();
    assertReply(post("/second/resolve/order/3", retry), 503, "the coordinator was closed");
  }

  @Test
  void a_malformed_request_returns_400_and_changes_nothing() throws Exception {
    park("order/4");
    int records = log.read(new TxId("order/4")).size();
    assertReply(get("/ops/transactions?limit=0"), 400, "limit: 0 (expected: 1..1000)");
    assertReply(get("/ops/transactions?limit=1001"), 400, "limit: 1001 (expected: 1..1000)");
    assertReply(get("/ops/transactions?limit=99999999999"), 400, "limit: ");
    assertReply(get("/ops/transactions?limit=1&limit=2"), 400, "limit: twice");
    assertReply(get("/ops/transactions?state=open"), 400, "parameter: ", "after, limit, status");
    assertReply(get("/ops/transactions?status=lost"), 400, "status: lost");
    assertReply(get("/ops/transactions?status=undone"), 400, "status: undone");
    assertReply(get("/ops/transactions?after=a%20b"), 400, "tx: ");
    assertReply(get("/ops/transactions/a%20b"), 400, "tx: ");
    String resolve = "/ops/resolve/order/4";
    assertReply(post(resolve, "{"), 400, "error");
    assertReply(
        post(resolve, "{\"branch\":\"ship\",\"action\":\"RETRY\",\"by\":\"a\"}"), 400, "why");
    assertReply(
        post(resolve, "{\"branch\":\"ship\",\"action\":\"BURN\",\"by\":\"a\",\"why\":\"b\"}"),
        400,
        "BURN",
        "TAKE_AS_DONE");
    assertReply(
        post(resolve, "{\"branch\":\"ship\",\"action\":\"RETRY\",\"by\":\" \",\"why\":\"b\"}"),
        400,
        "by: blank");
    assertReply(post("/ops/cancel/order/4", "{\"by\":\"ann\",\"why\":\"\"}"), 400, "blank");
    assertReply(post("/ops/resolve/", "{\"by\":\"a\"}"), 400, "tx: ");
    assertThat(log.read(new TxId("order/4"))).hasSize(records);
  }

  @Test
  void unknown_ids_conflicts_and_wrong_methods_have_distinct_status_codes() throws Exception {
    park("order/5");
    String retry = "{\"branch\":\"hold\",\"action\":\"RETRY\",\"by\":\"ann\",\"why\":\"T-88\"}";
    assertReply(get("/ops/transactions/nobody"), 404, "nobody is not known to this log");
    assertReply(post("/ops/resolve/nobody", retry), 404, "nobody is not known");
    assertReply(
        post("/ops/cancel/nobody", "{\"by\":\"ann\",\"why\":\"x\"}"), 404, "nobody is not known");
    assertReply(post("/ops/resolve/order/5", retry), 409, "hold is DONE and needs no decision");
    assertReply(get("/ops/"), 404, "no such path");
    assertReply(get("/bare/transactions/order/5"), 200, "order/5");
    assertReply(get("/barex/transactions"), 404, "no such path");
    HttpResponse<String> wrongWay = get("/ops/resolve/order/5");
    assertReply(wrongWay, 405, "method GET is not allowed; use POST");
    assertThat(wrongWay.headers().firstValue("Allow")).contains("POST");
    assertReply(post("/ops/transactions", "{}"), 405, "method POST is not allowed; use GET");
  }

  @Test
  void an_oversized_or_non_json_body_is_rejected() throws Exception {
    park("order/6");
    String retry = "{\"branch\":\"ship\",\"action\":\"RETRY\",\"by\":\"ann\",\"why\":\"%s\"}";
    assertReply(post("/ops/resolve/order/6", retry.formatted("x".repeat(16 << 10))), 413, "16384");
    HttpResponse<String> form =
        send(
            request("/ops/resolve/order/6")
                .header("Content-Type", "text/plain")
                .POST(HttpRequest.BodyPublishers.ofString(retry.formatted("T-88"))));
    assertReply(form, 415, "application/json");
    HttpResponse<String> untyped =
        send(
            request("/ops/resolve/order/6")
                .POST(HttpRequest.BodyPublishers.ofString(retry.formatted("T-88"))));
    assertReply(untyped, 415, "application/json");
    assertThat(log.read(new TxId("order/6")))
        .extracting(LogRecord::kind)
        .doesNotContain(LogRecord.Kind.RESOLVE);
  }

  @Test
  void a_late_cancellation_returns_200_with_the_direction() throws Exception {
    canShip.set(true);
    assertThat(sagas.run(deliver, new TxId("order/7"), ORDER)).isInstanceOf(Outcome.Done.class);

    assertReply(
        post("/ops/cancel/order/7", "{\"by\":\"ann\",\"why\":\"x\"}"),
        200,
        "\"direction\":\"forward\"");
  }

  @Test
  void a_signal_is_validated_and_resumes_the_saga() throws Exception {
    TxId id = new TxId("order/8");
    var outcome = sagas.runAsync(approved, id, ORDER);
    await().until(() -> !log.read(id).isEmpty());
    String signal = "{\"branch\":\"amount\",\"value\":\"%s\",\"by\":\"%s\",\"why\":\"T-1\"}";

    assertReply(post("/ops/signal/order/8", signal.formatted("42", " ")), 400, "by: blank");
    assertReply(post("/ops/signal/nobody", signal.formatted("42", "ann")), 404, "not known");
    assertReply(post("/ops/signal/order/8", signal.formatted("ten", "ann")), 409, "decoded");
    assertReply(post("/ops/signal/order/8", signal.formatted("42", "ann")), 200, "amount");

    assertThat(outcome.get()).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void a_timer_is_moved_to_a_valid_time() throws Exception {
    TxId id = new TxId("a");
    var outcome = sagas.runAsync(approved, id, ORDER);
    await().until(() -> get("/ops/transactions/a").body().contains("waiting until"));
    String move = "{\"branch\":\"amount\",\"until\":\"%s\",\"by\":\"ann\",\"why\":\"T-1\"}";

    assertReply(post("/ops/move-timer/a", move.formatted("May")), 400, "until: May");
    assertReply(post("/ops/move-timer/a", move.formatted(Instant.MAX)), 400, "3650 days");
    assertReply(post("/ops/move-timer/b", move.formatted(Instant.EPOCH)), 404, "not known");
    assertReply(post("/ops/move-timer/a", move.formatted(Instant.EPOCH)), 200, "amount");

    assertThat(outcome.get()).isInstanceOf(Outcome.Undone.class);
  }

  @Test
  void only_the_parked_sagas_of_a_search_are_retried() throws Exception {
    park("a", "b");
    String audit = "{\"by\":\"ann\",\"why\":\"T-1\"}";

    assertReply(post("/ops/retry-search/a", audit), 404, "without an id");
    assertReply(post("/ops/retry-search?from=May", audit), 400, "from: May");
    assertReply(post("/ops/retry-search?definition=slow", audit), 200, "\"retried\":0");
    assertReply(post("/ops/retry-search?definition=deliver", audit), 200, "\"retried\":2");
    assertReply(get("/ops/transactions/b"), 200, "\"by\":\"ann\",\"why\":\"T-1\"");
  }

  @Test
  void a_plus_sign_is_a_space_in_a_query_but_not_in_a_path() throws Exception {
    park("a+b");
    String audit = "{\"by\":\"ann\",\"why\":\"T-1\"}";

    assertReply(get("/ops/transactions/a+b"), 200, "\"id\":\"a+b\"");
    assertReply(post("/ops/retry-all?cause=Exception:%2Bno", audit), 200, "\"retried\":0");
    assertReply(post("/ops/retry-all?cause=Exception:+no", audit), 200, "\"retried\":1");
  }

  @Test
  void a_step_that_is_still_being_retried_can_be_resolved() throws Exception {
    Step<Shop.Order, Void> ship =
        shop.steps.retriable(
            "ship",
            (call, order) -> {
              throw new IllegalStateException("no truck");
            });
    var retried = shop.named("retried").then(ship).build();
    try (TestSagas virtual = TestSagas.open(retried)) {
      server.createContext("/virtual/", TxHttp.operator(virtual.coordinator().operator()));
      virtual.run(retried, new TxId("a"), ORDER);
      virtual.advance(Duration.ofMinutes(5));
      String done =
          "{\"branch\":\"ship\",\"action\":\"TAKE_AS_DONE\",\"by\":\"ann\",\"why\":\"x\"}";

      assertReply(post("/virtual/resolve/a", done), 200, "\"outcome\":\"done\"");
    }
  }

  @Test
  void a_saga_is_abandoned_only_if_its_definition_is_gone() throws Exception {
    park("a");
    String audit = "{\"by\":\"ann\",\"why\":\"T-1\"}";
    assertReply(get("/ops/inventory"), 200, "\"parked\":1", "\"runnable\":true");
    assertReply(post("/ops/abandon/a", audit), 409, "can run");

    sagas.close();
    sagas = SagaCoordinator.open(log, QUICK, slow);
    server.createContext("/next/", TxHttp.operator(sagas.operator()));

    assertReply(get("/next/inventory"), 200, "deliver", "\"runnable\":false");
    assertReply(post("/next/abandon/b", audit), 404, "not known");
    assertReply(post("/next/abandon/a", audit), 200, "abandoned by ann: T-1");
  }
}
