package io.quorate.twopc;

import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Tells a PostgreSQL server from one that has taken its place. A restart keeps the identity; a
 * logical replica has another system identifier, a promoted standby another timeline, and a copy
 * another address. Read once for each start of the server. Thread-safe.
 */
final class ServerIdentity {
  /** SQL that is cheap enough for every transaction; see {@link #of}. */
  static final String START = "timestamptz_send(pg_postmaster_start_time())";

  /** From which PostgreSQL counts microseconds. */
  private static final Instant ZERO = Instant.parse("2000-01-01T00:00:00Z");

  private static final String IDENTITY =
      "select "
          + START
          + ", concat_ws(' ', host(inet_server_addr()), current_setting('port'), system_identifier,"
          + " left(pg_walfile_name(pg_current_wal_lsn()), 8)) from pg_control_system()";

  private record Known(Instant start, String identity) {}

  private volatile Known known = new Known(Instant.MIN, "");

  static Instant start(ResultSet row, int column) throws SQLException {
    return ZERO.plus(ByteBuffer.wrap(row.getBytes(column)).getLong(), ChronoUnit.MICROS);
  }

  /** The identity of the primary that has answered {@link #START} on this connection. */
  String of(Connection connection, Instant start) throws SQLException {
    Known last = known;
    if (!last.start.equals(start)) {
      last = new Known(start, read(connection, start).orElse("the start at " + start));
      known = last;
    }
    return last.identity;
  }

  /** Empty where a hosted server refuses these functions: then each restart counts as a change. */
  private static Optional<String> read(Connection connection, Instant start) throws SQLException {
    Savepoint before = connection.getAutoCommit() ? null : connection.setSavepoint();
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(IDENTITY)) {
      return row.next() && start(row, 1).equals(start)
          ? Optional.of(row.getString(2))
          : Optional.empty();
    } catch (SQLException refused) {
      if (Statements.isNoAnswer(refused)) {
        throw refused;
      }
      if (before != null) {
        connection.rollback(before);
      }
      return Optional.empty();
    }
  }
}
