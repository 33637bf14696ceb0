package io.quorate.twopc;

import io.quorate.core.tx.sql.PostgresDriver;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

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

  /** By the driver's connections that no pooler can lead to another server. */
  private final Map<Object, String> direct = Collections.synchronizedMap(new WeakHashMap<>());

  /** The identity, if {@link #remember} has found that it cannot change on this connection. */
  @Nullable String remembered(Connection connection) {
    return direct.get(PostgresDriver.physical(connection));
  }

  /** The server of this identity has answered on a connection, from a process of this id. */
  void remember(Connection connection, int processId, String identity) {
    if (processId == PostgresDriver.processId(connection)) {
      direct.put(PostgresDriver.physical(connection), identity);
    }
  }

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
