package io.quorate.compatibility.stored.transactions;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.BarrierGc;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.remote.TxHeaders;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import io.quorate.saga.Steps;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import javax.sql.DataSource;

/**
 * Sagas that waited 45 days, and their barrier in H2: due times, applied actions, the times of the
 * rows, and the first use of an external key (fact 25). Their clock is in 2020, because the
 * barrier's cleanup accepts only times in the past. None of them is still waiting.
 */
public final class AgedSagas implements Store {
  private static final Instant STARTED = Instant.parse("2020-01-01T00:00:00Z");
  private static final Instant WOKEN = STARTED.plus(Duration.ofDays(45));
  private static final Duration HOUR = Duration.ofHours(1);

  private static final List<String> IDS =
      List.of("charging", "expired", "refunded", "refunding", "reserved", "skipped");

  private final Steps<String> steps = Step.on(String.class);
  private final Step<String, String> approval = steps.await("approval", String.class);
  private final Set<String> received = new ConcurrentSkipListSet<>();
  private DataSource source;

  private SagaDefinition<String> order(String name, Duration keyLifetime) {
    var api = ExternalApi.defaults().withOwnClient(true).withKeyLifetime(keyLifetime);
    return SagaDefinition.named(name, 1, String.class)
        .then(held("hold"))
        .then(approval)
        .then(held("reserve").guarded())
        .then(steps.pivot("pay", this::pay).timeout(HOUR).external(api))
        .build();
  }

  private Step<String, Void> held(String name) {
    return steps
        .compensatableCall(name, Codec.nothing(), (c, in) -> call(c), (c, in, result) -> call(c))
        .timeout(HOUR);
  }

  private Verdict call(StepContext call) {
    if (call.key().equals("skipped#hold/TRY")) {
      return new Verdict.Ok(new byte[0]);
    }
    received.add(call.key() + " has Tx-Due: " + TxHeaders.render(call.branch()).get("Tx-Due"));
    return Barrier.h2().execute(source, call.branch(), connection -> work(call));
  }

  private void pay(StepContext call, String in) {
    work(call);
  }

  private byte[] work(StepContext call) {
    received.add(call.key() + " does its work");
    return new byte[0];
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    source = Logs.h2(fixture.directory);
    // One key is valid for ten more days, and one expired ten days ago, if both count from WOKEN.
    Duration age = Duration.between(WOKEN, Instant.now());
    var order = order("order", age.plusDays(10));
    var brief = order("brief", age.minusDays(10));
    try (var open = source.getConnection();
        var log = FileTransactionLog.open(fixture.directory.resolve("log"), Logs.FILES)) {
      int deleted = BarrierGc.of(Barrier.h2()).collect(source, age.plus(HOUR), 99);
      fixture.report("a cleanup deletes " + deleted + " rows");
      try (var sagas = SagaCoordinator.open(log, Logs.RUNTIME, order, brief)) {
        for (String name : IDS) {
          fixture.report(name, "ends", Transactions.awaitOutcome(sagas, name));
        }
      }
    }
    received.forEach(fixture::report);
  }
}
