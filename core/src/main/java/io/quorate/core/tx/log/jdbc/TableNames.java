package io.quorate.core.tx.log.jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/** The names of the tables, as they are written in the SQL of their database. */
record TableNames(Dialect dialect, String prefix) {
  /**
   * Finds the tables on this connection's search path and qualifies their names with database and
   * schema. A connection with another search path then uses the same tables, and one to another
   * database fails instead of writing to tables that no coordinator reads.
   */
  static TableNames resolve(Connection connection, Dialect dialect, String tablePrefix)
      throws SQLException {
    String qualifier = dialect.qualifier(connection, new TableNames(dialect, tablePrefix).epoch());
    return new TableNames(dialect, qualifier + "." + tablePrefix);
  }

  static String quoted(String database, String schema) {
    return quoted(database) + "." + quoted(schema);
  }

  private static String quoted(String identifier) {
    return '"' + identifier.replace("\"", "\"\"") + '"';
  }

  String format() {
    return prefix + "format";
  }

  String epoch() {
    return prefix + "epoch";
  }

  String fence() {
    return prefix + "fence";
  }

  String head() {
    return prefix + "head";
  }

  String log() {
    return prefix + "log";
  }

  String lock() {
    return prefix + "lock";
  }

  String identity() {
    return prefix + "identity";
  }

  String member() {
    return prefix + "member";
  }

  String inbox() {
    return prefix + "inbox";
  }

  String tag() {
    return prefix + "tag";
  }

  String signal() {
    return prefix + "signal";
  }
}
