package io.quorate.twopc;

import io.quorate.core.tx.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a database's transaction the one that the coordinator began. Refuses statements that would
 * end it, and notices what no text shows: calls on the driver's own connection, and functions of
 * H2. MySQL, MariaDB and Oracle refuse those themselves in an XA branch.
 */
final class TransactionGuard {
  private static final String BEGAN = "select extract(epoch from now())";
  private static final String H2_HAS_CHANGES =
      "select contains_uncommitted from information_schema.sessions where session_id ="
          + " session_id()";

  private final Connection connection;
  private final SqlDialect dialect;
  private boolean hasBegun;
  private boolean isExposed;
  private boolean isEnded;

  /** A driver may reconnect by itself, and the new session is outside the transaction. */
  private boolean isConnectionLost;

  /** Why it cannot commit, unless the application rolls back to a savepoint. */
  private @Nullable SQLException failure;

  /**
   * PostgreSQL: the start and the number of the transaction when the driver's objects were exposed.
   */
  private String began = "";

  private String number = "";

  /** H2: whether the transaction had changes after the last statement. */
  private boolean hadChanges;

  /** H2: whether the savepoint from before the first statement should exist. */
  private boolean isMarked;

  TransactionGuard(Connection connection, SqlDialect dialect) {
    this.connection = connection;
    this.dialect = dialect;
  }

  static SQLException refusal(String what) {
    return new SQLException(
        what + ": not on this connection (expected: the coordinator ends it)", "2D000");
  }

  boolean hasBegun() {
    return hasBegun;
  }

  /** Whether {@link #wasEnded} asks the database. */
  boolean needsCheck() {
    return isExposed || dialect == SqlDialect.H2;
  }

  @Nullable SQLException failure() {
    return failure;
  }

  /** Refuses a text that would end the transaction. That counts as a failed statement. */
  void admit(SqlText text) throws SQLException {
    if (text.ending() != null) {
      SQLException refused = refusal(text.ending() + ", which ends the transaction");
      failure = refused;
      throw refused;
    }
  }

  /**
   * Before the application sends something: fails as PostgreSQL does without the driver's
   * savepoints.
   */
  void before(boolean recovers) throws SQLException {
    if (isExposed && dialect == SqlDialect.H2) {
      after(false);
    }
    if (isEnded) {
      throw refusal("a statement after COMMIT or ROLLBACK");
    }
    if (failure != null && (!recovers || isConnectionLost)) {
      throw new SQLException(aborted(failure), "25P02", failure);
    }
    if (!hasBegun && dialect == SqlDialect.H2) {
      Statements.execute(connection, "savepoint quorate_branch");
      isMarked = true;
    }
    hasBegun = true;
  }

  static String aborted(SQLException failure) {
    return "current transaction is aborted by an earlier error: " + failure.getMessage();
  }

  /** After it has succeeded. */
  void after(boolean rolledBackPart) throws SQLException {
    if (rolledBackPart) {
      failure = null;
    }
    if (dialect == SqlDialect.H2) {
      boolean hasChanges = Boolean.parseBoolean(Statements.value(connection, H2_HAS_CHANGES));
      isEnded |= hadChanges && !hasChanges && !rolledBackPart;
      hadChanges = hasChanges;
    }
  }

  /**
   * Other databases than PostgreSQL undo only the statement, except with SQLSTATE class 40.
   * Connector/J also gives that class to a lock timeout, which leaves the transaction intact.
   */
  void failed(SQLException thrown) {
    isConnectionLost |=
        dialect != SqlDialect.POSTGRESQL
            && (String.valueOf(thrown.getSQLState()).startsWith("08")
                || thrown instanceof SQLRecoverableException);
    boolean aborts =
        dialect == SqlDialect.POSTGRESQL
            ? isFromServer(thrown)
            : isConnectionLost
                || (String.valueOf(thrown.getSQLState()).startsWith("40")
                    && !(dialect == SqlDialect.MYSQL
                        && SqlFailures.of(thrown) == SqlFailures.BLOCKED));
    if (aborts && failure == null) {
      failure = thrown;
      hadChanges = false;
      isMarked = false;
    }
  }

  /** An error that the driver finds by itself, such as a missing parameter, aborts nothing. */
  private static boolean isFromServer(SQLException thrown) {
    for (Throwable each : thrown) {
      if (hasServerMessage(each)) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasServerMessage(Throwable thrown) {
    try {
      return thrown.getClass().getMethod("getServerErrorMessage").invoke(thrown) != null;
    } catch (ReflectiveOperationException notOfTheDriver) {
      return false;
    }
  }

  /** The application gets an object of the driver, on which nothing can be refused. */
  void expose() throws SQLException {
    if (isExposed || failure != null) {
      return;
    }
    before(false);
    if (dialect == SqlDialect.POSTGRESQL) {
      began = Statements.value(connection, BEGAN);
      number = Statements.value(connection, "select pg_current_xact_id_if_assigned()");
    }
    isExposed = true;
  }

  /**
   * Whether a part of the work may have been committed or rolled back by the application.
   *
   * @param rollsBack whether the transaction is given up, so that the check may destroy its work
   */
  boolean wasEnded(boolean rollsBack) throws SQLException {
    if (dialect == SqlDialect.H2 && hasBegun) {
      after(false);
      isEnded |= connection.getAutoCommit() || (rollsBack && isMarked && !rollsBackToMark());
    } else if (dialect == SqlDialect.POSTGRESQL && isExposed && !isEnded) {
      try {
        isEnded = !Statements.value(connection, BEGAN).equals(began);
      } catch (SQLException aborted) {
        if (!rollsBack) {
          throw aborted;
        }
        Statements.execute(connection, "rollback and chain");
        isEnded =
            Statements.value(connection, "select pg_xact_status(nullif(?, '')::xid8)", number)
                .equals("committed");
      }
    }
    return isEnded;
  }

  private boolean rollsBackToMark() {
    try {
      Statements.execute(connection, "rollback to savepoint quorate_branch");
      return true;
    } catch (SQLException gone) {
      return false;
    }
  }
}
