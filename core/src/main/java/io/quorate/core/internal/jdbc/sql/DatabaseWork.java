package io.quorate.core.internal.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;

/** Work on a connection. It may run more than once, each time in a new transaction. */
@FunctionalInterface
public interface DatabaseWork<T> {
  /** Does the work, and leaves the connection open. */
  T on(Connection connection) throws SQLException;
}
