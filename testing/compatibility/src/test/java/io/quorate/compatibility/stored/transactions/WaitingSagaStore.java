package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Fixture.bytes;
import static io.quorate.testsupport.Await.await;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.EpochHeldException;
import io.quorate.core.tx.log.JoinableLog;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.search.TxQuery;
import io.quorate.core.tx.search.TxSummary;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.Steps;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Tagged sagas that wait for a signal, a reply or a timer. On PostgreSQL and MySQL they belong to a
 * replica of the writer. The reader has to remove that dead replica from the group before it can
 * resume the interrupted saga.
 */
public record WaitingSagaStore(Backend backend) implements Store {
  private static final Step<String, String> APPROVAL =
      Step.on(String.class).await("approval", String.class, Fixture.LONG);

  private static SagaDefinition<String> definition(Fixture fixture) {
    Steps<String> steps = Step.on(String.class);
    Step<String, Void> pack =
        steps.compensatable(
            "pack",
            (call, item) -> fixture.called(call.key(), item),
            (call, item) -> fixture.called(call.key(), call.actionKey(), item));
    Step<String, Void> check =
        steps.compensatable(
            "check",
            (call, input) -> {
              fixture.stallIf(input.equals("early"));
              fixture.called(call.key(), input);
            },
            (call, input) -> {});
    Step<String, String> coupon = steps.await("coupon", String.class, Duration.ofMillis(1));
    Step<String, String> payment =
        steps.pivotRequest(
            "payment",
            String.class,
            (call, input) ->
                fixture.called(call.key(), call.result(APPROVAL), call.result(coupon)));
    return SagaDefinition.named("approve", 4, String.class)
        .tag("customer", input -> "for-" + input)
        .forEach("item", input -> List.of(input + "-1", input + "-2"), pack)
        .then(coupon.orElse("no coupon"))
        .then(check.timeout(Fixture.LONG))
        .then(steps.sleep("timer", Fixture.LONG).when((call, input) -> input.equals("timer")))
        .then(APPROVAL)
        .then(payment.replyTimeout(Fixture.LONG))
        .build();
  }

  static SagaCoordinator open(Fixture fixture, TransactionLog log, SagaDefinition<?>... sagas)
      throws EpochHeldException {
    // read() has to wait until the lease that write() acquired has expired.
    var shared = Backend.runtime().withLease(Duration.ofSeconds(fixture.isWriting ? 3 : 300));
    return fixture.closing(
        log instanceof JoinableLog joinable
            ? SagaCoordinator.share(joinable, shared, sagas)
            : SagaCoordinator.open(log, Backend.runtime(), sagas));
  }

  /** Waits until the saga has nothing to do for a long time, and returns when that time ends. */
  static Instant awaitIdle(TransactionLog log, String id, Instant after) {
    return await(id)
        .until(() -> log.head(new TxId(id)).orElseThrow().due(), due -> due.isAfter(after));
  }

  @Override
  public void write(Fixture fixture) throws Exception {
    TransactionLog log = backend.log(fixture);
    var saga = definition(fixture);
    SagaCoordinator sagas = open(fixture, log, saga);
    Instant soon = log.now().plus(Fixture.LONG.dividedBy(2));
    for (String id : List.of("signal", "timer", "reply")) {
      sagas.start(saga, new TxId(id), id);
      Instant due = awaitIdle(log, id, soon);
      if (id.equals("reply")) {
        sagas.signal(new TxId(id), APPROVAL, "by ann");
        awaitIdle(log, id, due);
      }
    }
    sagas.start(saga, new TxId("early"), "early");
    fixture.awaitStalled(1);
    sagas.signal(new TxId("early"), APPROVAL, "by bob");
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    TransactionLog log = backend.log(fixture);
    SagaCoordinator sagas = open(fixture, log, definition(fixture));
    Instant soon = log.now().plus(Fixture.LONG.dividedBy(2));
    awaitIdle(log, "early", soon);
    for (String id : List.of("signal", "timer", "reply")) {
      for (TxSummary found : sagas.find(TxQuery.all().tag("customer", "for-" + id), 10)) {
        fixture.report(found.id().value(), found.tags(), "until", found.head().due());
      }
    }
    fixture.reportFailure("same signal", () -> sagas.signal(new TxId("reply"), APPROVAL, "by ann"));
    fixture.reportFailure(
        "other signal", () -> sagas.signal(new TxId("reply"), APPROVAL, "by eve"));
    sagas.reply("reply#payment/TRY", new Verdict.Ok(bytes("paid")));
    Transactions.reportEnded(fixture, sagas.operator(), "reply");
    sagas.cancel(new TxId("timer"), "customer left").join();
    Transactions.reportEnded(fixture, sagas.operator(), "timer");
    sagas.signal(new TxId("signal"), APPROVAL, "by cid");
    fixture.awaitCalls(5);
    fixture.reportCalls();
  }
}
