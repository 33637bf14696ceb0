package io.quorate.core.internal.tx.database;

import io.quorate.core.internal.jdbc.sql.Statements;
import io.quorate.core.tx.BranchRef;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Reads the table of a barrier that shares the log's database, and has the default name.
 *
 * <p>After a crash, the coordinator uses it to find out whether a pivot's work has committed,
 * because only the barrier may refuse a step whose work it holds.
 */
public final class BarrierLookup {
  /** The states are those of an action that has committed all of its work, or a part. */
  private static final String HAS_WORK =
      "select 1 from tx_barrier where tx = ? and branch = ? and state in (1, 6)";

  /** The class of SQL states for a table that is missing, or that the user may not read. */
  private static final String NO_ACCESS = "42";

  private BarrierLookup() {}

  /** Returns whether that barrier holds the work of an action; false if there is no such table. */
  public static boolean hasWork(Connection connection, BranchRef action) throws SQLException {
    try {
      return Statements.exists(connection, HAS_WORK, action.tx().value(), action.branch());
    } catch (SQLException failure) {
      if (String.valueOf(failure.getSQLState()).startsWith(NO_ACCESS)) {
        return false;
      }
      throw failure;
    }
  }
}
