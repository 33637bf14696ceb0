package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.remote.http.TxConsole;
import io.quorate.core.tx.runtime.Operator;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The console's actions, access rules and input checks. */
final class ConsoleTest {
  private static final TxId ID = new TxId("a");
  private static final Map<String, String> OPERATOR = Map.of("User", "on-call");
  private static final String CANCEL = "'id':'a','action':'CANCEL','step':'','why':'T-1'";

  private final Steps<String> steps = Step.on(String.class);
  private final Step<String, Long> amount = steps.await("amount", Long.class, Duration.ofDays(1));
  private final SagaDefinition<String> saga =
      SagaDefinition.named("order", 1, String.class)
          .tag("length", String::length)
          .then(amount)
          .then(
              steps
                  .retriable(
                      "ship",
                      String.class,
                      (context, input) -> {
                        throw new IOException("no carrier");
                      })
                  .retry(Retry.never()))
          .build();
  private final TestSagas sagas = TestSagas.open(saga);
  private final ConsoleClient client =
      new ConsoleClient(
          builder().authorizer(caller -> caller.header("User")).allowHost("Ops.example").build());

  private TxConsole.Builder builder() {
    return TxConsole.builder().coordinator("shop", sagas.coordinator()::operator);
  }

  @BeforeEach
  void start() {
    sagas.run(saga, ID, "confidential");
  }

  @AfterEach
  void close() {
    sagas.close();
  }

  private String showToOperator(String id) throws IOException {
    return client.send("GET", "/api/transaction?source=shop&id=" + id, OPERATOR, "").body();
  }

  private void assertUnchanged() throws IOException {
    assertThat(client.show("a")).contains("'state':'WAITING'", "'total':2");
  }

  @Test
  void typed_values_are_recorded_with_the_authorized_user_and_the_reason() throws IOException {
    client.act("'id':'a','action':'SIGNAL','step':'amount','why':'T-1','base64':'NDI='", OPERATOR);
    client.act("'id':'a','action':'TAKE_AS_DONE','step':'ship','why':'T-2','text':'包裹'", OPERATOR);

    assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Done.class);
    assertThat(new ConsoleClient(builder().showPayloads(true).build()).show("a"))
        .containsSubsequence(
            "confidential",
            "'T-1','by':'on-call'",
            "'42'",
            "no carrier",
            "'T-2','by':'on-call'",
            "包裹");
    assertThat(client.show("a")).doesNotContain("confidential", "'42'", "包裹");
  }

  @Test
  void a_step_that_is_still_being_retried_offers_its_resolutions() throws IOException {
    Step.Work<String> fail =
        (context, input) -> {
          throw new IOException("no carrier");
        };
    var retried =
        SagaDefinition.named("order", 1, String.class)
            .then(Step.on(String.class).retriable("ship", fail))
            .build();
    try (TestSagas other = TestSagas.open(retried)) {
      var console =
          new ConsoleClient(
              TxConsole.builder()
                  .coordinator("shop", other.coordinator()::operator)
                  .authorizer(caller -> caller.header("User"))
                  .build());
      other.run(retried, ID, "");
      other.advance(Duration.ofMinutes(5));
      assertThat(console.show("a"))
          .contains("'state':'RETRYING'", "'actions':['RETRY','TAKE_AS_DONE']");

      console.act("'id':'a','action':'TAKE_AS_DONE','step':'ship','why':'T-1'", OPERATOR);

      assertThat(other.outcome(ID)).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void a_cancellation_without_effect_is_an_error() throws IOException {
    assertThat(client.act(CANCEL, OPERATOR).status()).isEqualTo(200);
    assertThat(showToOperator("a"))
        .contains(
            "'reason':'cancelled: T-1 (by on-call)'",
            "'detail':'cancelled: T-1','by':'on-call'",
            "'canCancel':false");
    assertThat(client.act(CANCEL, OPERATOR).status()).isEqualTo(409);

    sagas.run(saga, new TxId("b"), "");
    sagas.signal(new TxId("b"), amount, 1L);
    ConsoleClient.Reply late = client.act(CANCEL.replace("'a'", "'b'"), OPERATOR);
    assertThat(late.body()).contains("point of no return");
    assertThat(late.status()).isEqualTo(409);
  }

  @ParameterizedTest
  @ValueSource(strings = {"'action':'SIGNAL','text':'42'", "'action':'MOVE_TIMER','until':'%s'"})
  void an_action_that_another_operator_has_already_taken_is_an_error(String action)
      throws IOException {
    String fields =
        "'id':'a','step':'amount','why':'T-1'," + action.formatted(sagas.now().plusSeconds(60));

    assertThat(client.act(fields, OPERATOR).status()).isEqualTo(200);
    ConsoleClient.Reply second = client.act(fields, Map.of("User", "support"));

    assertThat(second.body()).contains("already has this value or time");
    assertThat(second.status()).isEqualTo(409);
    assertThat(client.show("a")).contains("'by':'on-call'").doesNotContain("support");
    assertThat(client.act(fields, OPERATOR).status()).as("its own repetition").isEqualTo(409);
  }

  @Test
  void an_outage_after_an_action_leaves_its_result_open() throws IOException {
    Supplier<Operator> failing =
        () -> {
          if (sagas.outcome(ID) instanceof Outcome.Undone) {
            throw new LogUnavailableException("no connection", new IOException());
          }
          return sagas.coordinator().operator();
        };
    var console =
        TxConsole.builder().coordinator("shop", failing).authorizer(user -> user.header("User"));

    ConsoleClient.Reply reply = new ConsoleClient(console.build()).act(CANCEL, OPERATOR);

    assertThat(reply.body()).contains("check the timeline before you repeat the action");
    assertThat(reply.status()).isEqualTo(503);
  }

  @Test
  void a_cancellation_with_the_longest_name_and_reason_succeeds() throws IOException {
    String fields = CANCEL.replace("T-1", "重复\\n😀".repeat(100));

    assertThat(client.act(fields, Map.of("User", "值班".repeat(100))).status()).isEqualTo(200);
    assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Undone.class);
  }

  @Test
  void the_reason_of_a_cancellation_cannot_imitate_an_operator() throws IOException {
    sagas.coordinator().operator().cancel(ID, "on-call", "T-1 (by support)");
    sagas.run(saga, new TxId("b"), "");
    sagas.coordinator().cancel(new TxId("b"), "T-2 (by support)").join();

    assertThat(showToOperator("a"))
        .containsOnlyOnce("'ROLLBACK'")
        .contains("'cancelled: T-1 (by support)','by':'on-call'");
    assertThat(client.show("a")).contains("'by':'on-call'").doesNotContain("support");
    assertThat(showToOperator("b")).contains("'cancelled: T-2 (by support)','by':''");
  }

  @Test
  void a_cancellation_records_its_operator_even_if_name_and_reason_are_too_long()
      throws IOException {
    sagas
        .coordinator()
        .operator()
        .cancel(ID, " ".repeat(1_000) + "n".repeat(1_001), "w".repeat(2_000));

    assertThat(client.show("a")).contains("'by':'" + "n".repeat(1_000) + "'");
  }

  @Test
  void steps_and_options_without_a_value_are_listed() throws IOException {
    var choice =
        steps.firstOf(
            "decision",
            steps.await("yes", String.class, Duration.ofDays(1)),
            steps.await("no", Void.class, Duration.ofDays(1)));
    var waiting =
        SagaDefinition.named("order", 1, String.class)
            .then(amount)
            .then(steps.await("seen", Void.class, Duration.ofDays(1)))
            .then(choice)
            .then(steps.pivot("pay", (context, input) -> {}))
            .build();
    try (TestSagas other = TestSagas.open(waiting)) {
      other.run(waiting, ID, "");
      var console = TxConsole.builder().coordinator("shop", other.coordinator()::operator);

      assertThat(new ConsoleClient(console.build()).show("a"))
          .contains("'valueless':['@end','decision/no','pay','seen']");
    }
  }

  @Test
  void actions_need_an_authorizer_that_names_the_user() throws IOException {
    assertThat(new ConsoleClient(builder().build()).act(CANCEL, OPERATOR).status()).isEqualTo(403);
    assertThat(client.act(CANCEL, Map.of()).status()).isEqualTo(403);
    assertThat(client.act(CANCEL, Map.of("User", " ")).status()).isEqualTo(500);
    assertThat(client.send("GET", "/api/session", OPERATOR, "").body()).contains("on-call");
    assertUnchanged();
  }

  @ParameterizedTest
  @CsvSource({
    "Sec-Fetch-Site, cross-site, 403",
    "Sec-Fetch-Site, same-site, 403",
    "Origin, http://localhost:8091, 403",
    "Origin, null, 403",
    "Host, other.example, 403",
    "Content-Type, text/plain, 415"
  })
  void another_site_cannot_act_for_an_authorized_user(String header, String value, int status)
      throws IOException {
    assertThat(client.act(CANCEL, Map.of("User", "on-call", header, value)).status())
        .isEqualTo(status);
    assertThat(retry("", "T-1", Map.of("User", "on-call", header, value)).status())
        .isEqualTo(status);
    assertUnchanged();
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1:1, 200",
    "[::1]:1, 200",
    "ops.example, 200",
    "localhost.other.example, 403",
    "127.0.0.1.other.example:1, 403",
    "'', 403"
  })
  void only_known_hosts_are_served(String host, int status) throws IOException {
    Map<String, String> headers = Map.of("Host", host, "Origin", "http://" + host);
    assertThat(client.send("GET", "/api/counts?source=shop", headers, "").status())
        .isEqualTo(status);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'id':'a','action':'CANCEL','why':' '              | 400 | why:
          'id':'a','action':'CANCEL','why':'x','text':'1'   | 400 | value:
          'id':'a','action':'SIGNAL','why':'x','base64':'!' | 400 | Base64
          'id':'a','action':'DELETE','why':'x'              | 400 | action
          'id':'a','action':'SIGNAL','why':'x','text':'ten' | 409 | cannot be decoded
          'id':'a','action':'RETRY','why':'x'               | 409 | needs no decision
          'id':'a','action':'MOVE_TIMER','why':'x'          | 400 | until: missing
          'id':'a','action':'RETRY','why':'x','until':'May' | 400 | until: May
          'id':'a','action':'ABANDON','why':'x'             | 409 | can run
          'id':'b','action':'RETRY','why':'x'               | 404 | not known
          """)
  void an_invalid_action_changes_nothing(String fields, int status, String error)
      throws IOException {
    ConsoleClient.Reply reply = client.act(fields + ",'step':'amount'", OPERATOR);
    assertThat(reply.body()).contains(error);
    assertThat(reply.status()).isEqualTo(status);
    assertUnchanged();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          /                                                       | 200 | main.js
          /../help/tx.txt                                         | 404 | no such path
          /missing.js                                             | 404 | no such path
          /api/action?source=shop                                 | 405 | POST
          /api/counts?source=shop                                 | 200 | 'open':1,'parked':0
          /api/retry-search?source=shop                           | 405 | POST
          /api/inventory?source=shop                              | 200 | 'runnable':true
          /api/parked?source=shop                                 | 200 | 'count':0
          /api/counts?source=other                                | 404 | one of [shop]
          /api/transactions?source=shop&tag=length=12&status=open | 200 | 'step':'amount'
          /api/transactions?source=shop&definition=saga:order     | 200 | 'id':'a'
          /api/transactions?source=shop&definition=refund         | 200 | 'rows':[]
          /api/transactions?source=shop&tag=length                | 400 | NAME=VALUE
          /api/transactions?source=shop&status=undone             | 200 | []
          /api/transactions?source=shop&status=late               | 400 | status: late
          /api/transactions?source=shop&from=today                | 400 | ISO 8601
          /api/transaction?source=shop&id=a&end=-1                | 400 | end: -1
          /api/transaction?source=shop&id=b                       | 404 | not known
          """)
  void a_read_returns_its_result_or_names_the_mistake(String target, int status, String text)
      throws IOException {
    ConsoleClient.Reply reply = client.get(target);
    assertThat(reply.body()).contains(text);
    assertThat(reply.status()).isEqualTo(status);
  }

  @Test
  void the_builder_rejects_invalid_values() {
    assertThatThrownBy(TxConsole.builder()::build).hasMessageContaining("at least one");
    assertThatThrownBy(() -> builder().allowHost("ops.example:80")).hasMessageStartingWith("host:");
    assertThatThrownBy(() -> builder().coordinator("shop", sagas.coordinator()::operator))
        .hasMessageContaining("twice");
  }

  @Test
  void an_error_in_the_authorizer_denies_the_action() throws IOException {
    TxConsole broken =
        builder()
            .authorizer(caller -> {
              throw new NoClassDefFoundError("Roles");
            })
            .build();

    assertThat(new ConsoleClient(broken).act(CANCEL, OPERATOR).status()).isEqualTo(500);
    assertUnchanged();
  }

  private ConsoleClient.Reply retry(String filter, String why, Map<String, String> headers)
      throws IOException {
    return client.send(
        "POST", "/api/retry-search?source=shop" + filter, headers, "{\"why\":\"" + why + "\"}");
  }

  @Test
  void retrying_a_search_needs_a_user_and_a_reason_and_affects_only_its_matches()
      throws IOException {
    sagas.run(saga, new TxId("b"), "");
    sagas.signal(new TxId("b"), amount, 1L);
    sagas.signal(ID, amount, 1L);

    assertThat(client.get("/api/parked?source=shop").body())
        .isEqualTo("{'count':2,'isPartial':false}");
    assertThat(client.get("/api/parked?source=shop&tag=length=12").body()).contains("'count':1");
    assertThat(retry("", "T-1", Map.of()).status()).isEqualTo(403);
    assertThat(retry("", " ", OPERATOR).status()).isEqualTo(400);
    assertThat(retry("&tags=length=12", "T-1", OPERATOR).status()).isEqualTo(400);
    assertThat(retry("&tag=length=12", "T-1", OPERATOR).body()).isEqualTo("{'retried':1}");

    assertThat(showToOperator("a")).contains("'T-1','by':'on-call'");
    assertThat(client.show("b")).doesNotContain("on-call");
  }
}
