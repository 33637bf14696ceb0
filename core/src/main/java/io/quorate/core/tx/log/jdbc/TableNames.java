package io.quorate.core.tx.log.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;

/** The names of the tables, as they are written in SQL. */
record TableNames(String prefix) {
  /**
   * Finds the tables on this connection's search path and qualifies their names with database and
   * schema. A connection with another search path then uses the same tables, and one to another
   * database fails instead of writing to tables that no coordinator reads.
   */
  static TableNames resolve(Connection connection, JdbcDialect dialect, String tablePrefix)
      throws SQLException {
    String epoch = new TableNames(tablePrefix).epoch();
    try (Statement statement = connection.createStatement()) {
      return switch (dialect) {
        case POSTGRESQL -> {
          String sql =
              "select current_database(), nspname from pg_namespace where oid ="
                  + " (select relnamespace from pg_class where oid = '"
                  + epoch
                  + "'::regclass)";
          try (ResultSet row = statement.executeQuery(sql)) {
            row.next();
            yield qualified(row.getString(1), row.getString(2), tablePrefix);
          }
        }
        case H2 -> {
          try (ResultSet row = statement.executeQuery("select * from " + epoch + " where false")) {
            ResultSetMetaData table = row.getMetaData();
            yield qualified(table.getCatalogName(1), table.getSchemaName(1), tablePrefix);
          }
        }
      };
    }
  }

  private static TableNames qualified(String database, String schema, String tablePrefix) {
    return new TableNames(quoted(database) + "." + quoted(schema) + "." + tablePrefix);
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
