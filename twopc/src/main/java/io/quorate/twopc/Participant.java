package io.quorate.twopc;

import static java.util.Objects.requireNonNull;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import javax.sql.XADataSource;

/**
 * A database that takes part in transactions. Its name is in the log and in the ids of prepared
 * branches: do not change it while unfinished transactions may exist. Safe for use by many threads.
 */
public final class Participant {
  private final String name;
  private final ResourceManager store;
  private final boolean last;

  private Participant(String name, ResourceManager store, boolean last) {
    if (!BranchId.BRANCH.matcher(requireNonNull(name, "name")).matches()) {
      throw new IllegalArgumentException(
          "name: \"%s\" (expected: 1..48 letters, digits, '.', '-' and '_')".formatted(name));
    }
    this.name = name;
    this.store = store;
    this.last = last;
  }

  /**
   * PostgreSQL 15 or later with {@code max_prepared_transactions} above the number of transactions
   * at a time.
   *
   * @param database any data source, a pool for example; not one for XA. Needs one connection for
   *     each concurrent transaction, and one more for recovery
   */
  public static Participant postgres(String name, DataSource database) {
    return new Participant(name, new PostgresStore(requireNonNull(database, "database")), false);
  }

  /**
   * A database that speaks XA: H2, MariaDB, MySQL from 8.0.30 on with {@code xa_detach_on_prepare},
   * Oracle, Db2, SQL Server. Not PostgreSQL, whose driver reports a transaction as prepared
   * although it was rolled back: use {@link #postgres} for it.
   *
   * @param database opens the connections, which are kept here and reused by later transactions
   */
  public static Participant xa(String name, XADataSource database) {
    return new Participant(name, new XaStore(requireNonNull(database, "database")), false);
  }

  /**
   * The PostgreSQL database that holds the coordinator's log, 15 or later. It is never prepared:
   * once all others are, its own commit carries the decision (last resource commit). That saves its
   * two forced writes and the log's (each waits for an fsync), and {@code
   * max_prepared_transactions} need not be set there. At most one in a transaction.
   *
   * @param database the one that the coordinator's {@link
   *     io.quorate.core.tx.log.jdbc.JdbcTransactionLog} is in
   */
  public static Participant postgresWithLog(String name, DataSource database) {
    return new Participant(name, new PostgresStore(requireNonNull(database, "database")), true);
  }

  /** Its name in the log and in messages. */
  public String name() {
    return name;
  }

  /** A connection outside of any transaction of a coordinator; the caller's to close. */
  public Connection connection() throws SQLException {
    return store.connection();
  }

  ResourceManager store() {
    return store;
  }

  boolean isLast() {
    return last;
  }

  @Override
  public String toString() {
    return name;
  }
}
