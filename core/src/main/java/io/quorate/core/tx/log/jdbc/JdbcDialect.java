package io.quorate.core.tx.log.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * The databases a {@link JdbcTransactionLog} runs on.
 *
 * @hidden
 */
public enum JdbcDialect {
  /** PostgreSQL 12 or later. */
  POSTGRESQL("postgresql.sql", "select extract(epoch from clock_timestamp())"),

  /**
   * H2 2.2 or later, embedded or as a server. The user needs the ADMIN right: an append that must
   * be durable ends with {@code CHECKPOINT SYNC}, because H2's COMMIT alone does not reach the
   * disk.
   */
  H2("h2.sql", "select extract(epoch from current_timestamp)");

  private final String schema;
  private final String now;

  JdbcDialect(String schema, String now) {
    this.schema = schema;
    this.now = now;
  }

  /** The resource with the tables, beside {@link JdbcTransactionLog}. */
  String schema() {
    return schema;
  }

  /** Returns the resource with the tables of an optional feature. */
  String script(String feature) {
    return schema.replace(".sql", "-" + feature + ".sql");
  }

  /** Reads the database's time, in seconds since 1970. */
  String now() {
    return now;
  }

  /**
   * The dialect of the database behind {@code connection}.
   *
   * @throws IllegalArgumentException when the log does not run on it
   */
  static JdbcDialect of(Connection connection) throws SQLException {
    String product = connection.getMetaData().getDatabaseProductName();
    return switch (product) {
      case "PostgreSQL" -> POSTGRESQL;
      case "H2" -> requireSupportedMode(connection);
      default ->
          throw new IllegalArgumentException(
              "dataSource: a database named \"" + product + "\" (expected: PostgreSQL or H2)");
    };
  }

  /** The other modes lack {@code LIMIT}, or store an empty string as null. */
  private static JdbcDialect requireSupportedMode(Connection h2) throws SQLException {
    List<String> supported =
        List.of("REGULAR", "LEGACY", "DB2", "HSQLDB", "MariaDB", "MySQL", "PostgreSQL");
    String sql =
        "select SETTING_VALUE from INFORMATION_SCHEMA.SETTINGS where SETTING_NAME = 'MODE'";
    for (String mode : Statements.query(h2, sql, row -> row.getString(1))) {
      if (!supported.contains(mode)) {
        throw new IllegalArgumentException(
            "dataSource: H2 in the mode %s (expected: one of %s)".formatted(mode, supported));
      }
    }
    return H2;
  }
}
