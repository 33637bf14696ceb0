package io.quorate.core.internal.jdbc.dialect;

import io.quorate.core.tx.log.jdbc.TableVersionException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;

/**
 * Checks the schema version, which all shards in the tables share. The check runs before tables are
 * created, when a log is opened, and whenever an epoch is acquired. A migration to a newer version
 * must acquire the shards first: an older release that is still running is then fenced, and fails
 * this check when it tries to take over again.
 */
public final class TableVersion {

  /** The schema version of this release. It must match the SQL scripts. */
  static final int SUPPORTED = 1;

  /** The SQL states for a missing table. The first is PostgreSQL's; MySQL and H2 use the others. */
  public static final Set<String> NO_TABLE = Set.of("42P01", "42S02", "42S03", "42S04");

  private TableVersion() {}

  /**
   * Rejects tables of a newer release.
   *
   * @return false if no version is stored yet
   * @throws TableVersionException if a newer release wrote the tables
   */
  public static boolean check(Connection connection, TableNames names) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery("select version from " + names.format() + " where id = 1")) {
      if (!row.next()) {
        return false;
      }
      if (row.getInt(1) > SUPPORTED) {
        throw new TableVersionException(
            "%s: version %d (expected: <= %d); use the release that wrote the tables, or a later one"
                .formatted(names.format(), row.getInt(1), SUPPORTED),
            null);
      }
      return true;
    } catch (SQLException failure) {
      if (failure.getSQLState() == null || !NO_TABLE.contains(failure.getSQLState())) {
        throw failure;
      }
    }
    if (!connection.getAutoCommit()) {
      // PostgreSQL aborts a transaction after a failed statement.
      connection.rollback();
    }
    return false;
  }

  /** Works like {@link #check}, but also fails if no version is stored. */
  public static void require(Connection connection, TableNames names) throws SQLException {
    if (!check(connection, names)) {
      throw new SQLException("the table " + names.format() + " or its row is missing");
    }
  }
}
