package io.quorate.compatibility;

import static io.quorate.compatibility.Fixture.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.HeldBranch;
import io.quorate.core.tx.barrier.HeldBranches;
import io.quorate.core.tx.barrier.SqlWork;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import javax.sql.DataSource;

/**
 * Compatibility data for the optional indexes of the transaction log and the barrier table. An
 * earlier release creates them from its own SQL scripts in {@link #write}, and the current release
 * uses them in {@link #read}.
 *
 * <p>The indexed rows are a saga that no replica owns, a saga whose replica has died, and a branch
 * that was reserved but neither confirmed nor cancelled.
 */
record IndexStore(Backend backend) implements Store {
  private SagaDefinition<String> definition(Fixture fixture, String name) {
    Step.Work<String> hold =
        (call, input) -> {
          SqlWork<byte[]> work =
              connection -> {
                fixture.called(call.key(), input);
                return bytes(input);
              };
          backend.barrier().execute(backend.dataSource(fixture), call.branch(), work);
          fixture.stallIf(true);
        };
    return SagaDefinition.named(name, 1, String.class)
        .then(Step.on(String.class).retriable("hold", hold).timeout(Fixture.LONG).guarded())
        .build();
  }

  @Override
  public void write(Fixture fixture) throws Exception {
    DataSource database = backend.dataSource(fixture);
    TransactionLog log = backend.log(fixture);
    JdbcTransactionLog.createPollingIndex(database, "tx_");
    Connection connection = fixture.closing(database.getConnection());
    backend.barrier().createTable(connection);
    String script =
        "/META-INF/quorate/sql/barrier/" + backend.name().toLowerCase(Locale.ROOT) + "-held.sql";
    try (var in = requireNonNull(Barrier.class.getResourceAsStream(script), script);
        var statement = connection.createStatement()) {
      statement.execute(new String(in.readAllBytes(), UTF_8));
    }
    Instant started = Instant.parse("2024-05-06T07:08:09Z");
    var orphan =
        new BranchRef(new TxId("orphan"), "stock", Phase.TRY, 3, new Epoch("shop", 42), started);
    backend.barrier().execute(database, orphan, c -> bytes("desk"));

    // Creates a saga without an owner: it is started inside an open database transaction, and the
    // only replica that could run it is closed before that transaction commits.
    var unowned = definition(fixture, "unowned");
    connection.setAutoCommit(false);
    try (var sagas = WaitingSagaStore.open(fixture, log, unowned)) {
      sagas.startWithin(unowned, new TxId("unowned"), "lamp", connection);
    }
    var owned = definition(fixture, "owned");
    WaitingSagaStore.open(fixture, log, owned).start(owned, new TxId("owned"), "sofa");
    fixture.awaitStalled(1);
    connection.commit();
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    DataSource database = backend.dataSource(fixture);
    Connection connection = fixture.closing(database.getConnection());
    reportIndex(fixture, connection, "tx_head", "head_unowned");
    reportIndex(fixture, connection, "tx_barrier", "barrier_held");
    for (HeldBranch held :
        HeldBranches.of(backend.barrier()).olderThan(connection, Duration.ofDays(1), null, 10)) {
      fixture.report("held", held.tx().value(), held.branch(), held.result());
    }
    // Opening the log and createPollingIndex() must both accept the existing index.
    TransactionLog log = backend.log(fixture);
    JdbcTransactionLog.createPollingIndex(database, "tx_");
    var sagas =
        WaitingSagaStore.open(
            fixture, log, definition(fixture, "owned"), definition(fixture, "unowned"));
    Transactions.reportEnded(fixture, sagas.operator(), "owned");
    Transactions.reportEnded(fixture, sagas.operator(), "unowned");
    fixture.reportCalls();
  }

  private static void reportIndex(Fixture fixture, Connection connection, String table, String name)
      throws SQLException {
    try (var columns =
        connection.getMetaData().getIndexInfo(connection.getCatalog(), null, table, false, true)) {
      while (columns.next()) {
        if (columns.getString("INDEX_NAME").endsWith(name)) {
          fixture.report("index", name);
          return;
        }
      }
    }
  }
}
