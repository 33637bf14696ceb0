package io.quorate.core.tx.sql;

import io.quorate.core.internal.Internal;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Asks PostgreSQL's JDBC driver, without depending on it.
 *
 * @hidden
 */
@Internal
public final class PostgresDriver {
  private static final @Nullable Class<?> CONNECTION = connectionClass();

  private PostgresDriver() {}

  private static @Nullable Class<?> connectionClass() {
    try {
      return Class.forName("org.postgresql.PGConnection");
    } catch (ClassNotFoundException absent) {
      return null;
    }
  }

  /** The driver's own connection behind those of pools; {@code null} with another driver. */
  public static @Nullable Object physical(Connection connection) {
    try {
      return CONNECTION == null ? null : connection.unwrap(CONNECTION);
    } catch (SQLException anotherDriver) {
      return null;
    }
  }

  /**
   * The process id that the driver was told when it connected; 0 if it is not known. It equals
   * {@code pg_backend_pid()} if the session stays the same: a transaction pooler makes one up.
   */
  public static int processId(Connection connection) {
    Object physical = physical(connection);
    try {
      return CONNECTION == null || physical == null
          ? 0
          : (Integer) CONNECTION.getMethod("getBackendPID").invoke(physical);
    } catch (ReflectiveOperationException olderDriver) {
      return 0;
    }
  }
}
