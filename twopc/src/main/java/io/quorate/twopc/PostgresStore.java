package io.quorate.twopc;

import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.sql.SqlFailures;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * PostgreSQL by its own statements ({@code PREPARE TRANSACTION}, {@code COMMIT PREPARED}), without
 * XA.
 *
 * <p>After a failure the state of a branch is read back from the server: {@code pg_prepared_xacts}
 * says whether it is still prepared, {@code pg_xact_status} whether it has committed.
 */
final class PostgresStore implements ResourceManager {
  /** The number of a transaction is beyond those that were given out. */
  private static final String FUTURE = "22023";

  private static final String SERVER =
      "select pg_is_in_recovery() or current_setting('transaction_read_only')::bool, exists(select"
          + " 1 from pg_prepared_xacts where gid = ?), "
          + XactId.LIFE
          + ", "
          + ServerIdentity.START;
  private static final String STATUS =
      "select pg_xact_status(nullif(?, '')::xid8), " + XactId.LIFE + ", " + ServerIdentity.START;

  /** A connection that is silent for so long is given up, and another one is tried. */
  private static final int SILENCE_MILLIS = 30_000;

  /** Ends the connection that a transaction is on; allowed to the role that opened it. */
  private static final String HANG_UP =
      "select pg_terminate_backend(pid) from pg_stat_activity where backend_xid = ?::xid8::xid";

  private final DataSource source;
  private final ServerIdentity servers = new ServerIdentity();

  PostgresStore(DataSource source) {
    this.source = source;
  }

  @Override
  public Connection connection() throws SQLException {
    return source.getConnection();
  }

  @Override
  public Branch begin(BranchId id, String participant) throws SQLException {
    return new PostgresBranch(this, id, participant, EnlistedConnection.from(source));
  }

  DataSource source() {
    return source;
  }

  ServerIdentity servers() {
    return servers;
  }

  private interface Work<T> {
    T on(Connection connection) throws SQLException;
  }

  /** Statements that each stand for themselves, whatever the pool's connections are set to. */
  private <T> T alone(Work<T> work) throws SQLException {
    try (Connection connection = source.getConnection()) {
      boolean autoCommit = connection.getAutoCommit();
      connection.setAutoCommit(true);
      int silence = connection.getNetworkTimeout();
      connection.setNetworkTimeout(Runnable::run, silence == 0 ? SILENCE_MILLIS : silence);
      try {
        return work.on(connection);
      } catch (SQLException failed) {
        SqlFailures.evictIfReadOnly(connection, failed);
        throw failed;
      } finally {
        if (!connection.isClosed()) {
          connection.setNetworkTimeout(Runnable::run, silence);
          connection.setAutoCommit(autoCommit);
        }
      }
    }
  }

  @Override
  public Verdict finish(BranchId id, boolean commit, byte[] held, int attempt) {
    try {
      return alone(connection -> finish(connection, id, commit, XactId.decode(held)));
    } catch (Throwable away) {
      return new Verdict.Unknown(away.toString());
    }
  }

  /** Ends a branch on a connection that has no transaction. */
  Verdict finish(Connection connection, BranchId id, boolean commit, XactId xact)
      throws SQLException {
    String refusal;
    try (Statement statement = connection.createStatement()) {
      statement.execute((commit ? "commit" : "rollback") + " prepared '" + id.gid() + "'");
      return Branch.NOTHING;
    } catch (SQLException refused) {
      refusal = String.valueOf(refused.getMessage());
    }
    return truth(connection, id, commit, xact, refusal);
  }

  /** Derives a verdict from whether a branch is prepared, and from its transaction's status. */
  private interface Reading {
    Verdict of(boolean isPrepared, @Nullable String status, String life);
  }

  /** A listed global id counts on any primary, a number only on the server that gave it. */
  private Verdict ask(Connection connection, String gid, XactId xact, Reading reading)
      throws SQLException {
    try (PreparedStatement select = connection.prepareStatement(SERVER)) {
      select.setString(1, gid);
      try (ResultSet row = select.executeQuery()) {
        row.next();
        if (row.getBoolean(1)) {
          throw new SQLException(
              "the server is read-only, and may lag (expected: the primary)",
              SqlFailures.READ_ONLY);
        }
        String life = row.getString(3);
        Instant start = ServerIdentity.start(row, 4);
        boolean isSame =
            xact.server().isEmpty() || xact.server().equals(servers.of(connection, start));
        return reading.of(
            row.getBoolean(2),
            isSame ? status(connection, xact, life, start) : XactId.FOREIGN,
            life);
      }
    }
  }

  private static @Nullable String status(
      Connection connection, XactId xact, String life, Instant start) throws SQLException {
    try (PreparedStatement select = connection.prepareStatement(STATUS)) {
      select.setString(1, xact.number());
      try (ResultSet row = select.executeQuery()) {
        row.next();
        if (!row.getString(2).equals(life) || !ServerIdentity.start(row, 3).equals(start)) {
          throw new SQLException("a pooler has changed the server between two statements", "08006");
        }
        return row.getString(1);
      }
    } catch (SQLException failed) {
      if (FUTURE.equals(failed.getSQLState())) {
        return XactId.FUTURE;
      }
      throw failed;
    }
  }

  private Verdict truth(
      Connection connection, BranchId id, boolean commit, XactId xact, String refusal)
      throws SQLException {
    return ask(
        connection,
        id.gid(),
        xact,
        (isPrepared, status, life) ->
            isPrepared
                ? new Verdict.Unknown("still prepared: " + refusal)
                : xact.ended(commit, status, life));
  }

  /**
   * {@inheritDoc}
   *
   * <p>Where its transaction still runs, on a connection of a coordinator that was replaced, that
   * connection is ended: otherwise it could still prepare the branch after this check, unnoticed.
   */
  @Override
  public Verdict prove(BranchId id, byte[] evidence) {
    XactId xact = XactId.decode(evidence);
    try {
      return alone(connection -> prove(connection, id, xact));
    } catch (Throwable failed) {
      return new Verdict.Unknown(failed.toString());
    }
  }

  private Verdict prove(Connection connection, BranchId id, XactId xact) throws SQLException {
    Verdict verdict =
        ask(
            connection,
            id.gid(),
            xact,
            (isPrepared, status, life) ->
                isPrepared
                    ? new Verdict.Ok(xact.onDisk().encode())
                    : xact.neverPrepared(status, life));
    return hangUp(connection, HANG_UP, xact, verdict);
  }

  /** Ends the connection of a transaction that still runs; returns the verdict. */
  private static Verdict hangUp(Connection connection, String sql, XactId xact, Verdict verdict) {
    if (verdict instanceof Verdict.Ongoing) {
      try (PreparedStatement end = connection.prepareStatement(sql)) {
        end.setString(1, xact.number());
        end.execute();
      } catch (SQLException notAllowed) {
        // Then it ends when the server or its client closes the connection.
        return verdict;
      }
    }
    return verdict;
  }

  @Override
  public Verdict readBack(byte[] evidence) {
    XactId xact = XactId.decode(evidence);
    try {
      return alone(
          connection -> {
            Verdict fate =
                ask(
                    connection,
                    "",
                    xact,
                    (isPrepared, status, life) -> xact.committed(status, life));
            // A server that never got the COMMIT would wait for it, with all locks.
            return hangUp(connection, HANG_UP + " and state = 'idle in transaction'", xact, fate);
          });
    } catch (Throwable failed) {
      return new Verdict.Unknown(failed.toString());
    }
  }

  @Override
  public List<Prepared> prepared() throws SQLException {
    return alone(
        connection -> {
          List<Prepared> found = new ArrayList<>();
          try (Statement statement = connection.createStatement();
              ResultSet row =
                  statement.executeQuery(
                      "select gid, prepared from pg_prepared_xacts"
                          + " where database = current_database()")) {
            while (row.next()) {
              String gid = row.getString(1);
              Timestamp since = row.getTimestamp(2);
              found.add(
                  new Prepared(gid, BranchId.of(gid), since == null ? null : since.toInstant()));
            }
          }
          return found;
        });
  }

  @Override
  public void close() {
    // The data source is the application's.
  }
}
