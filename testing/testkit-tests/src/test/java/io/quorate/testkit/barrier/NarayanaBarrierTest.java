package io.quorate.testkit.barrier;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.security.NamePrincipal;
import io.agroal.narayana.NarayanaTransactionIntegration;
import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.internal.tx.call.Check;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.SqlChanges;
import io.quorate.core.tx.barrier.SqlWork;
import io.quorate.harness.Postgres;
import jakarta.transaction.TransactionManager;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The barrier on Quarkus's transaction manager, and on its pool with a single connection. */
@Timeout(300)
final class NarayanaBarrierTest {
  private static final BranchRef REF =
      new BranchRef(new TxId("a"), "take", Phase.TRY, 1, new Epoch("test", 1), Instant.EPOCH);
  private static final SqlChanges TAKE = SqlChanges.change("update stock set free = free - 1");

  private final Barrier barrier = Barrier.postgres();
  private final PGSimpleDataSource database = Postgres.shared().newDatabase();
  private final JdbcClient sql = JdbcClient.create(database);
  private final AgroalDataSource pool;
  private final Consumer<Runnable> transactions;

  NarayanaBarrierTest() throws SQLException {
    try (Connection connection = database.getConnection()) {
      barrier.createTable(connection);
    }
    sql.sql("create table stock as select 10 as free").update();
    arjPropertyManager.getObjectStoreEnvironmentBean().setObjectStoreDir("target/narayana");
    arjPropertyManager.getCoordinatorEnvironmentBean().setTransactionStatusManagerEnable(false);
    arjPropertyManager.getCoreEnvironmentBean().setProcessImplementation(() -> 1); // No socket.
    TransactionManager jta = com.arjuna.ats.jta.TransactionManager.transactionManager();
    var template = new TransactionTemplate(new JtaTransactionManager(jta));
    transactions = task -> template.executeWithoutResult(tx -> task.run());
    var enlisting =
        new NarayanaTransactionIntegration(jta, new TransactionSynchronizationRegistryImple());
    pool =
        AgroalDataSource.from(
            new AgroalDataSourceConfigurationSupplier()
                .connectionPoolConfiguration(settings ->
                    settings
                        .maxSize(1)
                        .acquisitionTimeout(Duration.ofSeconds(30))
                        .transactionIntegration(enlisting)
                        .connectionFactoryConfiguration(factory ->
                            factory
                                .jdbcUrl(database.getURL())
                                .principal(new NamePrincipal(Postgres.USER)))));
  }

  @AfterEach
  void close() {
    pool.close();
  }

  private int number(String query) {
    return sql.sql(query).query(Integer.class).single();
  }

  private static byte[] run(Connection connection, String command) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(command);
    }
    return new byte[0];
  }

  @Test
  void the_pool_replaces_a_connection_that_was_lost_during_the_work() {
    SqlWork<byte[]> dies = on -> run(on, "select pg_terminate_backend(pg_backend_pid())");
    assertThat(barrier.execute(pool, REF, dies)).isInstanceOf(Verdict.Unknown.class);

    assertThat(barrier.execute(pool, transactions, REF, TAKE)).isInstanceOf(Verdict.Ok.class);
    assertThat(number("select free from stock")).isEqualTo(9);
  }

  @Test
  void the_barriers_own_transaction_is_rejected_inside_a_jta_transaction() {
    transactions.accept(() ->
        assertThatThrownBy(() -> barrier.execute(pool, REF, TAKE))
            .isInstanceOf(IllegalStateException.class)
            .hasMessageContainingAll(
                "barrier inside a JTA transaction",
                "execute(dataSource, transactions, ref, work)"));

    assertThat(number("select free from stock")).isEqualTo(10);
    assertThat(number("select count(*) from tx_barrier")).isZero();
    assertThat(barrier.execute(pool, REF, TAKE)).isInstanceOf(Verdict.Ok.class);
  }

  @Test
  void the_pool_replaces_a_connection_that_has_become_read_only() throws SQLException {
    try (Connection connection = pool.getConnection()) {
      run(connection, "set default_transaction_read_only = on");
    }
    assertThat(barrier.execute(pool, transactions, REF, TAKE)).isInstanceOf(Verdict.Unknown.class);

    assertThat(barrier.execute(pool, transactions, REF, TAKE)).isInstanceOf(Verdict.Ok.class);
  }

  @Test
  void work_whose_row_cannot_be_read_afterwards_gets_no_receipt() {
    Consumer<Runnable> thenFails =
        transactions.andThen(task -> sql.sql("alter table tx_barrier rename to gone").update());
    try (Attempt attempt = Attempt.ofStep(REF, new Check.Guarded(false))) {
      assertThat(barrier.execute(pool, thenFails, REF, TAKE)).isInstanceOf(Verdict.Unknown.class);

      assertThat(attempt.receipt()).isEmpty();
    }
    assertThat(number("select free from stock")).isEqualTo(9);
  }

  @Test
  void a_serialization_failure_at_the_commit_is_a_lost_race() {
    sql.sql(
            """
            create function conflict() returns trigger language plpgsql
              as $$ begin raise sqlstate '40001'; end $$;
            create constraint trigger conflict after update on stock initially deferred
              for each row execute function conflict()
            """)
        .update();
    try (Attempt attempt = Attempt.ofStep(REF, new Check.Guarded(false))) {
      assertThatThrownBy(() -> barrier.execute(pool, transactions, REF, TAKE))
          .isInstanceOf(RuntimeException.class);

      assertThat(attempt.exchanges().getLast().isLostRace()).isTrue();
    }
  }

  @Test
  void an_interrupt_during_the_commit_cancels_the_waiting_session() throws Exception {
    SqlWork<byte[]> writesAtCommit =
        connection -> {
          TransactionSynchronizationManager.registerSynchronization(
              new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean isReadOnly) {
                  JdbcClient.create(pool).sql("update stock set free = 0").update();
                }
              });
          return new byte[0];
        };
    String waiting =
        "select count(*) from pg_stat_activity"
            + " where datname = current_database() and wait_event_type = 'Lock'";
    try (Connection holder = database.getConnection()) {
      holder.setAutoCommit(false);
      TAKE.on(holder);
      Thread call =
          Thread.startVirtualThread(() -> {
            var unused =
                catchThrowable(() -> barrier.execute(pool, transactions, REF, writesAtCommit));
          });
      await().until(() -> number(waiting) == 1);

      call.interrupt();

      call.join();
      await().until(() -> number(waiting) == 0);
    }
    assertThat(number("select count(*) from tx_barrier")).isZero();
  }
}
