package io.quorate.twopc;

import io.quorate.core.tx.sql.SqlFailures;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;

/** The coordinator's own statements on a connection. */
final class Statements {
  private Statements() {}

  static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** The first value of a query; empty where it is NULL or there is none. */
  static String value(Connection connection, String sql, String... parameters) throws SQLException {
    try (PreparedStatement select = connection.prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) {
        select.setString(i + 1, parameters[i]);
      }
      try (ResultSet row = select.executeQuery()) {
        return row.next() ? Objects.toString(row.getString(1), "") : "";
      }
    }
  }

  /** Whether a failure may stand for a lost server: poolers report that as XX000 or 08P01. */
  static boolean isNoAnswer(SQLException failed) {
    String state = failed.getSQLState();
    return state == null
        || state.matches("(08|57P|58|XX|40003|HYT|70100).*")
        || (!state.startsWith("53")
            && !SqlFailures.isReadOnly(failed)
            && SqlFailures.of(failed) == SqlFailures.CONNECTION);
  }
}
