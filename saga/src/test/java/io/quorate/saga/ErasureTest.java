package io.quorate.saga;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.search.TxQuery;
import io.quorate.core.tx.search.TxSummary;
import io.quorate.harness.Postgres;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the documented procedure for erasing a saga's data, on PostgreSQL. */
@Tag("integration")
final class ErasureTest extends Running {
  private static final TxId ERASED = new TxId("order/7");
  private static final TxId KEPT = new TxId("order/8");
  private static final String ANN = "ann@example.org";
  private static final String BOB = "bob@example.org";

  private final Barrier barrier = Barrier.postgres();
  private final List<BranchRef> holds = new CopyOnWriteArrayList<>();
  private final List<String> released = new CopyOnWriteArrayList<>();
  private final DataSource postgres;

  ErasureTest() throws SQLException {
    postgres = Postgres.shared().newDatabase();
  }

  @Test
  void the_procedure_removes_every_copy_and_keeps_other_sagas_and_idempotency() throws Exception {
    try (Connection connection = postgres.getConnection()) {
      barrier.createTable(connection);
    }
    var address = steps.await("address", String.class, LongRunning.FORTNIGHT);
    var approval = steps.await("approval", String.class, LongRunning.FORTNIGHT);
    var order =
        SagaDefinition.named("order", 1, String.class)
            .tag("customer", mail -> mail)
            .then(
                steps.compensatableCall(
                    "hold",
                    Codec.string(),
                    (call, mail) -> hold(call.branch(), mail),
                    (call, mail, result) -> release(call.branch(), mail)))
            .then(address)
            .then(approval)
            .build();
    var log =
        opened(JdbcTransactionLog.open(JdbcLogConfig.builder(postgres).createTables(true).build()));
    SagaCoordinator sagas = opened(SagaCoordinator.share(log, QUICK, order));
    sagas.start(order, ERASED, ANN);
    sagas.signal(ERASED, address, ANN);
    await().until(() -> tablesWith(ANN).contains("tx_barrier"));
    sagas.start(order, KEPT, BOB);
    sagas.signal(KEPT, address, BOB);
    await().until(() -> tablesWith(BOB).contains("tx_barrier"));
    List<String> copies = List.of("tx_barrier", "tx_log", "tx_signal", "tx_tag");

    run("erase-log.sql");
    assertThat(tablesWith(ANN)).as("an unfinished saga is not deleted").isEqualTo(copies);

    cancelAndWait(sagas, ANN);
    run("erase-barrier.sql");
    run("erase-log.sql");

    assertThat(released).containsExactly(ANN);
    assertThat(tablesWith(ANN)).isEmpty();
    assertThat(sagas.operator().show(ERASED)).isEmpty();
    assertThat(hold(holds.getFirst(), ANN))
        .as("a late duplicate")
        .isNotInstanceOf(Verdict.Ok.class);
    assertThat(holds).hasSize(2);
    assertThat(tablesWith(BOB)).isEqualTo(copies);
    sagas.signal(KEPT, approval, "yes");
    await().until(() -> sagas.outcome(KEPT).orElseThrow() instanceof Outcome.Done);
  }

  private static void cancelAndWait(SagaCoordinator sagas, String customer) {
    // #region cancel-for-erasure
    TxQuery ofCustomer = TxQuery.all().tag("customer", customer);
    TxQuery unfinished = ofCustomer.statuses(Set.of(TxHead.Status.OPEN, TxHead.Status.PARKED));
    for (TxSummary saga : sagas.find(unfinished, 10_000)) {
      sagas.operator().cancel(saga.id(), "privacy", "erasure request");
    }
    // #endregion
    await().until(() -> sagas.find(unfinished, 1).isEmpty());
    assertThat(sagas.find(ofCustomer, 10)).extracting(TxSummary::id).containsExactly(ERASED);
  }

  private Verdict hold(BranchRef ref, String mail) {
    return barrier.execute(
        postgres,
        ref,
        connection -> {
          holds.add(ref);
          return mail.getBytes(UTF_8);
        });
  }

  private Verdict release(BranchRef ref, String mail) {
    return barrier.execute(
        postgres,
        ref,
        connection -> {
          released.add(mail);
          return mail.getBytes(UTF_8);
        });
  }

  private void run(String script) throws Exception {
    try (InputStream sql = ErasureTest.class.getResourceAsStream(script);
        Connection connection = postgres.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(new String(sql.readAllBytes(), UTF_8));
    }
  }

  /** Searches all tables, so that a new one with a copy of the data fails this test. */
  private List<String> tablesWith(String text) throws SQLException {
    String hex = HexFormat.of().formatHex(text.getBytes(UTF_8));
    List<String> found = new ArrayList<>();
    for (String table :
        column("select tablename from pg_tables where schemaname = 'public' order by 1")) {
      if (column("select t::text from " + table + " t").stream()
          .anyMatch(row -> row.contains(text) || row.contains(hex))) {
        found.add(table);
      }
    }
    return found;
  }

  private List<String> column(String query) throws SQLException {
    try (Connection connection = postgres.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      List<String> values = new ArrayList<>();
      while (rows.next()) {
        values.add(rows.getString(1));
      }
      return values;
    }
  }
}
