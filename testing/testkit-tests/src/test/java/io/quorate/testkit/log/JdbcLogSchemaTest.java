package io.quorate.testkit.log;

import static io.quorate.testkit.internal.TestRecords.begin;
import static io.quorate.testkit.internal.TestRecords.due;
import static io.quorate.testkit.internal.TestRecords.tx;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.Postgres;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Tests which schema the log uses, and which privileges it needs. */
final class JdbcLogSchemaTest {
  private static final TxId ID = tx("order/1");

  private static String newSchema() throws SQLException {
    String schema = PostgresServer.uniqueName("schema_");
    Postgres.shared().execute("create schema " + schema);
    return schema;
  }

  private static PGSimpleDataSource on(String searchPath) {
    PGSimpleDataSource source = PostgresServer.dataSource("schemas");
    source.setCurrentSchema(searchPath);
    return source;
  }

  private static void createTables(DataSource source) throws SQLException {
    JdbcTransactionLog.createTables(source, "tx_");
    try (Connection connection = source.getConnection()) {
      Barrier.postgres("tx_barrier").createTable(connection);
    }
  }

  private static JdbcTransactionLog open(DataSource source) {
    return JdbcTransactionLog.open(JdbcLogConfig.builder(source).createTables(true).build());
  }

  /** The tables and indexes of a schema. */
  static List<String> relations(String schema) throws SQLException {
    String sql =
        "select relname from pg_class where relnamespace = '%s'::regnamespace order by 1"
            .formatted(schema);
    List<String> names = new ArrayList<>();
    try (Connection connection = on(schema).getConnection();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      while (row.next()) {
        names.add(row.getString(1));
      }
    }
    return names;
  }

  @ParameterizedTest
  @EnumSource
  void a_start_goes_to_the_logs_tables_whatever_the_callers_schema(JdbcDatabases database)
      throws Exception {
    String tenant = PostgresServer.uniqueName("tenant_");
    try (JdbcHome home = database.home();
        JdbcTransactionLog log = home.open();
        Connection request = home.connection();
        Statement statement = request.createStatement()) {
      statement.execute("create schema " + tenant);
      statement.execute(
          "create table %s.tx_head as select * from tx_head where false".formatted(tenant));
      statement.execute(
          database == JdbcDatabases.H2 ? "set schema " + tenant : "set search_path = " + tenant);
      request.setAutoCommit(false);

      log.append(request, due(begin(ID), log.now()));
      assertThat(log.readWithin(request, ID)).hasSize(1);
      request.commit();

      assertThat(log.head(ID)).isPresent();
    }
  }

  @Test
  void a_start_on_another_database_with_the_same_tables_is_refused() throws Exception {
    DataSource other = Postgres.shared().newDatabase();
    createTables(other);
    try (JdbcHome home = JdbcDatabases.POSTGRESQL.home();
        JdbcTransactionLog log = home.open();
        Connection request = other.getConnection()) {
      request.setAutoCommit(false);

      assertThatThrownBy(() -> log.append(request, due(begin(ID), log.now())))
          .hasMessageContaining("which holds the log");
    }
  }

  @ParameterizedTest
  @EnumSource
  void a_start_on_another_kind_of_database_is_refused_with_the_failed_query_as_its_cause(
      JdbcDatabases database) throws Exception {
    var other = database == JdbcDatabases.H2 ? JdbcDatabases.POSTGRESQL : JdbcDatabases.H2;
    try (JdbcHome home = database.home();
        JdbcHome elsewhere = other.home();
        JdbcTransactionLog log = home.open();
        Connection request = elsewhere.connection()) {
      request.setAutoCommit(false);

      assertThatThrownBy(() -> log.append(request, due(begin(ID), log.now())))
          .hasMessageContainingAll("H2", "PostgreSQL", "which holds the log")
          .hasCauseInstanceOf(SQLException.class);
    }
  }

  @Test
  void a_start_in_a_failed_transaction_on_the_logs_database_reports_that_failure()
      throws Exception {
    try (JdbcHome home = JdbcDatabases.POSTGRESQL.home();
        JdbcTransactionLog log = home.open();
        Connection request = home.connection()) {
      request.setAutoCommit(false);
      assertThatThrownBy(() -> JdbcDatabases.number(request, "select 1 / 0"))
          .isInstanceOf(SQLException.class);

      assertThatThrownBy(() -> log.append(request, due(begin(ID), log.now())))
          .isInstanceOfSatisfying(
              SQLException.class, failure -> assertThat(failure.getSQLState()).isEqualTo("25P02"));
    }
  }

  @Test
  void the_log_keeps_its_tables_when_the_search_path_of_its_pool_changes() throws Exception {
    String odd = PostgresServer.uniqueName("\"Odd \"\"name?") + "\"";
    Postgres.shared().execute("create schema " + odd);
    PGSimpleDataSource source = on(odd);
    try (JdbcTransactionLog log = open(source)) {
      source.setCurrentSchema(newSchema());

      log.append(log.acquire("node-1", Duration.ofMinutes(1)), List.of(begin(ID)));

      assertThat(log.read(ID)).hasSize(1);
    }
  }

  @Test
  void a_second_schema_gets_all_indexes_although_the_first_is_on_its_search_path()
      throws Exception {
    String first = newSchema();
    String second = newSchema();
    createTables(on(first));

    createTables(on(second + "," + first));

    assertThat(relations(second))
        .isEqualTo(relations(first))
        .contains("tx_head_due", "tx_barrier_started");
  }

  @Test
  void a_large_log_gets_indexes_only_on_request_and_an_interrupted_build_is_repaired()
      throws Exception {
    String schema = newSchema();
    createTables(on(schema));
    try (Connection writer = on(schema).getConnection();
        Statement statement = writer.createStatement()) {
      // Sparse pages make the table large with few rows.
      statement.execute(
          "drop index tx_head_parked, tx_head_unowned; alter table tx_head set (fillfactor = 10)");
      statement.execute(
          "insert into tx_head select 's', n, 0, 0, 0, 0, 0, 0, 0 from generate_series(1, 15000)"
              + " n");
      createTables(on(schema));
      assertThat(relations(schema)).doesNotContain("tx_head_parked", "tx_head_unowned");

      writer.setAutoCommit(false);
      statement.execute("delete from tx_head where tx = '1'");
      PGSimpleDataSource impatient = on(schema);
      impatient.setOptions("-c lock_timeout=10");
      assertThatThrownBy(() -> JdbcTransactionLog.createSearchIndexes(impatient, "tx_"))
          .hasMessageContaining("lock timeout");
      assertThatThrownBy(() -> JdbcTransactionLog.createPollingIndex(impatient, "tx_"))
          .hasMessageContaining("lock timeout");
      assertThat(relations(schema))
          .as("only a concurrent build begins beside a writer")
          .contains("tx_head_unowned");
      writer.setAutoCommit(true);
      JdbcTransactionLog.createSearchIndexes(on(schema), "tx_");
      JdbcTransactionLog.createPollingIndex(on(schema), "tx_");

      try (ResultSet valid =
          statement.executeQuery(
              "select from pg_index where indexrelid in ('tx_head_parked'::regclass,"
                  + " 'tx_head_unowned'::regclass) and indisvalid having count(*) = 2")) {
        assertThat(valid.next()).isTrue();
      }
    }
  }

  @Test
  @Timeout(120)
  @Tag("integration")
  void an_optional_table_is_skipped_while_an_open_transaction_blocks_it() throws Exception {
    String schema = newSchema();
    createTables(on(schema));
    try (Connection writer = on(schema).getConnection();
        Statement statement = writer.createStatement()) {
      statement.execute("drop table tx_tag");
      writer.setAutoCommit(false);
      statement.execute("delete from tx_head");

      createTables(on(schema));
      assertThat(relations(schema)).doesNotContain("tx_tag");
      writer.rollback(); // Closing does not wait until the server has released the locks.
    }
    createTables(on(schema));
    assertThat(relations(schema)).contains("tx_tag");
  }

  @Test
  void complete_tables_need_no_ddl_rights() throws Exception {
    String schema = newSchema();
    String empty = newSchema();
    String role = PostgresServer.uniqueName("role_");
    createTables(on(schema));
    Postgres.shared()
        .execute(
            """
            create role %1$s login;
            grant usage on schema %2$s, %3$s to %1$s;
            grant select, insert, update, delete on all tables in schema %2$s to %1$s;
            revoke insert on %2$s.tx_format from %1$s
            """
                .formatted(role, schema, empty));

    for (String searchPath : List.of(schema, empty + "," + schema)) {
      PGSimpleDataSource source = on(searchPath);
      source.setUser(role);
      createTables(source);
      try (JdbcTransactionLog log = open(source)) {
        assertThat(log.acquire("node-1", Duration.ofMinutes(1)).number()).isPositive();
      }
    }
  }
}
