package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.remote.http.TxConsole;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plants a secret in every kind of error text, and searches the console's responses for it. */
@Tag("integration")
final class ConsolePrivacyTest extends Running {
  private static final String SECRET = "ann@example.org";
  private static final Map<String, String> OPERATOR = Map.of("User", "on-call");
  private static final Map<String, String> READER = Map.of();
  private static final List<String> SOURCES = List.of("shop", "log");
  private static final List<String> IDS =
      List.of("parked", "refused", "compensation", "cancelled", "resolved", "skipped");

  private TransactionLog log;
  private SagaCoordinator sagas;

  @BeforeEach
  void plantSecrets() throws Exception {
    Step.Work<String> work =
        (call, input) -> {
          if (input.equals("refused") || input.equals("compensation")) {
            throw new Refusal("unknown customer " + SECRET);
          }
          throw new IOException("duplicate key " + SECRET);
        };
    Step.Work<String> release =
        (call, input) -> {
          if (input.equals("compensation")) {
            throw new IOException("no hold for " + SECRET);
          }
        };
    var order =
        saga(
            1,
            steps.compensatable("hold", (call, input) -> {}, release).undoRetry(Retry.never()),
            steps.await("approval", String.class, Duration.ofDays(1)).when((c, i) -> i.isEmpty()),
            steps.pivot("pay", work).retry(THRICE));
    var pause = steps.sleep("pause", Duration.ofDays(1));
    var readable = SagaDefinition.named("old", 1, String.class).then(pause).build();
    Codec<String> broken =
        Codec.of(
            "broken",
            Codec.string()::encode,
            bytes -> {
              throw new IllegalArgumentException("cannot decode " + SECRET);
            });
    try (var earlierLog = log();
        var earlier = SagaCoordinator.open(earlierLog, QUICK, readable)) {
      earlier.start(readable, new TxId("skipped"), "");
    }
    log = log();
    var unreadable = SagaDefinition.named("old", 1, broken).then(pause).build();
    sagas = opened(SagaCoordinator.open(log, QUICK, order, unreadable));

    for (String id : List.of("parked", "refused", "compensation", "resolved")) {
      assertThat(sagas.run(order, new TxId(id), id)).isNotInstanceOf(Outcome.Pending.class);
    }
    var undo = new Resolution("pay", Resolution.Action.TAKE_AS_UNDONE, "on-call", "for " + SECRET);
    sagas.operator().resolve(new TxId("resolved"), undo);
    sagas.start(order, new TxId("cancelled"), "");
    sagas.operator().cancel(new TxId("cancelled"), "on-call", "requested by " + SECRET);
    // A request makes the coordinator load the saga, which fails.
    assertThat(sagas.cancel(new TxId("skipped"), "test")).failsWithin(Duration.ofMinutes(1));
  }

  private TxConsole.Builder console() {
    return TxConsole.builder().coordinator("shop", sagas::operator).log("log", log);
  }

  private TxConsole.Builder withAuthorizer() {
    return console().authorizer(caller -> caller.header("User"));
  }

  private static List<String> reads(String source) {
    List<String> all = new ArrayList<>();
    for (String route : List.of("counts", "inventory", "transactions", "parked")) {
      all.add("/api/" + route + "?source=" + source);
    }
    all.add("/api/transactions?status=parked&definition=order&source=" + source);
    for (String id : IDS) {
      for (String page : List.of("", "&step=pay", "&step=hold", "&end=3")) {
        all.add("/api/transaction?source=" + source + "&id=" + id + page);
      }
    }
    return all;
  }

  private static ConsoleClient.Reply get(
      TxConsole.Builder console, String target, Map<String, String> caller) throws IOException {
    return new ConsoleClient(console.build()).send("GET", target, caller, "");
  }

  @Test
  void no_response_to_a_read_only_user_contains_an_error_text() throws IOException {
    for (String source : SOURCES) {
      for (String target : reads(source)) {
        ConsoleClient.Reply reply = get(withAuthorizer(), target, READER);
        assertThat(reply.status()).as(target).isEqualTo(200);
        assertThat(reply.body()).as(target).doesNotContain(SECRET);
      }
    }
    assertThat(new ConsoleClient(withAuthorizer().build()).show("parked"))
        .contains("'name':'pay'", "'state':'PARKED'", "'attempts':3", "hidden from read-only");
  }

  @Test
  void operators_see_error_texts_as_do_all_readers_with_payloads_or_without_an_authorizer()
      throws IOException {
    for (String id : IDS) {
      String target = "/api/transaction?source=shop&id=" + id;
      assertThat(get(withAuthorizer(), target, OPERATOR).body()).contains(SECRET);
      assertThat(get(withAuthorizer().showPayloads(true), target, READER).body()).contains(SECRET);
      assertThat(get(console(), target, READER).body()).contains(SECRET);
    }
    assertThat(get(withAuthorizer(), "/api/transaction?source=log&id=parked", OPERATOR).body())
        .contains(SECRET);
  }

  @Test
  void a_failed_read_hides_its_cause_but_not_a_mistake_in_the_request() throws IOException {
    TxConsole.Builder console =
        withAuthorizer()
            .coordinator(
                "broken",
                () -> {
                  throw new IllegalStateException("invalid row " + SECRET);
                });
    for (String target : reads("broken")) {
      assertThat(get(console, target, OPERATOR).body()).contains(SECRET);
      assertThat(get(console, target, READER).body()).contains("hidden").doesNotContain(SECRET);
    }
    assertThat(get(console, "/api/transaction?source=shop&id=a%20b", READER).body())
        .contains("tx: ");
  }

  @Test
  void an_authorizer_that_throws_hides_error_texts() throws IOException {
    TxConsole.Builder console =
        console()
            .authorizer(caller -> {
              throw new IllegalStateException("no directory");
            });
    assertThat(new ConsoleClient(console.build()).show("parked")).doesNotContain(SECRET);
  }

  @Test
  void a_caller_who_is_not_admitted_can_neither_read_nor_act() throws IOException {
    TxConsole.Builder console = withAuthorizer().readers(caller -> false);
    for (String target : reads("shop")) {
      assertThat(get(console, target, OPERATOR).status()).as(target).isEqualTo(403);
    }
    assertThat(get(console, "/api/session", OPERATOR).status()).isEqualTo(403);
    assertThat(get(console, "/api/counts?source=other", OPERATOR).body()).doesNotContain("shop");

    var client = new ConsoleClient(console.build());
    assertThat(client.act("'id':'parked','action':'RETRY','step':'pay','why':'x'", OPERATOR))
        .isEqualTo(new ConsoleClient.Reply(403, "{'error':'you have no access to this console'}"));
    assertThat(
            client
                .send("POST", "/api/retry-search?source=shop", OPERATOR, "{\"why\":\"x\"}")
                .status())
        .isEqualTo(403);
  }

  @Test
  void a_reader_sees_only_the_sources_that_admit_it() throws IOException {
    TxConsole.Builder console = console().readers(caller -> caller.coordinator().equals("log"));
    assertThat(get(console, "/api/session", READER).body()).contains("log").doesNotContain("shop");
    assertThat(get(console, "/api/counts?source=log", READER).status()).isEqualTo(200);
    for (String target : reads("shop")) {
      assertThat(get(console, target, READER).body()).contains("one of [log]");
    }
  }
}
