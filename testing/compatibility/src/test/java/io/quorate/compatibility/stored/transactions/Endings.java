package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Readers.TIMEOUT;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.search.TxQuery;
import io.quorate.core.tx.search.TxSummary;
import io.quorate.saga.Migration;
import io.quorate.saga.SagaBuilder;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import io.quorate.saga.Steps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Sagas with each kind of end record, for {@code undone()} and {@code input}. The search inspects
 * the bytes of these records without decoding them, so it needs a test of its own.
 */
public record Endings(Backend backend) implements Store {
  private static final Steps<String> STEPS = Step.on(String.class);
  private static final Step<String, String> APPROVAL =
      STEPS.await("approval", String.class, Duration.ofDays(1));
  static final SagaDefinition<String> SECOND =
      order(2)
          .migrate(
              Migration.<String>from(1)
                  .input(Codec.string(), Codec.string(), input -> input + " v2")
                  .keep("hold", "approval", "pay"))
          .build();

  private static SagaBuilder<String> order(int version) {
    var hold = STEPS.compensatable("hold", (call, input) -> {}, (call, input) -> {});
    return SagaDefinition.named("order", version, Codec.string())
        .tag("kind", input -> input.startsWith("tagged") ? "tagged" : null)
        .then(
            hold.lock(
                input -> input.contains("lamp") ? "lamp" : input.replace(' ', '-'), Duration.ZERO))
        .then(APPROVAL.when((call, input) -> input.contains("waits")))
        .then(STEPS.pivot("pay", Endings::pay).retry(Retry.never()).timeout(TIMEOUT));
  }

  private static void pay(StepContext call, String input) {
    if (input.contains("declined")) {
      throw new Refusal("declined");
    }
    if (input.contains("fails")) {
      throw new IllegalStateException("unavailable");
    }
  }

  /** Returns the IDs on all pages of a query, with two sagas on a page. */
  static List<String> find(SagaCoordinator sagas, TxQuery query) {
    List<String> ids = new ArrayList<>();
    List<TxSummary> page = sagas.find(query, 2);
    for (; !page.isEmpty(); page = sagas.find(query.after(page.getLast()), 2)) {
      page.forEach(each -> ids.add(each.id().value()));
    }
    return ids;
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    TransactionLog log =
        backend == Backend.FILE
            ? Logs.open(backend, fixture, true)
            : fixture.closing(JdbcTransactionLog.open(Logs.config(fixture.postgres()).build()));
    try (var sagas = SagaCoordinator.open(log, Logs.RUNTIME, SECOND)) {
      fixture.report("undone: " + find(sagas, TxQuery.all().undone()));
      fixture.report(
          "undone and tagged: " + find(sagas, TxQuery.all().undone().tag("kind", "tagged")));
      for (String id : find(sagas, TxQuery.all())) {
        Outcome<?> outcome = sagas.outcome(new TxId(id)).get();
        String input = sagas.input(SECOND, new TxId(id)).get();
        fixture.report(
            "%s is %s, with the input '%s'"
                .formatted(id, outcome.getClass().getSimpleName(), input));
      }
    }
  }
}
