package io.quorate.compatibility;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/**
 * Compatibility data for sagas with the mark of a queued action. Their charges go to an API that
 * ignores idempotency keys, so only the mark shows that one has not been sent. When their process
 * was killed, one charge had left the queue and was in flight, one had been cancelled in the queue,
 * and two were still waiting. The deadline of one of those has passed before they are read.
 */
final class QueuedSagaStore implements Store {
  private static final Instant STARTED = Instant.parse("2021-03-04T05:06:07Z");

  /** In the order in which they join the queue. */
  private static final List<String> QUEUED = List.of("sent", "waiting", "expired", "cancelled");

  /** The saga that occupies the step's only slot until all the others are queued. */
  private static final String FIRST = "first";

  private final CountDownLatch slotTaken = new CountDownLatch(1);
  private final CountDownLatch allQueued = new CountDownLatch(1);

  /** The two definitions share their steps, and therefore the slot. */
  private record Definitions(SagaDefinition<String> lasting, SagaDefinition<String> expiring) {}

  private Definitions definitions(Fixture fixture) {
    var steps = Step.on(String.class);
    var hold =
        steps
            .compensatable(
                "hold",
                (call, id) -> {},
                (call, id) -> {
                  fixture.stallIf(true);
                  fixture.called(call.key(), "runs");
                })
            .timeout(Fixture.LONG);
    var pay =
        steps
            .compensatable(
                "pay",
                (call, id) -> charge(fixture, id, call.key()),
                (call, id) -> fixture.called(call.key(), "runs"))
            .timeout(Fixture.LONG)
            .atMost(1)
            .external(ExternalApi.defaults().withOwnClient(true));
    return new Definitions(
        SagaDefinition.named("lasting", 1, String.class).then(hold).then(pay).build(),
        SagaDefinition.named("expiring", 1, String.class)
            .then(hold)
            .then(pay)
            .deadline(Duration.ofDays(1))
            .build());
  }

  private void charge(Fixture fixture, String id, String key) throws InterruptedException {
    if (fixture.isWriting && id.equals(FIRST)) {
      slotTaken.countDown();
      allQueued.await();
      return;
    }
    fixture.stallIf(true);
    fixture.called(key, "runs");
  }

  private static boolean hasMark(TransactionLog log, String id) {
    return log.read(new TxId(id)).stream()
        .anyMatch(record -> new String(record.body(), UTF_8).contains("(no: it is queued)"));
  }

  @Override
  public void write(Fixture fixture) throws Exception {
    Definitions orders = definitions(fixture);
    var log = AgedSagaStore.logAt(fixture, STARTED);
    var sagas = SagaCoordinator.open(log, Backend.runtime(), orders.lasting, orders.expiring);
    var first = sagas.runAsync(orders.lasting, new TxId(FIRST), FIRST);
    slotTaken.await();
    for (String id : QUEUED) {
      sagas.start(id.equals("expired") ? orders.expiring : orders.lasting, new TxId(id), id);
      await(id).until(() -> hasMark(log, id));
    }
    sagas.cancel(new TxId("cancelled"), "customer left").join();
    fixture.awaitStalled(1); // The compensation of its first step.
    allQueued.countDown();
    first.join();
    fixture.awaitStalled(1); // The charge of "sent".
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    Definitions orders = definitions(fixture);
    try (var log = AgedSagaStore.logAt(fixture, STARTED.plus(Duration.ofDays(2)));
        var sagas = SagaCoordinator.open(log, Backend.runtime(), orders.lasting, orders.expiring)) {
      for (String id : QUEUED) {
        var outcome =
            await(id)
                .until(
                    () -> sagas.outcome(new TxId(id)).orElseThrow(),
                    found -> !(found instanceof Outcome.Pending));
        fixture.report(id, outcome.getClass().getSimpleName());
      }
    }
    fixture.reportCalls();
  }
}
