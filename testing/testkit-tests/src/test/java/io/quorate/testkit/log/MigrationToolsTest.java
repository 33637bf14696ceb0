package io.quorate.testkit.log;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.SqlChanges;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.MySql;
import io.quorate.harness.Postgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import liquibase.Liquibase;
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.DirectoryResourceAccessor;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.FileSystemResource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/** The shipped SQL runs unchanged under the usual migration tools. */
@Tag("integration")
final class MigrationToolsTest {
  private static final List<String> SCRIPTS =
      List.of(
          "META-INF/quorate/sql/log/postgresql.sql",
          "META-INF/quorate/sql/barrier/postgresql.sql",
          "META-INF/quorate/sql/log/postgresql-replicas.sql",
          "META-INF/quorate/sql/log/postgresql-identity.sql",
          "META-INF/quorate/sql/log/postgresql-signals.sql",
          "META-INF/quorate/sql/log/postgresql-search.sql",
          "META-INF/quorate/sql/log/postgresql-polling.sql",
          "META-INF/quorate/sql/log/postgresql-indexes.sql");

  @TempDir Path directory;

  enum Tool {
    SPRING,
    FLYWAY,
    LIQUIBASE
  }

  /** Liquibase would otherwise send usage statistics to its vendor. */
  @BeforeAll
  static void stayOffline() {
    System.setProperty("liquibase.analytics.enabled", "false");
  }

  private static PGSimpleDataSource inNewSchema() throws SQLException {
    String schema = PostgresServer.uniqueName("migrated_");
    Postgres.shared().execute("create schema " + schema);
    PGSimpleDataSource source = PostgresServer.dataSource("migrations");
    source.setCurrentSchema(schema);
    return source;
  }

  private static List<String> relations(PGSimpleDataSource source) throws SQLException {
    return JdbcLogSchemaTest.relations(requireNonNull(source.getCurrentSchema()));
  }

  private void migrate(Tool tool, DataSource source, Path script) throws Exception {
    switch (tool) {
      case SPRING -> new ResourceDatabasePopulator(new FileSystemResource(script)).execute(source);
      case FLYWAY ->
          Flyway.configure()
              .dataSource(source)
              .locations("filesystem:" + directory)
              .load()
              .migrate();
      case LIQUIBASE -> {
        try (Connection connection = source.getConnection();
            DirectoryResourceAccessor files = new DirectoryResourceAccessor(directory)) {
          new Liquibase(script.getFileName().toString(), files, new JdbcConnection(connection))
              .update();
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void a_tool_creates_the_same_tables_and_indexes_as_the_library(Tool tool) throws Exception {
    PGSimpleDataSource expected = inNewSchema();
    JdbcTransactionLog.createTables(expected, "tx_");
    JdbcTransactionLog.createSearchIndexes(expected, "tx_");
    try (Connection connection = expected.getConnection()) {
      Barrier.postgres("tx_barrier").createTable(connection);
    }
    PGSimpleDataSource migrated = inNewSchema();

    for (int i = 0; i < SCRIPTS.size(); i++) {
      Path script = directory.resolve("V" + (i + 1) + "__quorate.sql");
      Files.write(script, new ClassPathResource(SCRIPTS.get(i)).getContentAsByteArray());
      migrate(tool, migrated, script);
    }

    assertThat(relations(migrated))
        .filteredOn(name -> name.startsWith("tx_"))
        .isEqualTo(relations(expected));
    try (var log = JdbcTransactionLog.open(JdbcLogConfig.builder(migrated).build())) {
      assertThat(log.acquire("node-1", Duration.ofMinutes(1)).number()).isEqualTo(1);
    }
  }

  @Tag("extended")
  @ParameterizedTest
  @EnumSource
  void a_tool_creates_the_tables_on_mysql(Tool tool) throws Exception {
    DataSource migrated = MySql.dataSource(MySql.shared(MySql.Product.MYSQL).newDatabase());
    List<String> scripts = List.of("log/mysql.sql", "log/mysql-polling.sql", "barrier/mysql.sql");
    for (int i = 0; i < scripts.size(); i++) {
      Path script = directory.resolve("V" + (i + 1) + "__mysql.sql");
      Files.write(
          script,
          new ClassPathResource("META-INF/quorate/sql/" + scripts.get(i)).getContentAsByteArray());
      migrate(tool, migrated, script);
    }
    try (var log = JdbcTransactionLog.open(JdbcLogConfig.builder(migrated).build())) {
      var call =
          new BranchRef(
              new TxId("a"),
              "b",
              Phase.TRY,
              1,
              log.acquire("node-1", Duration.ofMinutes(1)),
              log.now());
      assertThat(Barrier.mysql().execute(migrated, call, SqlChanges.none()))
          .isInstanceOf(Verdict.Ok.class);
    }
  }
}
