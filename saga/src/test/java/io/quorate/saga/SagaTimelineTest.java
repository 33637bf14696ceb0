package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.internal.tx.console.Timeline;
import io.quorate.core.internal.tx.console.Timeline.Action;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import io.quorate.core.tx.remote.http.TxConsole;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console's graph and timeline of a saga, and the size limits of its responses. */
final class SagaTimelineTest {
  private static final TxId ID = new TxId("a");
  private static final Steps<String> STEPS = Step.on(String.class);
  private static final Step.Work<String> SUCCEED = (context, input) -> {};
  private static final Step.Work<String> FAIL =
      (context, input) -> {
        throw new IOException("failure " + context.branch().attempt());
      };

  private static SagaBuilder<String> saga() {
    return SagaDefinition.named("order", 1, String.class);
  }

  private static Timeline timeline(TestSagas sagas) throws UnreadableHistoryException {
    return new SagaTimeline().read(sagas.coordinator().operator().show(ID).orElseThrow().history());
  }

  private static ConsoleClient client(TestSagas sagas) {
    return new ConsoleClient(
        TxConsole.builder()
            .coordinator("shop", sagas.coordinator()::operator)
            .authorizer(caller -> Optional.of("on-call"))
            .showPayloads(true)
            .build());
  }

  @Test
  void lists_skips_waits_timeouts_and_compensations_appear_in_order() throws Exception {
    var saga =
        saga()
            .forEach("lines", input -> List.of("x"), STEPS.compensatable("line", SUCCEED, SUCCEED))
            .then(STEPS.compensatable("gift", SUCCEED, SUCCEED).when((context, input) -> false))
            .then(STEPS.await("approval", String.class, Duration.ofDays(1)))
            .then(STEPS.pivot("charge", SUCCEED))
            .onEnd(SUCCEED)
            .build();
    try (TestSagas sagas = TestSagas.open(saga)) {
      sagas.run(saga, ID, "");
      assertThat(timeline(sagas).current().orElseThrow().until())
          .isEqualTo(sagas.now().plus(Duration.ofDays(1)));
      sagas.advance(Duration.ofDays(2));

      assertThat(timeline(sagas).events())
          .map(event -> (event.type() + " " + event.step()).strip())
          .containsSubsequence(
              "STARTED",
              "ITEMS lines",
              "DONE lines/0",
              "SKIPPED gift",
              "WAITING approval",
              "TIMED_OUT approval",
              "ROLLBACK",
              "UNDONE lines/0",
              "DONE @end",
              "ENDED_UNDONE")
          .doesNotContain("UNDONE gift");
      assertThat(timeline(sagas).nodes())
          .map(node -> node.name() + " " + node.state())
          .containsExactly(
              "lines/0 UNDONE",
              "lines UNDONE",
              "gift SKIPPED",
              "approval REFUSED",
              "charge IDLE",
              "@end DONE");
    }
  }

  @Test
  void exactly_the_actions_that_the_coordinator_accepts_are_offered() throws Exception {
    var parking =
        List.of(
            saga().then(STEPS.pivot("x", FAIL).retry(Retry.never())),
            saga().then(STEPS.retriable("x", FAIL).retry(Retry.never())),
            saga()
                .then(
                    STEPS
                        .compensatable("x", FAIL, FAIL)
                        .retry(Retry.never())
                        .undoRetry(Retry.never())),
            saga()
                .then(
                    STEPS.retriableCall(
                        "x", Codec.bytes(), (context, input) -> new Verdict.Conflict("odd"))),
            saga()
                .then(
                    STEPS
                        .pivot("x", SUCCEED)
                        .when((context, input) -> Integer.parseInt(input) > 0)),
            saga().then(STEPS.compensatable("x", FAIL, SUCCEED)),
            saga().then(STEPS.compensatable("x", FAIL, FAIL).retry(Retry.never())),
            saga().then(STEPS.pivot("x", FAIL)),
            saga().then(STEPS.retriable("x", FAIL)),
            saga().then(STEPS.await("x", Void.class, Duration.ofDays(1))),
            saga().then(STEPS.sleep("x", Duration.ofDays(1))),
            saga()
                .then(STEPS.pivot("x", SUCCEED))
                .onEnd(STEPS.retriable("end", FAIL).retry(Retry.never())));
    for (SagaBuilder<String> builder : parking) {
      SagaDefinition<String> saga = builder.build();
      for (Action action : Action.values()) {
        try (TestSagas sagas = TestSagas.open(saga)) {
          sagas.run(saga, ID, "");
          Timeline.Node step = timeline(sagas).current().orElseThrow();
          boolean isOffered =
              action == Action.CANCEL
                  ? timeline(sagas).canCancel()
                  : step.actions().contains(action);
          String fields =
              "'id':'a','why':'x','action':'%s','step':'%s'".formatted(action, step.name())
                  + (action == Action.MOVE_TIMER ? ",'until':'2026-02-01T00:00:00Z'" : "")
                  + (action == Action.TAKE_AS_DONE ? ",'text':''" : "");
          assertThat(client(sagas).act(fields, Map.of()).status())
              .as("%s of %s", action, step)
              .isEqualTo(isOffered ? 200 : 409);
        }
      }
    }
  }

  @Test
  @Tag("integration")
  void ten_thousand_different_errors_are_paged_and_a_large_payload_is_truncated() throws Exception {
    Retry retry = Retry.exponential(Duration.ofMillis(1), Duration.ofMillis(1)).attempts(10_000);
    var saga = saga().then(STEPS.retriable("ship", FAIL).retry(retry)).build();
    try (TestSagas sagas = TestSagas.open(saga)) {
      sagas.run(saga, ID, "字".repeat(100_000));
      sagas.advance(Duration.ofMinutes(1));

      assertThat(client(sagas).show("a")).hasSizeLessThan(30_000).contains("failure 10000");
      assertThat(client(sagas).show("a&end=2"))
          .hasSizeLessThan(5_000)
          .contains("字','base64':false,'truncated':true", "failure 1'");
    }
  }

  @Test
  void a_thousand_steps_fit_in_one_bounded_response() throws Exception {
    var saga =
        saga()
            .then(STEPS.sleep("delay", Duration.ofDays(1)))
            .forEach("lines", input -> List.of(input.split("")), STEPS.retriable("line", SUCCEED))
            .build();
    try (TestSagas sagas = TestSagas.open(saga)) {
      sagas.run(saga, ID, "x".repeat(998));
      assertThat(client(sagas).show("a"))
          .hasSizeLessThan(200_000)
          .contains("lines/997", "'nodesOmitted':0");
    }
  }

  @Test
  void records_of_an_unknown_format_are_listed_as_unreadable(@TempDir Path directory)
      throws Exception {
    try (var log = FileTransactionLog.open(directory)) {
      byte[] id = new ProtocolId("saga", "order", 1).encode();
      log.append(
          log.acquire("test", Duration.ofMinutes(5)),
          List.of(
              new LogRecord(
                  ID,
                  0,
                  LogRecord.Kind.BEGIN,
                  LogRecord.Force.FORCED,
                  null,
                  Set.of(),
                  Arrays.copyOf(id, id.length + 3))));
      var client = new ConsoleClient(TxConsole.builder().log("shop", log).build());
      assertThat(client.get("/api/transactions?source=shop").body()).contains("UNREADABLE");
      assertThat(client.show("a")).contains("saga record format 0");
    }
  }

  @Test
  void a_choice_shows_its_options_and_winner_but_not_the_value() throws Exception {
    var accepted = STEPS.await("accepted", String.class, Duration.ofDays(9));
    var decision = STEPS.firstOf("decision", accepted, STEPS.sleep("expired", Duration.ofDays(2)));
    var saga = saga().then(decision).build();
    try (TestSagas sagas = TestSagas.open(saga)) {
      var client =
          new ConsoleClient(
              TxConsole.builder().coordinator("shop", sagas.coordinator()::operator).build());
      sagas.run(saga, ID, "");
      sagas.run(saga, new TxId("b"), "");
      assertThat(client.show("a"))
          .contains("'kind':'CHOICE'", "'signals':['accepted'],'earliest':'expired'");

      sagas.advance(Duration.ofDays(1));
      sagas.signal(ID, decision, Winner.of(accepted, "confidential"));
      sagas.advance(Duration.ofDays(1));

      assertThat(client.show("a"))
          .contains(
              "'winner':'accepted'", "'detail':'accepted','by':'','at':'2026-01-02T00:00:00Z'")
          .doesNotContain("confidential");
      assertThat(client.show("b")).contains("'winner':'expired'");
    }
  }
}
