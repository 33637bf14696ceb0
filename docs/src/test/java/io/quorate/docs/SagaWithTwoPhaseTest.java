package io.quorate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.docs.SagaWithTwoPhaseExample.Order;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.twopc.Participant;
import io.quorate.twopc.TwoPhaseCoordinator;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A saga and a two-phase commit work together, on two real databases. */
@Timeout(300)
final class SagaWithTwoPhaseTest {

  private static JdbcDataSource bank(String name, long cents) throws SQLException {
    JdbcDataSource bank = new JdbcDataSource();
    bank.setURL("jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1");
    try (Connection connection = bank.getConnection();
        Statement statement = connection.createStatement()) {
      Barrier.h2().createTable(connection);
      statement.execute("create table account (cents bigint)");
      statement.execute("insert into account values (" + cents + ")");
    }
    return bank;
  }

  private static long cents(JdbcDataSource bank) throws SQLException {
    try (Connection connection = bank.getConnection();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("select cents from account")) {
      row.next();
      return row.getLong(1);
    }
  }

  private static void setCents(JdbcDataSource bank, long cents) throws SQLException {
    try (Connection connection = bank.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("update account set cents = " + cents);
    }
  }

  @Test
  void a_saga_step_changes_two_databases_and_is_compensated_in_both(
      @TempDir Path sagaLog, @TempDir Path twoPhaseLog) throws Exception {
    JdbcDataSource customers = bank("customers", 1000);
    JdbcDataSource shops = bank("shops", 0);
    Participant customer = Participant.xa("customer", customers);
    Participant shop = Participant.xa("shop", shops);
    AtomicBoolean inStock = new AtomicBoolean(true);
    try (var transfers = FileTransactionLog.open(twoPhaseLog);
        var orders = FileTransactionLog.open(sagaLog);
        var twoPhase = TwoPhaseCoordinator.open(transfers, "shop", customer, shop)) {
      var example = new SagaWithTwoPhaseExample(twoPhase, customer, shop, Barrier.h2());
      SagaDefinition<Order> order =
          SagaDefinition.named("order", 1, Order.class)
              .then(example.pay())
              .then(
                  Step.on(Order.class)
                      .pivot(
                          "pack",
                          (c, o) -> {
                            if (!inStock.get()) {
                              throw new Refusal("nothing left");
                            }
                          }))
              .build();
      try (var sagas = SagaCoordinator.open(orders, order)) {
        assertThat(sagas.run(order, new TxId("order/1"), new Order("1", 300)))
            .isInstanceOf(Outcome.Done.class);
        assertThat(cents(customers)).isEqualTo(700);
        assertThat(cents(shops)).isEqualTo(300);
        inStock.set(false);
        assertThat(sagas.run(order, new TxId("order/2"), new Order("2", 300)))
            .isInstanceOf(Outcome.Undone.class);
        assertThat(sagas.run(order, new TxId("order/3"), new Order("3", 5000)))
            .isEqualTo(new Outcome.Undone<>(new TxId("order/3"), "pay refused: not enough"));
      }
    }
    assertThat(cents(customers)).isEqualTo(700);
    assertThat(cents(shops)).isEqualTo(300);
  }

  @Test
  void a_refund_that_the_shop_cannot_cover_changes_neither_database_until_it_is_retried(
      @TempDir Path sagaLog, @TempDir Path twoPhaseLog) throws Exception {
    JdbcDataSource customers = bank("refunded-customers", 1000);
    JdbcDataSource shops = bank("emptied-shops", 0);
    Participant customer = Participant.xa("customer", customers);
    Participant shop = Participant.xa("shop", shops);
    try (var transfers = FileTransactionLog.open(twoPhaseLog);
        var orders = FileTransactionLog.open(sagaLog);
        var twoPhase = TwoPhaseCoordinator.open(transfers, "shop", customer, shop)) {
      var example = new SagaWithTwoPhaseExample(twoPhase, customer, shop, Barrier.h2());
      SagaDefinition<Order> order =
          SagaDefinition.named("order", 1, Order.class)
              .then(example.pay().undoRetry(Retry.never()))
              .then(
                  Step.on(Order.class)
                      .pivot(
                          "pack",
                          (c, o) -> {
                            setCents(shops, 0);
                            throw new Refusal("nothing left");
                          }))
              .build();
      try (var sagas = SagaCoordinator.open(orders, order)) {
        var id = new TxId("order/1");
        assertThat(sagas.run(order, id, new Order("1", 300), Duration.ofMinutes(4)))
            .isInstanceOf(Outcome.Parked.class);
        assertThat(cents(customers)).isEqualTo(700);
        setCents(shops, 300);
        var retry = new Resolution("pay", Resolution.Action.RETRY, "alice", "the shop has money");
        sagas.operator().resolve(id, retry);
        assertThat(sagas.run(order, id, new Order("1", 300), Duration.ofMinutes(4)))
            .isInstanceOf(Outcome.Undone.class);
      }
    }
    assertThat(cents(customers)).isEqualTo(1000);
    assertThat(cents(shops)).isZero();
  }
}
