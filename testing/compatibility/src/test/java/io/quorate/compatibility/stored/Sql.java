package io.quorate.compatibility.stored;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;

/** Runs statements, each on a connection of its own. */
public final class Sql {
  private Sql() {}

  /** Runs a statement, or several if the driver allows that. */
  public static void execute(DataSource source, String sql) throws SQLException {
    try (Connection connection = source.getConnection()) {
      connection.createStatement().execute(sql);
    }
  }

  /** Returns the rows of a query as text. */
  public static List<List<String>> rows(DataSource source, String query) throws SQLException {
    List<List<String>> rows = new ArrayList<>();
    try (Connection connection = source.getConnection();
        ResultSet row = connection.createStatement().executeQuery(query)) {
      while (row.next()) {
        rows.add(new ArrayList<>());
        for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
          rows.getLast().add(row.getString(i));
        }
      }
    }
    return rows;
  }

  /** Returns the first column of a query as text. */
  public static List<String> column(DataSource source, String query) throws SQLException {
    return rows(source, query).stream().map(List::getFirst).toList();
  }
}
