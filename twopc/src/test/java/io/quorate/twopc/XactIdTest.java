package io.quorate.twopc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.harness.Postgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests outcome lookups after a restart, a failover, or a crash that makes PostgreSQL reuse IDs.
 */
@Timeout(300)
@Tag("integration")
class XactIdTest {
  private static final BranchId BRANCH = new BranchId(new TxId("bank.1.zx"), "b");

  private static XactId number(Connection connection) throws SQLException {
    connection.setAutoCommit(false);
    try (Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "select pg_current_xact_id(), "
                    + XactId.INCARNATION
                    + ", "
                    + ServerIdentity.START)) {
      row.next();
      return new XactId(
          row.getString(1),
          row.getString(2),
          new ServerIdentity().of(connection, ServerIdentity.start(row, 3)));
    }
  }

  /**
   * Commits an unrelated transaction under the given ID. Returns false if the ID was not reused.
   */
  private static boolean tryReuseId(DataSource database, XactId ours) throws SQLException {
    try (Connection connection = database.getConnection()) {
      XactId next = number(connection);
      while (Long.parseLong(next.number()) < Long.parseLong(ours.number())) {
        connection.rollback();
        next = number(connection);
      }
      Sql.execute(connection, "create table if not exists stranger (id int)");
      connection.commit();
      return next.number().equals(ours.number());
    }
  }

  @Test
  void a_commit_under_a_reused_id_is_not_mistaken_for_ours(@TempDir Path directory)
      throws Exception {
    try (Postgres server = Postgres.start(directory)) {
      DataSource database = server.dataSource();
      PostgresStore store = new PostgresStore(database);
      XactId ours;
      do {
        // Repeat if the server happened to persist its ID counter before the crash.
        try (Connection connection = database.getConnection()) {
          ours = number(connection);
          server.crashAndRestart();
        }
        assertThat(store.readBack(ours.encode())).isInstanceOf(Verdict.No.class);
        assertThat(store.finish(BRANCH, false, ours.encode(), 1)).isInstanceOf(Verdict.Ok.class);
      } while (!tryReuseId(database, ours));

      assertThat(Sql.texts(database, "select pg_xact_status('" + ours.number() + "'::xid8)"))
          .containsExactly("committed");
      assertThat(store.readBack(ours.encode())).isInstanceOf(Verdict.Conflict.class);
      assertThat(store.finish(BRANCH, false, ours.encode(), 1)).isInstanceOf(Verdict.Ok.class);
    }
  }

  @Test
  void a_transaction_id_stays_valid_after_a_clean_restart(@TempDir Path directory)
      throws Exception {
    XactId ours;
    int port;
    try (Postgres server = Postgres.start(directory);
        Connection connection = server.dataSource().getConnection()) {
      ours = number(connection);
      port = server.port();
      Sql.execute(connection, "create table entry (id int)");
      connection.commit();
    }
    try (Postgres server = Postgres.start(directory, port, Map.of())) {
      PostgresStore store = new PostgresStore(server.dataSource());
      assertThat(store.readBack(ours.encode())).isInstanceOf(Verdict.Ok.class);
    }
  }

  @Test
  void a_standby_is_not_trusted_and_counts_as_another_server_after_promotion(
      @TempDir Path directory) throws Exception {
    XactId ours;
    int port;
    try (Postgres server = Postgres.start(directory);
        Connection connection = server.dataSource().getConnection()) {
      port = server.port();
      ours = number(connection).onDisk();
      connection.commit();
    }
    Files.createFile(directory.resolve("standby.signal"));
    try (Postgres server = Postgres.start(directory, port, Map.of())) {
      DataSource database = server.dataSource();
      PostgresStore store = new PostgresStore(database);
      assertThat(store.finish(BRANCH, true, ours.encode(), 2)).isInstanceOf(Verdict.Unknown.class);
      Sql.execute(database, "select pg_promote()");
      assertThat(store.finish(BRANCH, true, ours.encode(), 3)).isInstanceOf(Verdict.Conflict.class);
    }
  }
}
