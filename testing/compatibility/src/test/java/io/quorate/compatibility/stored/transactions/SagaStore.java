package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Fixture.bytes;
import static io.quorate.testsupport.Await.await;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.runtime.Operator;
import io.quorate.core.tx.search.TransactionSearch;
import io.quorate.core.tx.search.TxQuery;
import io.quorate.saga.Migration;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.SagaResults;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import io.quorate.saga.Steps;
import java.time.Duration;
import java.util.List;

/** Sagas that have ended, are parked, were migrated, or were interrupted in either direction. */
public record SagaStore(Backend backend) implements Store {
  record Order(String sku, long cents) {}

  record Receipt(String shelf, int number) {}

  private static final Retry TWICE =
      Retry.exponential(Duration.ofMillis(1), Duration.ofMillis(1)).attempts(2);

  /** Version 3 renames the first step. The ID of a saga determines how its steps behave. */
  private static SagaDefinition<Order> definition(Fixture fixture, int version) {
    Steps<Order> steps = Step.on(Order.class);
    Step<Order, Receipt> hold =
        steps.compensatable(
            version == 2 ? "reserve" : "hold",
            Receipt.class,
            (call, order) -> {
              fixture.called(call.key(), order);
              return new Receipt("shelf of " + order.sku(), 17);
            },
            (call, order, held) -> {
              fixture.stallIf(is(call, "backward"));
              fixture.called(call.key(), call.actionKey(), order, held, call.branch().startedAt());
            });
    Step<Order, Void> charge =
        steps.pivot(
            "charge",
            (call, order) -> {
              fixture.stallIf(is(call, "forward"));
              fixture.called(call.key(), order, call.result(hold));
              if (is(call, "undone") || is(call, "backward")) {
                throw new Refusal("card declined");
              }
            });
    Step<Order, String> ship =
        steps.retriableCall(
            "ship",
            Codec.string(),
            (call, order) -> {
              fixture.called(call.key(), order, call.result(hold));
              if (fixture.isWriting && !is(call, "done")) {
                return is(call, "hazard")
                    ? new Verdict.Conflict("recalled")
                    : new Verdict.Unknown("no truck");
              }
              return new Verdict.Ok(bytes("parcel of " + order.sku()));
            });
    var builder =
        SagaDefinition.named("order", version, Order.class)
            .then(hold.timeout(Fixture.LONG).lock(Order::sku))
            .then(charge.timeout(Fixture.LONG))
            .then(ship.timeout(Fixture.LONG).retry(TWICE))
            .deadline(Fixture.LONG);
    var migration = Migration.<Order>from(2).rename("reserve", "hold").keep("charge", "ship");
    return (version == 2 ? builder : builder.migrate(migration)).build();
  }

  private static boolean is(StepContext call, String id) {
    return call.tx().value().equals(id);
  }

  @Override
  public void write(Fixture fixture) throws Exception {
    TransactionLog log = backend.log(fixture);
    var old = definition(fixture, 2);
    try (var sagas = SagaCoordinator.open(log, Backend.runtime(), old)) {
      sagas.runAsync(old, new TxId("migrated"), new Order("sofa", 100)).join();
    }
    var saga = definition(fixture, 3);
    var sagas = SagaCoordinator.open(log, Backend.runtime(), saga);
    Transactions.resolve(sagas.operator(), "migrated", "ship", Resolution.Action.RETRY);
    await().until(() -> !sagas.operator().parked(1).isEmpty());
    sagas.runAsync(saga, new TxId("done"), new Order("lamp", 200)).join();
    sagas.runAsync(saga, new TxId("undone"), new Order("desk", 300)).join();
    sagas.runAsync(saga, new TxId("hazard"), new Order("vase", 400)).join();
    var unused = sagas.runAsync(saga, new TxId("backward"), new Order("rug", 500));
    fixture.awaitStalled(1);
    unused = sagas.runAsync(saga, new TxId("forward"), new Order("bed", 600));
    fixture.awaitStalled(1);
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    var saga = definition(fixture, 3);
    TransactionLog log = backend.log(fixture);
    TransactionSearch.of(log)
        .find(TxQuery.all().undone(), 10)
        .forEach(found -> fixture.report("found as undone:", found.id().value()));
    var sagas = fixture.closing(SagaCoordinator.open(log, Backend.runtime(), saga));
    Operator operator = sagas.operator();
    for (String id : List.of("done", "undone", "backward", "forward")) {
      Transactions.reportEnded(fixture, operator, id);
    }
    Transactions.report(fixture, operator, "hazard");
    Transactions.report(fixture, operator, "migrated");
    operator.resolve(
        new TxId("migrated"), new Resolution("ship", Resolution.Action.RETRY, "bob", "repaired"));
    await().until(() -> operator.show(new TxId("migrated")).orElseThrow().isEnded());
    if (sagas.run(saga, new TxId("done"), new Order("lamp", 200))
        instanceof Outcome.Done<SagaResults> done) {
      saga.steps().forEach(step -> fixture.report("result", step.name(), done.value().of(step)));
    }
    fixture.reportCalls();
  }
}
