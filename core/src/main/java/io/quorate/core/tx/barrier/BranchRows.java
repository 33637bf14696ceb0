package io.quorate.core.tx.barrier;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.sql.SqlFailures;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The statements on the barrier's tables. */
final class BranchRows {
  private static final long MICROS = 1_000_000;

  private final String table;
  private final BarrierDialect dialect;
  private final String insert;
  private final @Nullable String insertAndMark;
  private final String delete;
  private final String select;
  private final String move;
  private final String raiseEpoch;
  private final Storing storeTry;
  private final Storing storeConfirm;
  private final Storing storeCancel;
  private final String storeRefusal;

  private final SingleRoundTrip allAtOnce;

  /** The last mark read was perhaps not the newest: transactions here see an old snapshot. */
  private volatile boolean isSnapshotOld;

  /** How the answer of a phase is kept. */
  private record Storing(String sql, String thenCommit) {
    Storing(String sql) {
      this(sql, BarrierDialect.thenCommit(sql));
    }
  }

  BranchRows(String table, BarrierDialect dialect) {
    this.table = table;
    this.dialect = dialect;
    String branch = " where tx = ? and branch = ?";
    insert = dialect.insert(table);
    insertAndMark = dialect.insertAndMark(table);
    delete = "delete from " + table + branch;
    select =
        "select state, epoch, try_result, end_result, started from "
            + table
            + branch
            + " for update";
    move =
        "update " + table + " set state = ?, epoch = ?" + branch + " and state = 1 and epoch <= ?";
    raiseEpoch = "update " + table + " set epoch = ?" + branch;
    // The row as this call made it, and no other: see store.
    String fresh = branch + " and state = " + BranchRow.TRIED + " and try_result is null";
    storeTry = new Storing("update " + table + " set try_result = ?" + fresh);
    storeConfirm = new Storing(storeEnd(BranchRow.CONFIRMED));
    storeCancel = new Storing(storeEnd(BranchRow.CANCELLED));
    storeRefusal =
        "update " + table + " set state = " + BranchRow.REFUSED + ", try_result = ?" + fresh;
    allAtOnce = new SingleRoundTrip(table);
  }

  private String storeEnd(int state) {
    return "update "
        + table
        + " set end_result = ? where tx = ? and branch = ? and state = "
        + state
        + " and end_result is null";
  }

  /** Microseconds since 1970, rounded down; far times are cut off. */
  static long micros(Instant time) {
    long seconds =
        Math.clamp(time.getEpochSecond(), Long.MIN_VALUE / MICROS + 1, Long.MAX_VALUE / MICROS - 1);
    return seconds * MICROS + time.getNano() / 1000;
  }

  /** The result of an attempt to create a row. */
  enum Created {
    /** This call has created it. */
    YES,
    /** It existed already. */
    THERE_IS_ONE,
    /** Its transaction began before what is remembered; no row was left. */
    FORGOTTEN
  }

  /** Creates the row. Waits for another transaction that is creating it. */
  Created create(Connection connection, BranchRef ref, int state) throws SQLException {
    Boolean forgotten = null;
    if (insertAndMark == null) {
      if (!insert(connection, ref, state)) {
        return Created.THERE_IS_ONE;
      }
    } else {
      try (PreparedStatement statement = connection.prepareStatement(insertAndMark)) {
        bind(statement, ref, state);
        boolean unused = statement.execute();
        if (statement.getUpdateCount() != 1) {
          return Created.THERE_IS_ONE;
        }
        forgotten = statement.getMoreResults() ? isBefore(ref, statement.getResultSet()) : null;
        isSnapshotOld = forgotten == null;
      }
    }
    if (forgotten == null ? isForgotten(connection, ref) : forgotten) {
      delete(connection, ref);
      return Created.FORGOTTEN;
    }
    return Created.YES;
  }

  /** {@code null} where what was read may not be the newest mark. */
  private static @Nullable Boolean isBefore(BranchRef ref, ResultSet mark) throws SQLException {
    boolean isNewest = mark.next() && mark.getBoolean(2);
    return isNewest ? micros(ref.startedAt()) < mark.getLong(1) : null;
  }

  static void bind(PreparedStatement statement, BranchRef ref, int state) throws SQLException {
    statement.setString(1, ref.tx().value());
    statement.setString(2, ref.branch());
    statement.setInt(3, state);
    statement.setLong(4, ref.epoch().number());
    statement.setLong(5, micros(ref.startedAt()));
  }

  private boolean insert(Connection connection, BranchRef ref, int state) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(insert)) {
      bind(statement, ref, state);
      return statement.executeUpdate() == 1;
    } catch (SQLException failure) {
      if (dialect == BarrierDialect.H2 && SqlFailures.of(failure) == SqlFailures.DUPLICATE) {
        return false;
      }
      throw failure;
    }
  }

  private void delete(Connection connection, BranchRef ref) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(delete)) {
      statement.setString(1, ref.tx().value());
      statement.setString(2, ref.branch());
      statement.executeUpdate();
    }
  }

  /** Locks the branch's key without the gap around it, and returns whether its row exists. */
  boolean lockKey(Connection connection, BranchRef ref) throws SQLException {
    boolean wasMissing = insert(connection, ref, BranchRow.TRIED);
    if (wasMissing) {
      delete(connection, ref);
    }
    return !wasMissing;
  }

  /** Reads and locks the row. */
  Optional<BranchRow> lock(Connection connection, BranchRef ref) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(select)) {
      statement.setString(1, ref.tx().value());
      statement.setString(2, ref.branch());
      try (ResultSet row = statement.executeQuery()) {
        return row.next()
            ? Optional.of(
                new BranchRow(
                    row.getInt(1),
                    row.getLong(2),
                    row.getLong(5),
                    orEmpty(row.getBytes(3)),
                    orEmpty(row.getBytes(4))))
            : Optional.empty();
      }
    }
  }

  /** Takes a tried branch to another state; false when it is not tried, or of a newer epoch. */
  boolean moveFromTried(Connection connection, BranchRef ref, int state) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(move)) {
      statement.setInt(1, state);
      statement.setLong(2, ref.epoch().number());
      statement.setString(3, ref.tx().value());
      statement.setString(4, ref.branch());
      statement.setLong(5, ref.epoch().number());
      return statement.executeUpdate() == 1;
    }
  }

  void raiseEpoch(Connection connection, BranchRef ref) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(raiseEpoch)) {
      statement.setLong(1, ref.epoch().number());
      statement.setString(2, ref.tx().value());
      statement.setString(3, ref.branch());
      statement.executeUpdate();
    }
  }

  /**
   * Keeps the answer. Done for an empty one too: where the work swallowed a failed statement,
   * PostgreSQL refuses this one, while COMMIT might roll back without an error.
   *
   * @throws SQLException a serialization failure when the row is not as this call made it
   */
  void storeResult(Connection connection, BranchRef ref, byte[] result) throws SQLException {
    store(connection, ref, storing(ref).sql(), result);
  }

  /**
   * As {@link #storeResult}, and commits, in one message to PostgreSQL, whose COMMIT the server
   * leaves out where anything before it fails.
   */
  void commitResult(Connection connection, BranchRef ref, byte[] result) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(storing(ref).thenCommit())) {
      bind(statement, ref, result);
      boolean unused = statement.execute();
    } catch (SQLException failure) {
      throw BarrierDialect.NOT_ONE.equals(failure.getSQLState()) ? gone(ref) : failure;
    }
  }

  /** Whether {@link #commitAll} can succeed. */
  boolean isAllAtOnce(BranchRef ref) {
    return dialect == BarrierDialect.POSTGRESQL && !(ref.phase() == Phase.TRY && isSnapshotOld);
  }

  /**
   * Inserts or updates the branch's row, does the work, and commits; see {@link SingleRoundTrip}.
   */
  void commitAll(Connection connection, BranchRef ref, SqlChanges work) throws SQLException {
    allAtOnce.commit(connection, ref, work);
  }

  private Storing storing(BranchRef ref) {
    return switch (ref.phase()) {
      case TRY -> storeTry;
      case CONFIRM -> storeConfirm;
      case CANCEL -> storeCancel;
    };
  }

  /** The try of this row, just inserted, was refused; the reason takes the place of its answer. */
  void storeRefusal(Connection connection, BranchRef ref, String reason) throws SQLException {
    store(connection, ref, storeRefusal, reason.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Only the row that this call has written in this transaction has its state and no answer yet. A
   * deadlock rolls the whole transaction back on H2 and MariaDB; where the work swallowed it and
   * went on, what it did since then would be committed without the row that keeps it from running
   * again, or under a row that another call has written meanwhile.
   */
  private static void store(Connection connection, BranchRef ref, String sql, byte[] result)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      bind(statement, ref, result);
      if (statement.executeUpdate() != 1) {
        throw gone(ref);
      }
    }
  }

  private static void bind(PreparedStatement statement, BranchRef ref, byte[] result)
      throws SQLException {
    statement.setBytes(1, result);
    statement.setString(2, ref.tx().value());
    statement.setString(3, ref.branch());
  }

  private static SQLException gone(BranchRef ref) {
    return new SQLException(
        "the row of %s has gone: the database rolled the transaction back while the work ran"
            .formatted(ref.key()),
        "40001");
  }

  /**
   * Whether the transaction began before what is remembered. To be asked after the branch's row was
   * found missing: the mark is raised and committed before any row is deleted, so a call that
   * misses a deleted row finds the mark that covers it.
   */
  boolean isForgotten(Connection connection, BranchRef ref) throws SQLException {
    try (PreparedStatement statement =
            connection.prepareStatement(dialect.mark(table, connection));
        ResultSet row = statement.executeQuery()) {
      if (!row.next()) {
        throw new SQLException(
            "the row of " + table + "_mark is missing: run the schema script again");
      }
      return micros(ref.startedAt()) < row.getLong(1);
    }
  }

  private static byte[] orEmpty(byte @Nullable [] bytes) {
    return bytes == null ? new byte[0] : bytes;
  }
}
