package io.quorate.core.tx.log.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;

/** A connection from the data source, given back as it was found. */
final class BorrowedConnection implements AutoCloseable {

  /** How a connection is used. */
  enum Use {
    /** Each statement for itself. */
    STATEMENTS,
    /** Transactions at READ COMMITTED, whatever the data source's default. */
    TRANSACTIONS
  }

  private final Connection connection;
  private final LogTables tables;
  private final boolean autoCommit;
  private final int isolation;
  private final int networkTimeoutMillis;

  private BorrowedConnection(
      Connection connection,
      LogTables tables,
      boolean autoCommit,
      int isolation,
      int networkTimeoutMillis) {
    this.connection = connection;
    this.tables = tables;
    this.autoCommit = autoCommit;
    this.isolation = isolation;
    this.networkTimeoutMillis = networkTimeoutMillis;
  }

  static BorrowedConnection of(Connection connection, Use use, LogTables tables, long timeoutMillis)
      throws SQLException {
    try {
      boolean autoCommit = connection.getAutoCommit();
      int networkTimeoutMillis = limitWaiting(connection, Math.toIntExact(timeoutMillis));
      int isolation = Connection.TRANSACTION_READ_COMMITTED;
      if (use == Use.TRANSACTIONS && !tables.setsIsolation()) {
        isolation = connection.getTransactionIsolation();
        if (isolation != Connection.TRANSACTION_READ_COMMITTED) {
          connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        }
      }
      if (autoCommit != (use == Use.STATEMENTS)) {
        connection.setAutoCommit(use == Use.STATEMENTS);
      }
      tables.enter(connection);
      return new BorrowedConnection(
          connection, tables, autoCommit, isolation, networkTimeoutMillis);
    } catch (SQLException | RuntimeException | Error e) {
      connection.close();
      throw e;
    }
  }

  Connection connection() {
    return connection;
  }

  /** Gives the connection back. Never throws: the data source detects a broken one. */
  @Override
  public void close() {
    try (connection) {
      if (!connection.getAutoCommit()) {
        connection.rollback();
      }
      tables.exit(connection);
      if (isolation != Connection.TRANSACTION_READ_COMMITTED) {
        connection.setTransactionIsolation(isolation);
      }
      if (connection.getAutoCommit() != autoCommit) {
        connection.setAutoCommit(autoCommit);
      }
      limitWaiting(connection, networkTimeoutMillis);
    } catch (SQLException broken) {
      // Whatever was to be written has been committed or has failed before.
    }
  }

  /** Bounds the wait for one answer where the driver can, so that a dead peer is noticed. */
  private static int limitWaiting(Connection connection, int millis) throws SQLException {
    try {
      int before = connection.getNetworkTimeout();
      if (before != millis) {
        connection.setNetworkTimeout(Runnable::run, millis);
      }
      return before;
    } catch (SQLFeatureNotSupportedException none) {
      return 0;
    }
  }
}
