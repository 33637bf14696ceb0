package io.quorate.sagasoak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.internal.tx.database.ForeignConnectionException;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.MySql;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log on one Galera node, and its callers on the others. */
@Tag("long")
@Tag("clusters")
@Timeout(300)
class GaleraNodesTest {
  private static final Step<String, String> APPROVAL =
      Step.on(String.class).await("approval", String.class, Duration.ofDays(1));
  private static final SagaDefinition<String> ORDER =
      SagaDefinition.named("order", 1, String.class).then(APPROVAL).build();

  private static Galera galera;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    galera = new Galera(directory);
    galera.start();
    JdbcTransactionLog.createTables(galera.dataSource(), "tx_");
  }

  @AfterAll
  static void stop() {
    galera.close();
  }

  /** Connects as the administrator, once the node has the tables. */
  private static Connection connect(int node) throws Exception {
    String url = MySql.Product.MARIADB.url("", galera.writerPort(node));
    Connection connection = DriverManager.getConnection(url, "root", "");
    Sql.execute(connection, "set statement wsrep_sync_wait = 1 for select 1 from orders.tx_head");
    connection.setCatalog("orders");
    return connection;
  }

  private static JdbcTransactionLog log() {
    var node = MySql.dataSource(galera.url(galera.writerPort(0)));
    return JdbcTransactionLog.open(JdbcLogConfig.builder(node).build());
  }

  @Test
  void a_transaction_on_another_node_starts_and_signals_a_saga() throws Exception {
    TxId id = new TxId("order/1");
    try (var log = log();
        var sagas = SagaCoordinator.share(log, ORDER);
        Connection caller = connect(1)) {
      caller.setAutoCommit(false);
      sagas.startWithin(ORDER, id, "lamp", caller);
      caller.commit();
      sagas.signalWithin(id, APPROVAL, "yes", caller);
      caller.commit();

      assertThat(sagas.run(ORDER, id, "lamp")).isInstanceOf(Outcome.Done.class);
      try (var statement = caller.createStatement();
          var row = statement.executeQuery("select @@wsrep_sync_wait")) {
        row.next();
        assertThat(row.getInt(1)).isZero();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"use mysql", "set wsrep_on = off", "set global wsrep_cluster_name = 'copy'"})
  void a_transaction_that_may_not_reach_the_log_is_rejected(String change) throws Exception {
    try (var log = log();
        var sagas = SagaCoordinator.share(log, ORDER);
        Connection caller = connect(2)) {
      Sql.execute(caller, change);
      caller.setAutoCommit(false);

      assertThatThrownBy(() -> sagas.startWithin(ORDER, new TxId("order/2"), "lamp", caller))
          .hasCauseInstanceOf(ForeignConnectionException.class);
    }
  }

  @Test
  void the_log_restores_the_setting_of_its_connections() throws Exception {
    String url = galera.url(galera.writerPort(0)) + "&sessionVariables=wsrep_sync_wait=6";
    try (HikariDataSource pool = Sql.pool(url, 1)) {
      try (var log = JdbcTransactionLog.open(JdbcLogConfig.builder(pool).build())) {
        assertThat(log.read(new TxId("order/3"))).isEmpty();
      }

      assertThat(new Sql(pool).strings("select @@wsrep_sync_wait")).containsExactly("6");
    }
  }
}
