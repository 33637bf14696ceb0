package io.quorate.tcc;

import io.quorate.core.tx.barrier.Barrier;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;

/** A participant's database with accounts and a barrier, which tests inspect with plain SQL. */
record Bank(String name, DataSource dataSource, Barrier barrier, boolean inSql) {
  static final String BARRIER = "tcc_barrier";

  Bank(String name, DataSource dataSource, Barrier barrier) {
    this(name, dataSource, barrier, false);
  }

  /** Returns a copy whose participant uses {@link AccountsInSql}. */
  Bank allInSql() {
    return new Bank(name, dataSource, barrier, true);
  }

  /** Creates the tables if necessary, and empties them. */
  Bank create() throws SQLException {
    try (Connection connection = dataSource.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(
          "create table if not exists account"
              + " (id varchar(40) primary key, free bigint not null, held bigint not null)");
      barrier.createTable(connection);
      statement.execute("delete from account");
      statement.execute("delete from " + BARRIER);
    }
    return this;
  }

  Bank with(String account, long cents) throws SQLException {
    try (Connection connection = dataSource.getConnection();
        PreparedStatement insert =
            connection.prepareStatement("insert into account values (?, ?, 0)")) {
      insert.setString(1, account);
      insert.setLong(2, cents);
      insert.executeUpdate();
    }
    return this;
  }

  Participant<Move, String> participant() {
    return inSql
        ? Participant.named(name, Move.class, String.class)
            .sql(dataSource, barrier, new AccountsInSql())
        : participant(new Accounts());
  }

  Participant<Move, String> participant(Resource<Move, String> resource) {
    return Participant.named(name, Move.class, String.class).jdbc(dataSource, barrier, resource);
  }

  /** Returns the total available balance. */
  long free() throws SQLException {
    return number("select coalesce(sum(free), 0) from account");
  }

  /** Returns the total reserved balance. */
  long held() throws SQLException {
    return number("select coalesce(sum(held), 0) from account");
  }

  /** Counts the branches that are tried, but neither confirmed nor cancelled. */
  long undecided() throws SQLException {
    return number("select count(*) from " + BARRIER + " where state = 1");
  }

  /**
   * Returns the barrier state of a transaction's branch (1 tried, 2 confirmed), or 0 without a row.
   */
  long state(String tx) throws SQLException {
    return number("select coalesce(max(state), 0) from " + BARRIER + " where tx = '" + tx + "'");
  }

  long number(String sql) throws SQLException {
    try (Connection connection = dataSource.getConnection();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      row.next();
      return row.getLong(1);
    }
  }
}
