package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Fixture.LONG;
import static io.quorate.testsupport.Await.await;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Sql;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Receipt;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.postgresql.PGConnection;

/**
 * Pivots whose last record has a phrase that the coordinator recognizes. Each is retried after the
 * restart.
 *
 * <ul>
 *   <li>{@code job} has failed after its barrier applied, and then returned a poll: {@code still in
 *       progress behind the barrier}. Only that phrase lets its refusal count.
 *   <li>{@code commit} has lost the connection of its barrier: {@code COMMIT got no answer}. Its
 *       refusal does not count.
 *   <li>{@code payout} has parked unsent, because its lookup failed. Its API has no keys, so it can
 *       be sent only if no record counts as a request.
 * </ul>
 */
public record PivotPhrases(Backend backend) implements Store {
  private static final List<String> IDS = List.of("job", "commit", "payout");
  private static final Retry TWICE = Retry.exponential(LONG, LONG).attempts(2);

  @Override
  public void write(Fixture fixture) throws Exception {
    SagaDefinition<String> order = order(fixture);
    SagaDefinition<String> payout = payout(fixture);
    var sagas = SagaCoordinator.open(backend.log(fixture), Backend.runtime(), order, payout);
    for (String name : IDS) {
      sagas.start(name.equals("payout") ? payout : order, new TxId(name), name);
      awaitRecords(sagas, name, 2);
    }
    Transactions.resolve(sagas.operator(), "job", "pay", Resolution.Action.RETRY);
    awaitRecords(sagas, "job", 4);
    // The fsync of this start includes the lazy records before it.
    sagas.start(order, new TxId("last"), "last");
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    try (var sagas =
        SagaCoordinator.open(
            backend.log(fixture), Backend.runtime(), order(fixture), payout(fixture))) {
      for (String name : IDS) {
        var stored = sagas.operator().show(new TxId(name)).orElseThrow().standing();
        stored.branches().forEach(pay -> fixture.report(name, pay.state(), pay.detail()));
        Transactions.resolve(sagas.operator(), name, "pay", Resolution.Action.RETRY);
        fixture.report(name, "ends", Transactions.awaitOutcome(sagas, name));
      }
    }
    fixture.reportCalls();
  }

  private static void awaitRecords(SagaCoordinator sagas, String name, int count) {
    await(name)
        .until(() -> sagas.operator().show(new TxId(name)).orElseThrow().history().size() == count);
  }

  private static SagaDefinition<String> order(Fixture fixture) {
    Step.Call<String> pay =
        (call, name) -> {
          if (!fixture.isWriting) {
            return new Verdict.No("no funds");
          }
          if (name.equals("commit")) {
            return loseCommit(fixture.postgres(), call);
          }
          Receipt.APPLIED.issue(call.branch());
          return call.isRepeat()
              ? new Verdict.Ongoing(LONG)
              : new Verdict.Unknown("the mail server is down");
        };
    return SagaDefinition.named("order", 1, String.class)
        .then(Step.on(String.class).pivotCall("pay", Codec.nothing(), pay).retry(TWICE))
        .build();
  }

  /** Runs a barrier whose session is terminated between the work and its commit. */
  private static Verdict loseCommit(DataSource database, StepContext call) throws SQLException {
    Barrier barrier = Barrier.postgres();
    try (Connection other = database.getConnection()) {
      barrier.createTable(other);
    }
    return barrier.execute(
        database,
        call.branch(),
        connection -> {
          int session = connection.unwrap(PGConnection.class).getBackendPID();
          Sql.execute(database, "select pg_terminate_backend(" + session + ", 60000)");
          return new byte[0];
        });
  }

  private static SagaDefinition<String> payout(Fixture fixture) {
    Step.Call<String> send =
        (call, name) -> {
          fixture.called(name, "isRepeat", call.isRepeat());
          return new Verdict.Ok(new byte[0]);
        };
    var pay =
        Step.on(String.class)
            .externalPivot(
                "pay",
                Codec.nothing(),
                ExternalApi.defaults().withOwnClient(true),
                send,
                (call, name) -> {
                  if (fixture.isWriting) {
                    throw new IllegalStateException("the bank is down");
                  }
                  return Optional.empty();
                });
    return SagaDefinition.named("payout", 1, String.class)
        .then(pay.retryWindow(Duration.ZERO))
        .build();
  }
}
