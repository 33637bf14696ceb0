package io.quorate.core.internal.tx.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * Detects a commit that the synchronous standby may lack. PostgreSQL commits locally, and then
 * waits for the standby. If that wait is cancelled, it reports success with a warning, although a
 * failover could lose the commit. This class reports that as a lost response, with SQLSTATE 08007.
 *
 * <p>Warnings arrive with the response, so reading them takes no round trip.
 *
 * <p>After a cancelled or terminated wait, the log acknowledges the append only once a later write
 * has reached the standby, and a repeated signal waits again.
 *
 * <p>These can still report a commit that the standby lacks. First, a retry or read that finds the
 * local row: a {@code start} on a standby coordinator, and {@code outcome} or a repeated start on
 * another instance. Second, in two-phase commit, a one-phase or last resource commit, {@code COMMIT
 * PREPARED}, a vote that is read back with {@code answerEarly}, and XA. Third, transactions that
 * the application or Spring commits, including those of {@code startWithin}, {@code Barrier.run},
 * {@code Barrier.decide} and {@code @Branch}.
 */
public final class StandbyWait {
  private static final String WARNING = "01000";
  private static final String RESOLUTION_UNKNOWN = "08007";

  private StandbyWait() {}

  /** Commits, and throws if the wait was cancelled. Clears the connection's earlier warnings. */
  public static void commit(Connection connection) throws SQLException {
    connection.clearWarnings();
    connection.commit();
    requireCompleted(connection.getWarnings());
  }

  /** Throws if the wait of a statement that has just committed or prepared was cancelled. */
  public static void requireCompleted(Statement executed) throws SQLException {
    requireCompleted(executed.getWarnings());
  }

  private static void requireCompleted(@Nullable SQLWarning first) throws SQLException {
    for (SQLWarning each = first; each != null; each = each.getNextWarning()) {
      // The text is localized and the SQLSTATE is generic, so only the routine identifies it.
      if (WARNING.equals(each.getSQLState()) && "SyncRepWaitForLSN".equals(routine(each))) {
        throw new SQLException(
            "the wait for the synchronous standby was cancelled, so a failover may lose the commit",
            RESOLUTION_UNKNOWN,
            each);
      }
    }
  }

  /** Returns the server function that raised a warning. The driver is an optional dependency. */
  private static @Nullable Object routine(SQLWarning warning) {
    try {
      Object message = warning.getClass().getMethod("getServerErrorMessage").invoke(warning);
      return message == null ? null : message.getClass().getMethod("getRoutine").invoke(message);
    } catch (ReflectiveOperationException anotherDriver) {
      return null;
    }
  }
}
