package io.quorate.demo.database;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Runs queries that have no parameters. */
public final class Sql {
  private Sql() {}

  /** Returns the single number that a query selects, or 0 for SQL NULL. */
  public static long number(Connection database, String query) throws SQLException {
    try (Statement statement = database.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      rows.next();
      return rows.getLong(1);
    }
  }

  /** Returns the first column of every row as a string. */
  public static List<String> texts(Connection database, String query) throws SQLException {
    List<String> texts = new ArrayList<>();
    each(database, query, row -> texts.add(row.getString(1)));
    return texts;
  }

  public static void each(Connection database, String query, RowConsumer consumer)
      throws SQLException {
    try (Statement statement = database.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      while (rows.next()) {
        consumer.take(rows);
      }
    }
  }

  @FunctionalInterface
  public interface RowConsumer {
    void take(ResultSet row) throws SQLException;
  }
}
