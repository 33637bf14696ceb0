package io.quorate.compatibility.stored.transactions;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.BarrierGc;
import io.quorate.core.tx.barrier.SqlWork;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.remote.TxHeaders;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.Steps;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.sql.DataSource;

/**
 * Sagas that were interrupted after a wait of 45 days. Their file log records when calls became
 * due, which actions were applied, and when an external API's idempotency key was first used. Their
 * barrier table has rows from before and after the wait.
 *
 * @param backend the database of the barrier
 */
public record AgedSagaStore(Backend backend) implements Store {
  private static final Instant STARTED = Instant.parse("2021-03-04T05:06:07Z");
  private static final Instant RESUMED = STARTED.plus(Duration.ofDays(45));
  private static final Steps<String> STEPS = Step.on(String.class);
  private static final Step<String, String> APPROVAL = STEPS.await("approval", String.class);

  /** Each saga is named after the state in which it was left. */
  private static final List<String> ALL =
      List.of("reserved", "paying", "expired", "refunding", "refunded", "unapplied");

  private SagaDefinition<String> definition(Fixture fixture, DataSource database, String id) {
    // read() runs two days after the first use of the key.
    Duration keyLifetime = Duration.ofDays(id.equals("expired") ? 1 : 3);
    Step<String, Void> pay =
        STEPS.pivot("pay", (call, input) -> fixture.called(call.key(), "runs"));
    var api = ExternalApi.defaults().withOwnClient(true).withKeyLifetime(keyLifetime);
    return SagaDefinition.named(id, 1, String.class)
        .then(step(fixture, database, "hold"))
        .then(APPROVAL)
        .then(step(fixture, database, "reserve").guarded())
        .then(pay.timeout(Fixture.LONG).external(api))
        .build();
  }

  private Step<String, Void> step(Fixture fixture, DataSource database, String name) {
    return STEPS
        .compensatableCall(
            name,
            Codec.nothing(),
            (call, input) -> execute(fixture, database, call.branch()),
            (call, input, result) -> execute(fixture, database, call.branch()))
        .timeout(Fixture.LONG);
  }

  private Verdict execute(Fixture fixture, DataSource database, BranchRef ref) {
    String key = ref.key();
    if (key.equals("unapplied#hold/TRY")) {
      return new Verdict.Ok(new byte[0]);
    }
    String due = TxHeaders.render(ref).getOrDefault("Tx-Due", "none");
    fixture.called(key, "due", due);
    SqlWork<byte[]> work =
        connection -> {
          fixture.called(key, "runs");
          return new byte[0];
        };
    return backend.barrier().execute(database, ref, work);
  }

  private SagaDefinition<?>[] definitions(Fixture fixture, DataSource database) {
    return ALL.stream()
        .map(id -> definition(fixture, database, id))
        .toArray(SagaDefinition<?>[]::new);
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    DataSource database = backend.dataSource(fixture);
    Instant cutoff = RESUMED.minus(Duration.ofDays(1));
    fixture.report("collected", BarrierGc.of(backend.barrier()).collect(database, cutoff, 100));
    try (var log = Backend.fileLog(fixture, () -> RESUMED.plus(Duration.ofDays(2)));
        var sagas = SagaCoordinator.open(log, Backend.runtime(), definitions(fixture, database))) {
      for (String id : ALL) {
        fixture.report(id, Transactions.awaitOutcome(sagas, id));
      }
    }
    fixture.reportCalls();
  }
}
