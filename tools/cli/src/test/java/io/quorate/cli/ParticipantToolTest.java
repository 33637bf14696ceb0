package io.quorate.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Receipt;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.remote.BranchHandler;
import io.quorate.core.tx.remote.http.TxHttp;
import io.quorate.harness.Command.Result;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code quorate participant check} on the real barrier, and on participants that misuse it. */
@Timeout(120)
@Tag("integration")
final class ParticipantToolTest {
  private final Barrier barrier = Barrier.h2();
  private final HikariDataSource database = new HikariDataSource();
  private final AtomicInteger free = new AtomicInteger(100);
  private final AtomicInteger entries = new AtomicInteger();
  private final Set<TxId> tried = ConcurrentHashMap.newKeySet();
  private final Set<String> credentials = ConcurrentHashMap.newKeySet();
  private volatile Supplier<String> report = () -> "free=" + free;
  private HttpServer server;

  @BeforeEach
  void start() throws SQLException, IOException {
    database.setJdbcUrl("jdbc:h2:mem:participant;LOCK_TIMEOUT=60000");
    try (Connection connection = database.getConnection()) {
      barrier.createTable(connection);
    }
    InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    server = HttpServer.create(new InetSocketAddress(loopback, 0), 0);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext(
        "/effects",
        exchange -> {
          try (exchange) {
            credentials.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(report.get().getBytes(UTF_8));
          }
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
    database.close();
  }

  private Verdict correct(BranchRef ref, byte[] body) {
    if (ref.phase() == Phase.TRY) {
      tried.add(ref.tx());
    }
    int quantity = Integer.parseInt(new String(body, UTF_8));
    return barrier.execute(
        database,
        ref,
        connection -> {
          if (ref.phase() == Phase.TRY && quantity > free.get()) {
            throw new Refusal("sold out");
          } else if (ref.phase() != Phase.CONFIRM) {
            free.addAndGet(ref.phase() == Phase.TRY ? -quantity : quantity);
          }
          return ("entry " + entries.incrementAndGet()).getBytes(UTF_8);
        });
  }

  /** Behaves correctly, but passes no receipt on, because the barrier runs in another attempt. */
  private Verdict withoutReceipt(BranchRef ref, byte[] body) {
    BranchRef copy =
        new BranchRef(
            ref.tx(), ref.branch(), ref.phase(), ref.attempt(), ref.epoch(), ref.startedAt());
    return Attempt.suspend(() -> correct(copy, body));
  }

  private boolean isEmptyRollback(BranchRef ref) {
    return ref.phase() == Phase.CANCEL && !tried.contains(ref.tx());
  }

  static Result run(List<String> words) throws InterruptedException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    return new Result(ParticipantTool.run(words, out, out), bytes.toString(UTF_8));
  }

  private Result check(BranchHandler participant, String... options) throws InterruptedException {
    return check(TxHttp.participant(participant), options);
  }

  private Result check(HttpHandler participant, String... options) throws InterruptedException {
    server.createContext("/stock", participant);
    String url = "http://127.0.0.1:" + server.getAddress().getPort();
    List<String> words =
        new ArrayList<>(
            List.of("check", url + "/stock", "--effects", url + "/effects", "--timeout=100"));
    words.addAll(options.length == 0 ? List.of("--payload=1") : List.of(options));
    return run(words);
  }

  private static List<String> faults(Result result) {
    assertThat(result.exitCode()).as(result.output()).isEqualTo(1);
    return result.output().lines().filter(line -> line.startsWith("FAIL")).toList();
  }

  private static List<String> faultsWithoutIds(Result result) {
    return faults(result).stream().map(line -> line.replaceAll("check-[-\\w]+", "ID")).toList();
  }

  @Test
  void the_barrier_passes_as_the_reference_shows_and_one_try_stays_confirmed() throws Exception {
    Result result = check(this::correct, "--payload=1", "--refused-payload=1000");

    assertThat(result.exitCode()).as(result.output()).isZero();
    assertThat(free).hasValue(99);
    for (String page : List.of("participants.md", "participants.zh-CN.md")) {
      assertThat(Path.of(System.getProperty("quorate.root"), "docs", "reference", page))
          .content(UTF_8)
          .containsIgnoringNewLines("```text" + result.output() + "```");
    }
  }

  @Test
  void names_a_participant_that_responds_correctly_but_applies_a_try_twice() throws Exception {
    Set<TxId> reserved = ConcurrentHashMap.newKeySet();
    Result result =
        check((ref, body) -> {
          Verdict verdict = correct(ref, body);
          boolean isReserved = ref.phase() == Phase.TRY && verdict instanceof Verdict.Ok;
          free.addAndGet(isReserved && !reserved.add(ref.tx()) ? -1 : 0);
          return verdict;
        });

    assertThat(faults(result))
        .startsWith(
            "FAIL  repeated try: the repeated try took effect: it returned 2xx, and the effects"
                + " changed from \"free=99\" to \"free=98\"")
        .anyMatch(line -> line.contains("concurrent tries: the try took effect more than once"));
  }

  @Test
  void names_a_participant_that_releases_what_it_never_reserved() throws Exception {
    Result result =
        check((ref, body) -> {
          free.addAndGet(isEmptyRollback(ref) ? 1 : 0);
          return correct(ref, body);
        });

    assertThat(faults(result))
        .containsExactly(
            "FAIL  cancel before its try: the cancel took effect: it returned 2xx, and the effects"
                + " changed from \"free=100\" to \"free=101\"");
  }

  @Test
  void names_a_participant_that_forgets_an_empty_rollback() throws Exception {
    Result result =
        check(
            (ref, body) -> isEmptyRollback(ref) ? new Verdict.Ok(body) : withoutReceipt(ref, body));

    assertThat(faults(result))
        .containsExactly(
            "FAIL  try after its cancel: the try took effect: it returned 2xx, and the effects"
                + " changed from \"free=100\" to \"free=99\"");
  }

  @Test
  void names_a_participant_that_ignores_the_fencing_token() throws Exception {
    Epoch any = new Epoch("any", 1);
    Result result =
        check((ref, body) ->
            correct(
                new BranchRef(
                    ref.tx(), ref.branch(), ref.phase(), ref.attempt(), any, ref.startedAt()),
                body));

    assertThat(faults(result))
        .containsExactly(
            "FAIL  stale fencing token: the stale cancel took effect: it returned 2xx, and the"
                + " effects changed from \"free=99\" to \"free=100\"");
  }

  @Test
  void names_a_participant_that_does_not_store_its_result() throws Exception {
    Result result =
        check((ref, body) -> {
          Verdict verdict = correct(ref, body);
          return verdict instanceof Verdict.Ok ? new Verdict.Ok(new byte[ref.attempt()]) : verdict;
        });

    assertThat(faults(result).getFirst())
        .startsWith("FAIL  repeated try: the repeated try returned a different body");
  }

  @Test
  void a_participant_without_receipts_passes_for_unchecked_steps() throws Exception {
    Result result = check(this::withoutReceipt, "--payload=1", "--refused-payload=1000");

    assertThat(result.exitCode()).as(result.output()).isZero();
    assertThat(result.output().lines())
        .endsWith(
            "skip  receipts: the participant sends none, so it cannot serve guarded steps",
            "14 passed, 0 failed");
  }

  @Test
  void a_participant_without_receipts_fails_if_they_are_required() throws Exception {
    assertThat(faults(check(this::withoutReceipt, "--payload=1", "--require-receipts")))
        .containsExactly(
            "FAIL  receipts: the participant sends none, so it cannot serve guarded steps");
  }

  @Test
  void names_a_participant_that_omits_the_receipt_of_some_calls() throws Exception {
    Result result =
        check((ref, body) ->
            ref.phase() == Phase.CONFIRM ? withoutReceipt(ref, body) : correct(ref, body));

    assertThat(faultsWithoutIds(result))
        .containsExactly(
            "FAIL  receipts: in \"confirm without a try\", the confirm returned no Tx-Receipt"
                + " (expected: \"rolled-back ID#check/CONFIRM\"); 5 wrong or missing in all");
  }

  @Test
  void names_a_participant_whose_repeated_empty_cancel_claims_to_have_applied() throws Exception {
    Result result =
        check((ref, body) -> {
          if (!isEmptyRollback(ref) || ref.attempt() == 1) {
            return correct(ref, body);
          }
          Receipt.APPLIED.issue(ref);
          return withoutReceipt(ref, body);
        });

    assertThat(faultsWithoutIds(result))
        .containsExactly(
            "FAIL  receipts: in \"cancel before its try\", the repeated cancel returned \"applied"
                + " ID#check/CANCEL\" (expected: \"empty ID#check/CANCEL\")");
  }

  @Test
  void receipts_with_a_wrong_key_do_not_pass_for_none() throws Exception {
    HttpHandler participant = TxHttp.participant(this::withoutReceipt);
    Result result =
        check(exchange -> {
          String quoted = exchange.getRequestHeaders().getFirst("Idempotency-Key");
          exchange.getResponseHeaders().set("Tx-Receipt", "applied " + quoted);
          participant.handle(exchange);
        });

    assertThat(faultsWithoutIds(result))
        .singleElement()
        .asString()
        .startsWith(
            "FAIL  receipts: in \"try and cancel\", the try returned \"applied"
                + " \"ID#check/TRY\"\" (expected: \"applied ID#check/TRY\")");
  }

  @ParameterizedTest
  @CsvSource({"412, 0", "503, 0", "302, 1", "0, 1"})
  void only_an_error_status_rejects_a_stale_token(int status, int exitCode) throws Exception {
    Set<String> takenOver = ConcurrentHashMap.newKeySet();
    HttpHandler participant = TxHttp.participant(this::withoutReceipt);
    Result result =
        check(exchange -> {
          String id = exchange.getRequestHeaders().getFirst("Tx-Id");
          if ("10".equals(exchange.getRequestHeaders().getFirst("Tx-Epoch"))) {
            takenOver.add(id);
          } else if (takenOver.contains(id)) {
            try (exchange) {
              exchange.getRequestBody().readAllBytes();
              if (status > 0) { // Otherwise the connection breaks.
                exchange.sendResponseHeaders(status, -1);
              }
            }
            return;
          }
          participant.handle(exchange);
        });

    assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
    assertThat(result.output()).contains((exitCode == 0 ? "ok    " : "FAIL  ") + "stale fencing");
  }

  @Test
  void a_saga_participant_with_a_ledger_and_polling_passes(@TempDir Path folder) throws Exception {
    report = () -> "entries=" + entries;
    Result result =
        check(
            (ref, body) ->
                ref.phase() == Phase.CONFIRM
                    ? new Verdict.Unknown("no such route")
                    : ref.attempt() == 1 ? new Verdict.Ongoing(Duration.ZERO) : correct(ref, body),
            "--saga",
            "--header=Authorization: Bearer a:b",
            "--payload-file=" + Files.writeString(folder.resolve("payload"), "2"));

    assertThat(result.output()).contains("skip  concurrent tries", "9 passed, 0 failed");
    assertThat(credentials).containsExactly("Bearer a:b");
    assertThat(free).hasValue(100);
  }

  @Test
  void effects_that_never_change_prove_nothing() throws Exception {
    report = () -> "healthy";

    assertThat(faults(check(this::correct)))
        .containsExactly("FAIL  try and cancel: the try succeeded, but the effects did not change");
    assertThat(free).hasValue(100);
  }

  @Test
  void effects_that_change_by_themselves_are_reported_before_any_call() throws Exception {
    report = () -> "x".repeat(5000) + " clock=" + entries.incrementAndGet();
    Result result = check(this::correct);

    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.output())
        .contains("changed without a call", "clock=1\" to \"…")
        .hasLineCount(1);
    assertThat(tried).isEmpty();
  }

  @Test
  void an_oversized_report_is_refused() throws Exception {
    report = () -> "x".repeat((1 << 20) + 1);

    assertThat(check(this::correct).output()).contains("a longer body", "at most 1 MiB");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          verify AT                                             | command: verify
          check                                                 | URL: missing
          check localhost:80 --effects AT --payload 1           | URL: localhost:80
          check AT?a=b --effects AT --payload 1                 | (expected: no query or fragment)
          check AT --payload 1                                  | --effects: missing
          check AT --payload 1 --effects file:///effects        | --effects: file:///effects
          check AT --effects AT                                 | --payload-file: missing
          check AT --effects AT --payload 1 --payload-file f    | --payload-file: both
          check AT --effects AT --payload-file no-such          | --payload-file: no-such
          check AT --effects AT --payload 1 --timeout 0         | --timeout: 0
          check AT --effects AT --payload 1 --header secret     | --header: malformed
          check AT --effects AT --payload 1 --header Tx-Id:1    | --header: Tx-Id
          check AT --effects AT --header A:1 --header B:2       | --header: repeated
          """)
  void rejects_a_mistake_before_any_request(String line, String message) throws Exception {
    String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/effects";
    Result result = run(List.of(line.replace("AT", url).split(" ")));

    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.output()).contains(message).doesNotContain("secret").hasLineCount(1);
    assertThat(credentials).isEmpty();
  }
}
