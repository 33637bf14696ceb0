package io.quorate.saga;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.harness.MySql;
import io.quorate.harness.Postgres;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;

/** A participant with a barrier, whose actions book an amount and whose compensations return it. */
final class Wallets {
  private final DataSource database;
  private final Barrier barrier;

  Wallets(DataSource database, Barrier barrier) throws SQLException {
    this.database = database;
    this.barrier = barrier;
    try (Connection connection = database.getConnection()) {
      barrier.createTable(connection);
    }
    sql(database, "create table booking (tx varchar(128), amount int)");
  }

  /** Returns the URL of an empty database of {@code postgresql} or {@code mysql}. */
  static String newDatabase(String product) throws SQLException {
    return product.equals("mysql")
        ? MySql.shared(MySql.Product.MYSQL).newDatabase()
        : Postgres.shared().url(Postgres.shared().newDatabase().getDatabaseName());
  }

  static Wallets on(String product, DataSource database) throws SQLException {
    return new Wallets(database, product.equals("mysql") ? Barrier.mysql() : Barrier.postgres());
  }

  Verdict handle(BranchRef ref, int amount) {
    return barrier.execute(
        database,
        ref,
        connection -> {
          try (PreparedStatement insert =
              connection.prepareStatement("insert into booking values (?, ?)")) {
            insert.setString(1, ref.tx().value());
            insert.setInt(2, ref.phase() == Phase.TRY ? amount : -amount);
            insert.executeUpdate();
          }
          return new byte[0];
        });
  }

  /** Returns the amounts that were booked for a saga, largest first. */
  List<Integer> bookings(String id) throws SQLException {
    return sql(database, "select amount from booking where tx = '" + id + "' order by 1 desc")
        .stream()
        .map(Integer::valueOf)
        .toList();
  }

  /** Runs a statement, and returns the first column of its result, if it has one. */
  static List<String> sql(DataSource database, String sql) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.execute(sql) ? statement.getResultSet() : null) {
      List<String> column = new ArrayList<>();
      while (rows != null && rows.next()) {
        column.add(rows.getString(1));
      }
      return column;
    }
  }
}
