package io.quorate.core.tx.log.jdbc;

import io.quorate.core.tx.internal.SqlScript;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates and finds the tables of a log. */
final class Schema {
  private static final Logger LOG = LoggerFactory.getLogger(JdbcTransactionLog.class);

  /** The SQL states of PostgreSQL and H2. */
  private static final Set<String> INSUFFICIENT_PRIVILEGE = Set.of("42501", "90096");

  /**
   * A new foreign key or index waits for open transactions that have written to its table, and all
   * other writers queue behind it.
   */
  private static final String LOCK_TIMEOUT = "select set_config('lock_timeout', '200ms', true); ";

  private Schema() {}

  static TableNames resolve(Connection connection, JdbcDialect dialect, JdbcLogConfig config) {
    try {
      TableNames names = TableNames.resolve(connection, dialect, config.tablePrefix());
      if (!connection.getAutoCommit()) {
        connection.rollback();
      }
      return names;
    } catch (SQLException failure) {
      throw notOpened(config, failure);
    }
  }

  static LogUnavailableException notOpened(JdbcLogConfig config, Exception cause) {
    return new LogUnavailableException(
        "shard %s was not opened; if its tables are missing, run createTables: %s"
            .formatted(config.shard(), cause.getMessage()),
        cause);
  }

  static void create(Connection connection, JdbcDialect dialect, String tablePrefix)
      throws SQLException {
    SqlScript.requireIdentifier("tablePrefix", tablePrefix);
    // Before anything is created: a newer release may have done without one of these tables.
    boolean unused = TableVersion.check(connection, new TableNames(tablePrefix));
    script(dialect.schema(), tablePrefix).run(connection);
    boolean autoCommit = connection.getAutoCommit();
    if (!autoCommit) {
      connection.commit();
      connection.setAutoCommit(true);
    }
    try {
      if (dialect == JdbcDialect.POSTGRESQL) {
        runIfPossible(connection, dialect, "replicas", tablePrefix);
        runIfPossible(connection, dialect, "identity", tablePrefix);
      }
      runIfPossible(connection, dialect, "signals", tablePrefix);
      runIfPossible(connection, dialect, "search", tablePrefix);
    } finally {
      restore(connection, autoCommit);
    }
  }

  /**
   * The log opens without the tables of a feature, which reports them as missing when it is used.
   */
  private static void runIfPossible(
      Connection connection, JdbcDialect dialect, String feature, String tablePrefix)
      throws SQLException {
    try {
      script(dialect.script(feature), tablePrefix)
          .run(connection, dialect == JdbcDialect.POSTGRESQL ? LOCK_TIMEOUT : "");
    } catch (SQLException failure) {
      if (SqlFailures.of(failure) == SqlFailures.BLOCKED) {
        LOG.warn(
            "optional tables not created because the log's tables stayed locked: script={}",
            dialect.script(feature));
      } else if (!INSUFFICIENT_PRIVILEGE.contains(String.valueOf(failure.getSQLState()))) {
        throw failure;
      }
    }
  }

  static void createSearchIndexes(Connection connection, JdbcDialect dialect, String tablePrefix)
      throws SQLException {
    SqlScript script =
        script(dialect.script("indexes"), SqlScript.requireIdentifier("tablePrefix", tablePrefix));
    boolean autoCommit = connection.getAutoCommit();
    connection.setAutoCommit(true);
    try {
      TableVersion.require(connection, new TableNames(tablePrefix));
      switch (dialect) {
        case POSTGRESQL -> script.createIndexesConcurrently(connection);
        case H2 -> script.run(connection);
      }
    } finally {
      restore(connection, autoCommit);
    }
  }

  private static void restore(Connection connection, boolean autoCommit) throws SQLException {
    if (!connection.isClosed()) {
      connection.setAutoCommit(autoCommit);
    }
  }

  private static SqlScript script(String name, String tablePrefix) {
    return SqlScript.of(Schema.class, name, Map.of("prefix", tablePrefix));
  }
}
