package io.quorate.benchmarks.kit;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;

/**
 * The application's table in the saga benchmark, on PostgreSQL. It has no unique key, so only the
 * engine can prevent a duplicate row.
 */
public final class OrderRows {
  /** Creates the table. */
  public static final String SCHEMA =
      "create table order_row (id text not null, step text not null)";

  /** Inserts a row; the parameters are the saga's id and the step's name. */
  public static final String INSERT = "insert into order_row values (?, ?)";

  /** The names of a saga's steps. */
  public static final List<String> STEPS = List.of("reserve", "charge", "ship");

  private OrderRows() {}

  /** Returns the id of saga number {@code n}. */
  public static String id(long n) {
    return "order-" + n;
  }

  /** Inserts a row within the connection's transaction. */
  public static void insert(Connection connection, String id, String step) throws SQLException {
    try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
      insert.setString(1, id);
      insert.setString(2, step);
      insert.executeUpdate();
    }
  }

  /**
   * Checks that the table has exactly one row for each saga and step.
   *
   * @throws IllegalStateException if a row is missing, duplicated or unexpected
   */
  public static void requireExactlyOnce(ConnectionPool pool, long sagas, List<String> steps)
      throws SQLException {
    String sql =
        """
        select count(*)
        from (select 'order-' || n as id, step, 1 as copies
              from generate_series(0, ? - 1) n, unnest(?) step) expected
        full join (select id, step, count(*) as copies from order_row group by id, step) actual
          using (id, step)
        where expected.copies is distinct from actual.copies
        """;
    try (Connection connection = pool.borrow();
        PreparedStatement query = connection.prepareStatement(sql)) {
      query.setLong(1, sagas);
      query.setArray(2, connection.createArrayOf("text", steps.toArray()));
      try (ResultSet wrong = query.executeQuery()) {
        wrong.next();
        if (wrong.getLong(1) > 0) {
          throw new IllegalStateException(
              "rows missing, duplicated or unexpected: %d (expected: 0)"
                  .formatted(wrong.getLong(1)));
        }
      }
    }
  }
}
