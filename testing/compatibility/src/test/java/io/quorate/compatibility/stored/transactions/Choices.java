package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Readers.get;
import static io.quorate.compatibility.stored.Readers.waitUntil;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.machine.RequestRefusedException;
import io.quorate.core.tx.search.TransactionSearch;
import io.quorate.core.tx.search.TxQuery;
import io.quorate.core.tx.search.TxSummary;
import io.quorate.saga.Migration;
import io.quorate.saga.SagaBuilder;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import io.quorate.saga.Steps;
import io.quorate.saga.Winner;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import javax.sql.DataSource;

/**
 * Sagas with a namespace (fact 20), a computed list (21), a choice (22), a moved timer (23), an
 * abandonment (24), record times, and a step that was renamed while it was unfinished.
 */
public final class Choices implements Store {
  /** The time of the writer's log. A log's time never goes back, so no wait has ended. */
  static final Instant WRITTEN = Instant.parse("2100-01-01T00:00:00Z");

  private static final Duration YEARS = Duration.ofDays(3_000);
  private static final Duration HOUR = Duration.ofHours(1);
  private final Map<String, String> received = new ConcurrentSkipListMap<>();
  private final Steps<String> steps = Step.on(String.class);
  private final Step<String, String> accept = steps.await("accept", String.class);
  private final Step<String, String> decline = steps.await("decline", String.class);
  private final Step<String, Winner> answer =
      steps.firstOf("answer", accept, decline, steps.sleep("expire", YEARS));
  private final Step<String, Void> date = steps.sleepUntil("date", (c, in) -> WRITTEN.plus(YEARS));

  /** Computes a different list and has no namespace, so both must come from the log. */
  private final SagaDefinition<String> order =
      SagaDefinition.named("order", 1, String.class)
          .tag("customer", in -> in)
          .forEachComputed("line", this::lines, held("reserve").parallelism(2))
          .then(answer)
          .then(date)
          .then(
              steps.pivot("ship", (call, in) -> receive(call, call.result(answer).valueOf(accept))))
          .build();

  private final SagaDefinition<String> renamed =
      lease(2, "keep")
          .migrate(Migration.<String>from(1).rename("hold", "keep").keep("date"))
          .build();

  private final Backend backend;

  /** Creates the reader for a log on that backend. */
  public Choices(Backend backend) {
    this.backend = backend;
  }

  private List<String> lines(StepContext call, String in) {
    return List.of("computed again");
  }

  private Step<String, Void> held(String name) {
    return steps.compensatable(name, this::receive, this::receive).timeout(HOUR);
  }

  private SagaBuilder<String> lease(int version, String first) {
    return SagaDefinition.named("lease", version, String.class)
        .then(held(first).lock(in -> "flat of " + in))
        .then(date);
  }

  private void receive(StepContext call, Object payload) {
    received.put(call.key(), payload.toString());
  }

  private SagaCoordinator start(TransactionLog log, SagaDefinition<?>... all) throws Exception {
    var config =
        Logs.RUNTIME.withCloseWait(Duration.ofSeconds(2)).withLease(Duration.ofSeconds(60));
    SagaCoordinator sagas =
        log instanceof JdbcTransactionLog shared
            ? SagaCoordinator.share(shared, config, all)
            : SagaCoordinator.open(log, config, all);
    waitUntil("the coordinator holds the log", sagas::holdsLog);
    return sagas;
  }

  static void awaitWaiting(SagaCoordinator sagas, String name, String step) throws Exception {
    TxId id = new TxId(name);
    waitUntil(
        name + " waits for " + step,
        () ->
            sagas.outcome(id).orElseThrow() instanceof Outcome.Pending<?> pending
                && pending.waitingFor().contains(step));
  }

  /** Reports the stored state of every saga. */
  private static void reportStored(TransactionLog log, Fixture fixture) throws Exception {
    TransactionSearch search = TransactionSearch.of(log);
    for (TxSummary each : search.find(TxQuery.all(), 100)) {
      TxHead head = each.head();
      fixture.report(
          "%s is %s, due %s, %s".formatted(each.id(), head.status(), head.due(), each.tags()));
    }
    for (var used : search.inventory()) {
      var saga = used.definition();
      fixture.report(
          "%s %d has %d unfinished".formatted(saga.name(), saga.version(), used.unfinished()));
    }
    var query = TxQuery.all().definition("order").tag("customer", "\u00c9mile");
    fixture.report("a search finds " + search.find(query, 9).stream().map(TxSummary::id).toList());
  }

  /** Ends every wait, and reports the outcomes and the calls to the participants. */
  private void finish(SagaCoordinator sagas, Fixture fixture) throws Exception {
    for (String id : List.of("choosing", "chosen", "moved")) {
      try {
        sagas.signal(new TxId(id), answer, Winner.of(decline, "after the kill"));
        fixture.report(id + " takes a signal");
      } catch (RequestRefusedException refused) {
        fixture.report(id + " refuses another option");
      }
      awaitWaiting(sagas, id, "date");
      sagas.operator().moveTimer(new TxId(id), "date", WRITTEN, "bob", "T-92");
    }
    awaitWaiting(sagas, "list", "answer");
    awaitWaiting(sagas, "renamed", "date");
    get(sagas.cancel(new TxId("list"), "customer left"));
    get(sagas.cancel(new TxId("renamed"), "customer left"));
    waitUntil("all sagas end", () -> sagas.operator().unfinished(9).isEmpty());
    for (TxSummary each : sagas.find(TxQuery.all(), 100)) {
      Outcome<?> outcome = sagas.outcome(each.id()).orElseThrow();
      fixture.report(each.id() + " ends " + outcome.getClass().getSimpleName());
    }
    received.forEach((key, payload) -> fixture.report(key + ": " + payload));
  }

  /** Creates no table: those of the release must suffice for the features that it had. */
  @Override
  public void read(Fixture fixture) throws Exception {
    if (backend == Backend.MYSQL) {
      reportBarrier(fixture.mysql(), fixture);
    }
    TransactionLog log = Logs.open(backend, fixture, false);
    reportStored(log, fixture);
    try (SagaCoordinator sagas = start(log, order, renamed)) {
      finish(sagas, fixture);
    }
  }

  private static void reportBarrier(DataSource mysql, Fixture fixture) throws Exception {
    Instant began = Instant.parse("2026-12-30T12:15:20.859498Z"); // As in the stored row.
    for (String id : List.of("tried", "cancelled")) {
      var ref = new BranchRef(new TxId(id), "hold", Phase.TRY, 1, new Epoch("shop", 1), began);
      Verdict verdict =
          Barrier.mysql().execute(mysql, ref, connection -> "run again".getBytes(UTF_8));
      String got =
          verdict instanceof Verdict.Ok(byte[] stored)
              ? new String(stored, UTF_8)
              : verdict.getClass().getSimpleName();
      fixture.report("a try of " + id + " gets: " + got);
    }
  }
}
