package io.quorate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.SqlChanges;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.TestSagas;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the README's checkout, which has only default settings. */
@Timeout(300)
final class CheckoutTest {
  record Order(String item, String card, int cents) {}

  private static final Order ORDER = new Order("lamp", "visa", 60);

  private final JdbcDataSource db = new JdbcDataSource();
  private final Barrier barrier = Barrier.h2();
  private final SagaDefinition<Order> checkout = checkout(barrier, db);

  /** Keeps the in-memory database alive. */
  private Connection connection;

  private static SagaDefinition<Order> checkout(Barrier barrier, DataSource db) {
    // #region checkout
    var steps = Step.on(Order.class);
    return SagaDefinition.named("checkout", 1, Order.class)
        .then(
            steps.compensatable(
                "reserve",
                (call, o) -> barrier.execute(db, call.branch(), reserve(o)),
                (call, o) -> barrier.execute(db, call.branch(), release(o))))
        .then(steps.pivot("charge", (call, o) -> barrier.execute(db, call.branch(), charge(o))))
        .build();
    // #endregion
  }

  private static SqlChanges reserve(Order order) {
    return SqlChanges.change(
            "update stock set free = free - 1 where item = ? and free > 0", order.item())
        .orRefuse("sold out");
  }

  private static SqlChanges release(Order order) {
    return SqlChanges.change("update stock set free = free + 1 where item = ?", order.item());
  }

  private static SqlChanges charge(Order order) {
    String sql = "update card set credit = credit - ? where id = ? and credit >= ?";
    return SqlChanges.change(sql, order.cents(), order.card(), order.cents()).orRefuse("declined");
  }

  @BeforeEach
  void openShop() throws SQLException {
    db.setURL("jdbc:h2:mem:checkout");
    connection = db.getConnection();
    barrier.createTable(connection);
    execute("create table stock as select 'lamp' item, 5 free");
    execute("create table card as select 'visa' id, 100 credit");
  }

  @AfterEach
  void closeShop() throws SQLException {
    connection.close();
  }

  @Test
  void a_declined_card_ends_undone_and_returns_the_item() throws Exception {
    try (var log = JdbcTransactionLog.open(JdbcLogConfig.builder(db).createTables(true).build());
        var sagas = SagaCoordinator.open(log, checkout)) {
      assertThat(sagas.run(checkout, new TxId("order/1"), ORDER)).isInstanceOf(Outcome.Done.class);
      assertThat(sagas.run(checkout, new TxId("order/2"), ORDER))
          .isInstanceOfSatisfying(
              Outcome.Undone.class,
              undone -> assertThat(undone.why()).isEqualTo("charge refused: declined"));

      assertThat(number("select free from stock")).isEqualTo(4);
      assertThat(number("select credit from card")).isEqualTo(40);
    }
  }

  @Test
  void the_order_is_not_undone_while_its_compensation_fails() throws Exception {
    execute("update card set credit = 0");
    // The reservation passes this constraint, and the release violates it.
    execute("alter table stock add constraint outage check free < 5 nocheck");
    TxId id = new TxId("order/1");
    try (TestSagas sagas = TestSagas.open(checkout)) {
      sagas.run(checkout, id, ORDER);
      sagas.advance(Duration.ofMinutes(30));

      assertThat(sagas.outcome(id)).isInstanceOf(Outcome.Pending.class);
      assertThat(number("select free from stock")).isEqualTo(4);

      execute("alter table stock drop constraint outage");
      sagas.advance(Duration.ofMinutes(1));

      assertThat(sagas.outcome(id)).isInstanceOf(Outcome.Undone.class);
      assertThat(number("select free from stock")).isEqualTo(5);
    }
  }

  private void execute(String sql) throws SQLException {
    try (var statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private int number(String query) throws SQLException {
    try (var statement = connection.createStatement();
        var row = statement.executeQuery(query)) {
      assertThat(row.next()).isTrue();
      return row.getInt(1);
    }
  }
}
