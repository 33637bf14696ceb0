package io.quorate.twopc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.harness.Postgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.sql.XAConnection;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.jdbc.AutoSave;
import org.postgresql.jdbc.PgConnection;
import org.postgresql.xa.PGXADataSource;

/** Tests applications that commit or roll back a branch directly, or that ignore an SQL error. */
@Timeout(300)
class TransactionGuardTest {
  @RegisterExtension final AutoCloser opened = new AutoCloser();
  @TempDir Path directory;

  private Banks banks(Participant... more) throws Exception {
    PGSimpleDataSource saving = Postgres.shared().newDatabase();
    saving.setAutosave(AutoSave.ALWAYS);
    return opened.add(
        new Banks(directory, Banks.CONFIG, saving, Postgres.shared().newDatabase(), more));
  }

  private interface Use {
    void of(Connection connection) throws SQLException;
  }

  private static Outcome<TxId> transfer(Banks banks, Use use) throws SQLException {
    TwoPhaseTransaction tx = banks.coordinator.begin();
    banks.work(tx, 10);
    use.of(tx.connection(banks.atA));
    return tx.commit();
  }

  @Test
  void a_direct_commit_is_rejected_through_every_jdbc_object() throws Exception {
    Banks banks = banks();
    List<Use> ways =
        List.of(
            c -> Sql.execute(c, "select 1; commit"),
            c -> c.prepareStatement("end").execute(),
            c -> c.createStatement().addBatch("commit"),
            c -> c.getMetaData().getConnection().commit(),
            c -> c.getMetaData().getSchemas().getStatement().getConnection().commit(),
            c -> c.createStatement().executeQuery("select 1").getStatement().execute("commit"),
            c -> c.unwrap(Connection.class).setAutoCommit(true));
    for (Use way : ways) {
      try (TwoPhaseTransaction tx = banks.coordinator.begin()) {
        banks.work(tx, 10);
        assertThatThrownBy(() -> way.of(tx.connection(banks.atA)))
            .hasMessageContaining("only the coordinator may commit or roll back");
      }
      assertThat(banks.cents(banks.a)).isEqualTo(100);
    }
  }

  @Test
  void ending_the_transaction_on_the_unwrapped_connection_is_a_hazard() throws Exception {
    Banks banks = banks();
    assertThat(transfer(banks, c -> c.unwrap(PgConnection.class).rollback()))
        .isInstanceOf(Outcome.Hazard.class);
    for (RuntimeException thrown : List.of(new Refusal("no"), new IllegalStateException("bug"))) {
      Outcome<String> outcome =
          banks.coordinator.run(tx -> {
            banks.work(tx, 10);
            tx.connection(banks.atA).unwrap(PgConnection.class).commit();
            throw thrown;
          });
      assertThat(outcome).isInstanceOf(Outcome.Hazard.class);
    }
    assertThat(banks.cents(banks.b)).isEqualTo(100);
    assertThat(transfer(banks, c -> c.unwrap(PgConnection.class).getCopyAPI()))
        .isInstanceOf(Outcome.Done.class);
  }

  private static void fail(Connection connection) {
    assertThatThrownBy(() -> Sql.execute(connection, "update account set cents = -1"))
        .isInstanceOf(SQLException.class);
  }

  @Test
  void an_ignored_error_rolls_back_even_with_autosave() throws Exception {
    Banks banks = banks();
    assertThat(transfer(banks, TransactionGuardTest::fail)).isInstanceOf(Outcome.Undone.class);
    assertThat(
            transfer(
                banks,
                c -> {
                  fail(c);
                  assertThatThrownBy(c::setSavepoint).hasMessageContaining("aborted");
                }))
        .isInstanceOf(Outcome.Undone.class);
    assertThat(
            transfer(
                banks,
                c -> {
                  Statement batch = c.createStatement();
                  batch.addBatch("update account set cents = -1");
                  assertThatThrownBy(batch::executeBatch).isInstanceOf(SQLException.class);
                }))
        .isInstanceOf(Outcome.Undone.class);
    assertThat(banks.cents(banks.b)).isEqualTo(100);
  }

  @Test
  void a_transaction_commits_after_a_savepoint_rollback_or_a_client_side_error() throws Exception {
    Banks banks = banks();
    List<Use> ways =
        List.of(
            c -> {
              Savepoint before = c.setSavepoint();
              fail(c);
              c.rollback(before);
            },
            c -> {
              Sql.execute(c, "savepoint s");
              fail(c);
              Sql.execute(c, "rollback to s");
            },
            c ->
                assertThatThrownBy(() -> c.prepareStatement("select ?").execute())
                    .isInstanceOf(SQLException.class));
    for (Use way : ways) {
      assertThat(transfer(banks, way)).isInstanceOf(Outcome.Done.class);
    }
    assertThat(banks.cents(banks.a)).isEqualTo(70);
  }

  @Test
  void a_statement_is_rejected_after_its_transaction_has_ended() throws Exception {
    Banks banks = banks();
    List<Statement> kept = new ArrayList<>();
    assertThat(transfer(banks, c -> kept.add(c.createStatement())))
        .isInstanceOf(Outcome.Done.class);
    assertThatThrownBy(() -> kept.getFirst().execute("delete from account"))
        .hasMessageContaining("has ended");
  }

  /** Called by H2. */
  public static final class Functions {
    private Functions() {}

    public static void run(Connection connection, String sql) throws SQLException {
      Sql.execute(connection, sql);
    }
  }

  @Test
  void in_h2_ddl_is_refused_and_a_function_that_ends_the_transaction_is_noticed() throws Exception {
    JdbcDataSource h2 = new JdbcDataSource();
    h2.setURL("jdbc:h2:mem:guarded;DB_CLOSE_DELAY=-1");
    Sql.execute(
        h2,
        "create table entry (id int)",
        "create alias run for '" + Functions.class.getName() + ".run'");
    Participant at = Participant.xa("h2", h2);
    Banks banks = banks(at);
    try (TwoPhaseTransaction tx = banks.coordinator.begin()) {
      Sql.execute(tx.connection(at), "insert into entry values (1)");
      assertThatThrownBy(
              () -> tx.connection(at).setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE))
          .hasMessageContaining("before the first");
      assertThatThrownBy(() -> Sql.execute(tx.connection(at), "create index on entry (id)"))
          .hasMessageContaining("only the coordinator may commit or roll back");
    }
    assertThat(Sql.number(h2, "select count(*) from entry")).isZero();
    TwoPhaseTransaction lost = banks.coordinator.begin();
    Sql.execute(lost.connection(at), "insert into entry values (1)");
    Sql.execute(lost.connection(at), "call run('rollback')");
    assertThat(lost.commit()).isInstanceOf(Outcome.Hazard.class);
    TwoPhaseTransaction kept = banks.coordinator.begin();
    Sql.execute(kept.connection(at), "call run('insert into entry values (1); commit')");
    assertThatThrownBy(kept::close).hasMessageContaining("by itself");
  }

  @Test
  void an_ignored_error_on_a_postgres_xa_resource_rolls_back_all_branches() throws Exception {
    Banks banks = banks();
    XAConnection xa = xaConnection(banks);
    Connection connection = xa.getConnection();
    TwoPhaseTransaction tx = banks.coordinator.begin();
    Sql.execute(tx.connection(banks.atA), "update account set cents = 90");
    tx.enlist(xa.getXAResource());
    fail(connection);
    assertThat(tx.commit()).isInstanceOf(Outcome.Undone.class);
    assertThat(banks.cents(banks.a)).isEqualTo(100);
    xa.close();
  }

  @Test
  void a_single_postgres_xa_resource_reports_done_only_if_it_committed() throws Exception {
    Banks banks = banks();
    XAConnection xa = xaConnection(banks);
    Connection connection = xa.getConnection();
    TwoPhaseTransaction failed = banks.coordinator.begin();
    failed.enlist(xa.getXAResource());
    Sql.execute(connection, "update account set cents = 90");
    fail(connection);
    assertThat(failed.commit()).isInstanceOf(Outcome.Undone.class);
    assertThat(banks.cents(banks.b)).isEqualTo(100);

    TwoPhaseTransaction next = banks.coordinator.begin();
    next.enlist(xa.getXAResource());
    Sql.execute(connection, "update account set cents = 80");
    assertThat(next.commit()).isInstanceOf(Outcome.Done.class);
    assertThat(banks.cents(banks.b)).isEqualTo(80);
    xa.close();
  }

  private static XAConnection xaConnection(Banks banks) throws SQLException {
    PGXADataSource source = new PGXADataSource();
    source.setURL(((PGSimpleDataSource) banks.b).getURL());
    source.setUser("postgres");
    return source.getXAConnection();
  }
}
