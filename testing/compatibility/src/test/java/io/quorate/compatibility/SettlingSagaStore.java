package io.quorate.compatibility;

import static io.quorate.testsupport.Await.await;

import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/**
 * Compatibility data for sagas that were cancelled while a charge was in flight. Their process was
 * killed either while it settled the charge (repeated it to learn its result), or during the
 * subsequent refund. One saga has an ID so long that its idempotency keys are hashed.
 */
final class SettlingSagaStore implements Store {
  private static final Instant STARTED = Instant.parse("2021-03-04T05:06:07Z");
  private static final List<String> IDS =
      List.of("charged", "declined", "expired", "refunding", "order/0123456789abcdef012");

  private final Set<String> inDoubt = ConcurrentHashMap.newKeySet();

  private SagaDefinition<String> definition(Fixture fixture, int keyLifetimeDays) {
    var api =
        ExternalApi.defaults()
            .withOwnClient(true)
            .withKeyLifetime(Duration.ofDays(keyLifetimeDays))
            .withSettling(true)
            .withKeyLengthMax(34);
    var steps = Step.on(String.class);
    var pay =
        steps.compensatable(
            "pay",
            String.class,
            (call, id) -> charge(fixture, id, call.key()),
            (call, id, charge) -> {
              fixture.stallIf(true);
              fixture.called(call.key(), "refunds", call.actionKey(), charge);
            });
    var hold =
        steps.compensatable(
            "hold", (call, id) -> {}, (call, id) -> fixture.called(call.key(), "runs"));
    return SagaDefinition.named("order-" + keyLifetimeDays, 1, String.class)
        .then(hold)
        .then(pay.timeout(Fixture.LONG).external(api))
        .build();
  }

  private String charge(Fixture fixture, String id, String key) throws InterruptedException {
    if (fixture.isWriting && inDoubt.add(id)) {
      new CountDownLatch(1).await(); // The cancellation interrupts this first attempt.
    }
    fixture.stallIf(!id.equals("refunding"));
    fixture.called(key, "runs");
    if (id.equals("declined")) {
      throw new Refusal("declined");
    }
    return fixture.isWriting ? "ch_before" : "ch_after";
  }

  @Override
  public void write(Fixture fixture) throws Exception {
    var expiring = definition(fixture, 1);
    var lasting = definition(fixture, 3);
    var log = AgedSagaStore.logAt(fixture, STARTED);
    var sagas = SagaCoordinator.open(log, Backend.runtime(), expiring, lasting);
    for (String id : IDS) {
      sagas.start(id.equals("expired") ? expiring : lasting, new TxId(id), id);
      await(id).until(() -> inDoubt.contains(id));
      sagas.cancel(new TxId(id), "customer left").join();
      fixture.awaitStalled(1);
    }
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    var expiring = definition(fixture, 1);
    var lasting = definition(fixture, 3);
    try (var log = AgedSagaStore.logAt(fixture, STARTED.plus(Duration.ofDays(2)));
        var sagas = SagaCoordinator.open(log, Backend.runtime(), expiring, lasting)) {
      for (String id : IDS) {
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
