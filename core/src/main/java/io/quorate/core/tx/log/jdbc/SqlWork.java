package io.quorate.core.tx.log.jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/** Work on a connection. It may run more than once, each time in a new transaction. */
@FunctionalInterface
interface SqlWork<T> {
  /** Does the work, and leaves the connection open. */
  T on(Connection connection) throws SQLException;
}
