package io.quorate.compatibility;

import static io.quorate.testsupport.Await.await;

import io.quorate.core.time.Ticker;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.BarrierGc;
import io.quorate.core.tx.barrier.SqlWork;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileLogConfig;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.remote.TxHeaders;
import io.quorate.core.wal.WriteAheadLog;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.Steps;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * Compatibility data for sagas that were interrupted after a wait of 45 days. Their file log
 * records when calls became due, which actions were applied, and when an external API's idempotency
 * key was first used. Their barrier table has rows from before and after the wait.
 *
 * @param backend the database of the barrier
 */
record AgedSagaStore(Backend backend) implements Store {
  private static final Instant STARTED = Instant.parse("2021-03-04T05:06:07Z");
  private static final Instant RESUMED = STARTED.plus(Duration.ofDays(45));
  private static final Steps<String> STEPS = Step.on(String.class);
  private static final Step<String, String> APPROVAL = STEPS.await("approval", String.class);

  /** Each saga is named after the state in which {@link #write} leaves it. */
  private static final List<String> APPROVED = List.of("reserved", "paying", "expired");

  private static final List<String> CANCELLED = List.of("refunding", "refunded", "unapplied");
  private static final List<String> ALL =
      Stream.concat(APPROVED.stream(), CANCELLED.stream()).toList();

  private SagaDefinition<String> definition(Fixture fixture, DataSource database, String id) {
    // read() runs two days after the first use of the key.
    Duration keyLifetime = Duration.ofDays(id.equals("expired") ? 1 : 3);
    Step<String, Void> pay =
        STEPS.pivot(
            "pay",
            (call, input) -> {
              fixture.stallIf(true);
              fixture.called(call.key(), "runs");
            });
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
    fixture.remember(key, due);
    fixture.called(key, "due", due);
    fixture.stallIf(key.matches("(refunding|unapplied)#hold/CANCEL"));
    SqlWork<byte[]> work =
        connection -> {
          fixture.called(key, "runs");
          return new byte[0];
        };
    Verdict verdict = backend.barrier().execute(database, ref, work);
    fixture.stallIf(key.matches("reserved#reserve/TRY|refunded#hold/CANCEL"));
    return verdict;
  }

  /** Opens the file log with a fixed clock. */
  static TransactionLog logAt(Fixture fixture, Instant now) throws IOException {
    var config = FileLogConfig.defaults().withWal(Backend.smallSegments());
    var wal = WriteAheadLog.open(fixture.directory.resolve("log"), config.wal());
    return FileTransactionLog.open(
        wal, "aged", config, Ticker.system(), () -> now, Thread::startVirtualThread);
  }

  private SagaDefinition<?>[] definitions(Fixture fixture, DataSource database) {
    return ALL.stream()
        .map(id -> definition(fixture, database, id))
        .toArray(SagaDefinition<?>[]::new);
  }

  @Override
  public void write(Fixture fixture) throws Exception {
    DataSource database = backend.dataSource(fixture);
    backend.barrier().createTable(fixture.closing(database.getConnection()));
    try (var log = logAt(fixture, STARTED)) {
      for (String id : ALL) {
        var saga = definition(fixture, database, id);
        try (var sagas = SagaCoordinator.open(log, Backend.runtime(), saga)) {
          sagas.start(saga, new TxId(id), "lamp");
          WaitingSagaStore.awaitIdle(log, id, RESUMED);
        }
      }
    }
    var sagas =
        SagaCoordinator.open(
            logAt(fixture, RESUMED), Backend.runtime(), definitions(fixture, database));
    APPROVED.forEach(id -> sagas.signal(new TxId(id), APPROVAL, "by ann"));
    CANCELLED.forEach(id -> sagas.cancel(new TxId(id), "customer left").join());
    fixture.awaitStalled(ALL.size());
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    DataSource database = backend.dataSource(fixture);
    Instant cutoff = RESUMED.minus(Duration.ofDays(1));
    fixture.report("collected", BarrierGc.of(backend.barrier()).collect(database, cutoff, 100));
    try (var log = logAt(fixture, RESUMED.plus(Duration.ofDays(2)));
        var sagas = SagaCoordinator.open(log, Backend.runtime(), definitions(fixture, database))) {
      for (String id : ALL) {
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
