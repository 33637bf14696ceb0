package io.quorate.benchmarks.safety;

import io.quorate.benchmarks.kit.Banks;
import io.quorate.benchmarks.kit.Database;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;

/**
 * One of the two databases, as it is seen from outside of the transaction manager.
 *
 * @param product as its address names it
 * @param url its address, past all that stands in the way
 * @param inDoubt asks for what is prepared, a row for each
 */
record Bank(String product, String url, String user, String inDoubt) {
  private static final Duration CLOSED_MAX = Duration.ofSeconds(20);
  private static final Duration LOOK_AGAIN = Duration.ofMillis(250);

  /**
   * What is there.
   *
   * @param cents on the account that the transfer changes
   * @param prepared branches that have not ended
   */
  record Books(String product, long cents, int prepared) {
    @Override
    public String toString() {
      return prepared == 0
          ? String.format(Locale.ROOT, "%s %d", product, cents)
          : String.format(Locale.ROOT, "%s %d and %d prepared", product, cents, prepared);
    }
  }

  static Bank postgres(String url, String user) {
    return new Bank(
        "PostgreSQL",
        url,
        user,
        "select gid from pg_prepared_xacts where database = current_database()");
  }

  /**
   * As a logical replica is before the transfer: the same account, and transaction numbers of its
   * own, which have committed.
   */
  static Bank replica(Database empty) throws SQLException {
    try (Connection bank = DriverManager.getConnection(empty.url(), empty.user(), "");
        Statement statement = bank.createStatement()) {
      statement.execute("create table account as select 0 as id, " + Banks.CENTS + " as cents");
      statement.execute(
          "do 'begin for i in 1..2000 loop perform pg_current_xact_id(); commit; end loop; end'");
    }
    return postgres(empty.url(), empty.user());
  }

  static Bank h2(String url, String user) {
    return new Bank("H2", url, user, "select transaction_name from information_schema.in_doubt");
  }

  static Bank mariadb(String url, String user) {
    return new Bank("MariaDB", url, user, "xa recover");
  }

  /**
   * Reads what is there. A file of H2 changes hands when an application starts, and is closed to
   * all other processes for a moment.
   */
  Books read() throws SQLException {
    long until = System.nanoTime() + CLOSED_MAX.toNanos();
    while (true) {
      try {
        return readNow();
      } catch (SQLException closed) {
        if (System.nanoTime() - until > 0) {
          throw closed;
        }
        LockSupport.parkNanos(LOOK_AGAIN.toNanos());
      }
    }
  }

  private Books readNow() throws SQLException {
    try (Connection bank = DriverManager.getConnection(url, user, "");
        Statement statement = bank.createStatement()) {
      long cents;
      try (ResultSet account = statement.executeQuery("select cents from account where id = 0")) {
        account.next();
        cents = account.getLong(1);
      }
      int prepared = 0;
      try (ResultSet branches = statement.executeQuery(inDoubt)) {
        while (branches.next()) {
          prepared++;
        }
      }
      return new Books(product, cents, prepared);
    }
  }
}
