package io.quorate.testkit.barrier;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.barrier.SqlChanges;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;

/**
 * A test participant with accounts whose money is available, frozen or spent. It records every
 * effect in a table without a unique key, so that duplicates are visible, and reads the barrier's
 * table with plain SQL.
 */
record Shop(DataSource dataSource, String table) {
  static final int ACCOUNTS = 8;
  static final long MONEY = 1_000_000;

  // The codes in the state column of the barrier's table.
  static final int TRIED = 1;
  static final int CONFIRMED = 2;
  static final int CANCELLED = 3;
  static final int CANCELLED_BEFORE_TRY = 4;
  static final int REFUSED = 5;

  void create() throws SQLException {
    try (Connection connection = dataSource.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(
          "create table "
              + table
              + "_effects (tx varchar(200), branch varchar(64), phase varchar(9))");
      statement.execute(
          "create table "
              + table
              + "_account (id int primary key, avail bigint, frozen bigint, spent bigint)");
      for (int id = 0; id < ACCOUNTS; id++) {
        statement.execute(
            "insert into " + table + "_account values (" + id + ", " + MONEY + ", 0, 0)");
      }
    }
  }

  /** Records the call's effect and moves one unit of money. */
  void effect(Connection connection, BranchRef ref) throws SQLException {
    effect(ref).on(connection);
  }

  /** Returns the statements that record the call's effect and move one unit of money. */
  SqlChanges effect(BranchRef ref) {
    String move =
        switch (ref.phase()) {
          case TRY -> "avail = avail - 1, frozen = frozen + 1";
          case CONFIRM -> "frozen = frozen - 1, spent = spent + 1";
          case CANCEL -> "avail = avail + 1, frozen = frozen - 1";
        };
    return SqlChanges.change(
            "insert into " + table + "_effects values (?, ?, ?)",
            ref.tx().value(),
            ref.branch(),
            ref.phase().name())
        .then(
            "update " + table + "_account set " + move + " where id = ?",
            Math.floorMod(ref.tx().hashCode(), ACCOUNTS));
  }

  /** Returns the phases that took effect, including duplicates, in the order of {@link Phase}. */
  String effects(BranchRef ref) throws SQLException {
    List<String> all = new ArrayList<>();
    for (Phase phase : Phase.values()) {
      int count =
          (int)
              number(
                  "select count(*) from "
                      + table
                      + "_effects where tx = ? and branch = ? and phase = '"
                      + phase
                      + "'",
                  ref);
      for (int i = 0; i < count; i++) {
        all.add(phase.name());
      }
    }
    return String.join(" ", all);
  }

  /** Returns the state code in the branch's barrier row, or 0 if there is no row. */
  int state(BranchRef ref) throws SQLException {
    return (int) number("select state from " + table + " where tx = ? and branch = ?", ref);
  }

  long epoch(BranchRef ref) throws SQLException {
    return number("select epoch from " + table + " where tx = ? and branch = ?", ref);
  }

  /** Returns the total of all money, and the frozen part of it. */
  long[] moneyAndFrozen() throws SQLException {
    try (Connection connection = dataSource.getConnection();
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "select sum(avail + frozen + spent), sum(frozen) from " + table + "_account")) {
      row.next();
      return new long[] {row.getLong(1), row.getLong(2)};
    }
  }

  int rows() throws SQLException {
    try (Connection connection = dataSource.getConnection();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("select count(*) from " + table)) {
      row.next();
      return row.getInt(1);
    }
  }

  long number(String sql) throws SQLException {
    try (Connection connection = dataSource.getConnection();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      row.next();
      return row.getLong(1);
    }
  }

  private long number(String sql, BranchRef ref) throws SQLException {
    try (Connection connection = dataSource.getConnection();
        PreparedStatement select = connection.prepareStatement(sql)) {
      select.setString(1, ref.tx().value());
      select.setString(2, ref.branch());
      try (ResultSet row = select.executeQuery()) {
        return row.next() ? row.getLong(1) : 0;
      }
    }
  }
}
