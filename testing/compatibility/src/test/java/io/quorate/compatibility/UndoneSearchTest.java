package io.quorate.compatibility;

import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.transactions.TwoPhaseStore;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.search.TransactionSearch;
import io.quorate.core.tx.search.TxQuery;
import io.quorate.core.tx.search.TxSummary;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.Steps;
import io.quorate.tcc.Participant;
import io.quorate.tcc.TccConfig;
import io.quorate.tcc.TccCoordinator;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@link TxQuery#undone} agrees with the outcomes of sagas, on every log and for every ending. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class UndoneSearchTest {
  private static final Steps<String> STEPS = Step.on(String.class);
  private static final TxQuery UNDONE = TxQuery.all().undone();

  /** The input determines how the saga ends. Its result ends like the fact of an undone saga. */
  private static final SagaDefinition<String> ORDER =
      SagaDefinition.named("order", 1, String.class)
          .tag("kind", input -> input.split("-", -1)[0])
          .then(
              STEPS
                  .compensatable(
                      "reserve", (call, input) -> {}, (call, input) -> failIf(input, "unreleased"))
                  .undoRetry(Retry.never()))
          .then(
              STEPS
                  .pivot(
                      "charge",
                      Codec.string(),
                      (call, input) -> {
                        failIf(input, "parked");
                        if (input.contains("declined")) {
                          throw new Refusal("declined");
                        }
                        return "x".repeat(20_000) + "\14\0";
                      })
                  .retry(Retry.never()))
          .build();

  @TempDir Path directory;

  private static void failIf(String input, String word) {
    if (input.contains(word)) {
      throw new IllegalStateException("unavailable");
    }
  }

  /** Holds a lock while it waits. Another saga is refused at its start, or skips both steps. */
  private static SagaDefinition<String> waiting(String name, Duration deadline) {
    var hold = STEPS.compensatable("hold", (call, input) -> {}, (call, input) -> {});
    var approval = STEPS.await("approval", String.class, Duration.ofDays(1));
    return SagaDefinition.named(name, 1, String.class)
        .tag("kind", input -> input.startsWith("tagged") ? "tagged" : null)
        .then(hold.lock(input -> name, Duration.ZERO).when((call, input) -> !input.equals("empty")))
        .then(approval.when((call, input) -> !input.equals("empty")))
        .deadline(deadline)
        .build();
  }

  private static void runOtherProtocols(Fixture fixture, TransactionLog log) throws Exception {
    var stock =
        Participant.named("stock", Codec.string(), Codec.bytes())
            .calls((ref, input) ->
                input.equals("no") && ref.phase() == Phase.TRY
                    ? new Verdict.No("sold out")
                    : new Verdict.Ok(new byte[] {12, 0}));
    var config = TccConfig.defaults().withRuntime(Backend.runtime());
    try (var tcc = TccCoordinator.open(log, config, stock)) {
      assertThat(tcc.run(new TxId("tcc-yes"), Fixture.LONG, stock.with("yes")))
          .isInstanceOf(Outcome.Done.class);
      assertThat(tcc.run(new TxId("tcc-no"), Fixture.LONG, stock.with("no")))
          .isInstanceOf(Outcome.Undone.class);
      await().until(() -> tcc.operator().unfinished(1).isEmpty());
    }
    var banks = TwoPhaseStore.participants(fixture);
    try (var twoPhase = TwoPhaseStore.open(log, banks)) {
      var tx = twoPhase.begin();
      for (var bank : banks) {
        try (var statement = tx.connection(bank).createStatement()) {
          statement.execute("create table " + bank.name() + " (cents int)");
        }
      }
      assertThat(tx.commit()).isInstanceOf(Outcome.Done.class);
      await().until(() -> twoPhase.operator().unfinished(1).isEmpty());
    }
  }

  private static void runSagas(TransactionLog log) throws Exception {
    var slow = waiting("slow", Fixture.LONG);
    var expiring = waiting("expiring", Duration.ofMillis(50));
    try (var sagas = SagaCoordinator.open(log, Backend.runtime(), ORDER, slow, expiring)) {
      for (String id :
          List.of(
              "done",
              "declined-1",
              "declined-2",
              "declined-unreleased",
              "declined-unreleased-abandoned",
              "parked",
              "parked-abandoned",
              "parked-done",
              "parked-undone")) {
        sagas.runAsync(ORDER, new TxId(id), id).join();
      }
      sagas.operator().takeAsDone(new TxId("parked-done"), "charge", new byte[0], "on-call", "ok");
      var undo = new Resolution("charge", Resolution.Action.TAKE_AS_UNDONE, "on-call", "no charge");
      sagas.operator().resolve(new TxId("parked-undone"), undo);
      sagas.start(expiring, new TxId("expired"), "expired");
      sagas.start(slow, new TxId("cancelled"), "cancelled");
      sagas.cancel(new TxId("cancelled"), "changed plans").join();
      await().until(() -> isUndone(sagas, "cancelled"));
      sagas.start(slow, new TxId("running"), "running");
      for (String id : List.of("locked-out", "tagged-locked-out", "empty")) {
        sagas.runAsync(slow, new TxId(id), id).join();
      }
      var open = Set.of(TxHead.Status.OPEN);
      await().until(() -> sagas.operator().list(open, null, 2).size() == 1);
    }
    try (var sagas = SagaCoordinator.open(log, Backend.runtime(), slow)) {
      for (String id : List.of("parked-abandoned", "declined-unreleased-abandoned")) {
        sagas.operator().abandon(new TxId(id), "on-call", "obsolete");
      }
    }
  }

  private static boolean isUndone(SagaCoordinator sagas, String id) {
    return sagas.outcome(new TxId(id)).orElseThrow() instanceof Outcome.Undone;
  }

  /** Returns the IDs on all pages of a query. */
  private static List<String> find(TransactionLog log, TxQuery query, int limit) {
    TransactionSearch search = TransactionSearch.of(log);
    List<String> ids = new ArrayList<>();
    List<TxSummary> page = search.find(query, limit);
    for (; page.size() == limit; page = search.find(query.after(page.getLast()), limit)) {
      page.forEach(each -> ids.add(each.id().value()));
    }
    page.forEach(each -> ids.add(each.id().value()));
    return ids;
  }

  @Tag("extended")
  @ParameterizedTest
  @EnumSource
  void it_matches_exactly_the_undone_sagas_with_any_filter_and_page_size(Backend backend)
      throws Exception {
    try (var fixture = Fixture.empty(directory)) {
      TransactionLog log = backend.log(fixture);
      runOtherProtocols(fixture, log);
      runSagas(log);
      var sagas = fixture.closing(SagaCoordinator.open(log, Backend.runtime(), ORDER));
      List<String> undone =
          TransactionSearch.of(log).find(TxQuery.all(), 100).stream()
              .filter(each -> requireNonNull(each.definition()).family().equals("saga"))
              .filter(each -> each.head().status() == TxHead.Status.ENDED)
              .map(each -> each.id().value())
              .filter(id -> isUndone(sagas, id))
              .toList();
      assertThat(undone)
          .containsExactly(
              "cancelled",
              "declined-1",
              "declined-2",
              "expired",
              "locked-out",
              "parked-undone",
              "tagged-locked-out");

      Instant middle = log.head(new TxId("parked")).orElseThrow().startedAt();
      for (TxQuery query :
          List.of(
              TxQuery.all(),
              TxQuery.all().definition("order"),
              TxQuery.all().definition("tcc", "transaction"),
              TxQuery.all().tag("kind", "declined"),
              TxQuery.all().tag("kind", "tagged").definition("slow"),
              TxQuery.all().statuses(Set.of(TxHead.Status.ENDED)),
              TxQuery.all().statuses(Set.of(TxHead.Status.OPEN, TxHead.Status.PARKED)),
              TxQuery.all().startedBefore(middle),
              TxQuery.all().startedFrom(middle).definition("slow"))) {
        List<String> expected = find(log, query, 100).stream().filter(undone::contains).toList();
        for (int limit : new int[] {1, 2, 100}) {
          assertThat(find(log, query.undone(), limit)).as("%s", query).isEqualTo(expected);
        }
      }
      assertThat(sagas.operator().retryAll(UNDONE, "on-call", "none is parked")).isZero();
    }
  }
}
