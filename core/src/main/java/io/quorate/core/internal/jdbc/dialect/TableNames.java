package io.quorate.core.internal.jdbc.dialect;

import java.sql.Connection;
import java.sql.SQLException;

/** The names of the tables, as they are written in the SQL of their database. */
public record TableNames(Dialect dialect, String prefix) {
  /**
   * Finds the tables on this connection's search path and qualifies their names with database and
   * schema. A connection with another search path then uses the same tables, and one to another
   * database fails instead of writing to tables that no coordinator reads.
   */
  public static TableNames resolve(Connection connection, Dialect dialect, String tablePrefix)
      throws SQLException {
    String qualifier = dialect.qualifier(connection, new TableNames(dialect, tablePrefix).epoch());
    return new TableNames(dialect, qualifier + "." + tablePrefix);
  }

  /** Returns the qualifier of a table in standard SQL. */
  public static String quoted(String database, String schema) {
    return quoted(database) + "." + quoted(schema);
  }

  private static String quoted(String identifier) {
    return '"' + identifier.replace("\"", "\"\"") + '"';
  }

  String format() {
    return prefix + "format";
  }

  /** The table of each shard's lease and token counter. */
  public String epoch() {
    return prefix + "epoch";
  }

  /** MySQL's table of the coordinators that may write. */
  public String fence() {
    return prefix + "fence";
  }

  /** The table with one row per transaction. */
  public String head() {
    return prefix + "head";
  }

  /** The table of the records. */
  public String log() {
    return prefix + "log";
  }

  /** The table of the semantic locks. */
  public String lock() {
    return prefix + "lock";
  }

  /** The table of each shard's random identity. */
  public String identity() {
    return prefix + "identity";
  }

  /** The table of the replicas. */
  public String member() {
    return prefix + "member";
  }

  /** The table of the requests between replicas. */
  public String inbox() {
    return prefix + "inbox";
  }

  /** The table of the search tags. */
  public String tag() {
    return prefix + "tag";
  }

  /** The table of the signals and replies. */
  public String signal() {
    return prefix + "signal";
  }
}
