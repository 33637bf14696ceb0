package io.quorate.twopc;

import io.quorate.core.internal.tx.database.MySqlServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.Objects;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;

/** Handles settings, savepoints and write detection for an XA branch on MySQL or MariaDB. */
final class MySqlBranch {
  /**
   * A savepoint that is set with SQL, because the drivers reject JDBC savepoints in an XA branch.
   */
  private record SqlSavepoint(int id, String name) implements Savepoint {
    @Override
    public int getSavepointId() {
      return id;
    }

    @Override
    public String getSavepointName() {
      return name;
    }
  }

  /** A call on the driver's connection. */
  interface Setter {
    void run() throws Throwable;
  }

  private final Connection connection;
  private final XAResource resource;
  private final Xid xid;
  private final long writesBefore;
  private boolean hasWritten;
  private int savepoints;

  /** Starts the branch. */
  MySqlBranch(Connection connection, XAResource resource, Xid xid)
      throws SQLException, XAException {
    this.connection = connection;
    this.resource = resource;
    this.xid = xid;
    // Turn autocommit off. If the driver reconnects by itself, the new session is outside the XA
    // branch, and would otherwise commit each further statement.
    connection.setAutoCommit(false);
    resource.start(xid, XAResource.TMNOFLAGS);
    writesBefore = writes();
  }

  /** Checks the server version and the privilege for XA RECOVER before recovery depends on them. */
  static void requireRecoverable(Connection connection) throws SQLException {
    MySqlServer.requireVersion(connection, "8.0.30", "10.5.2");
    try {
      Statements.execute(connection, "xa recover");
    } catch (SQLException refused) {
      if (Statements.isOutcomeUnknown(refused)) {
        throw refused;
      }
      throw new SQLException(
          "user: %s cannot list prepared branches; run GRANT XA_RECOVER_ADMIN ON *.* for that user"
              .formatted(Statements.value(connection, "select current_user()")),
          "42000",
          refused);
    }
  }

  /**
   * Returns the session's count of row writes. Unlike JDBC update counts, it includes writes by
   * stored functions and excludes unchanged rows.
   */
  private long writes() throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet counters =
            statement.executeQuery(
                "show session status where variable_name in ('Handler_write', 'Handler_update',"
                    + " 'Handler_delete')")) {
      long sum = 0;
      int found = 0;
      for (; counters.next(); found++) {
        sum += counters.getLong(2);
      }
      hasWritten |= found != 3;
      return sum;
    }
  }

  /** Returns whether the branch is certain to have changed nothing. */
  boolean hasOnlyRead() throws SQLException {
    hasWritten = hasWritten || writes() != writesBefore;
    return !hasWritten;
  }

  /** Restarts a branch that has run no statements, to apply a setting that is read at XA START. */
  void restart(Setter setter) throws Throwable {
    resource.end(xid, XAResource.TMSUCCESS);
    resource.rollback(xid);
    try {
      setter.run();
    } finally {
      resource.start(xid, XAResource.TMNOFLAGS);
    }
  }

  /**
   * Implements the JDBC method {@code setSavepoint}, {@code releaseSavepoint} or {@code rollback}
   * by running the equivalent SQL on {@code view}, the application's connection proxy.
   */
  @Nullable Savepoint savepoint(Connection view, String method, @Nullable Object argument)
      throws SQLException {
    if (method.equals("setSavepoint")) {
      Statements.execute(view, "savepoint quorate_" + ++savepoints);
      return new SqlSavepoint(savepoints, Objects.toString(argument, ""));
    }
    if (!(argument instanceof SqlSavepoint savepoint)) {
      throw new SQLException(
          "savepoint: " + argument + " does not belong to this connection", "3B001");
    }
    Statements.execute(
        view,
        (method.equals("rollback") ? "rollback to" : "release")
            + " savepoint quorate_"
            + savepoint.id());
    return null;
  }
}
