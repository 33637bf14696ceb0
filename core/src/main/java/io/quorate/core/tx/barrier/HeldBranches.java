package io.quorate.core.tx.barrier;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.core.tx.TxId;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Queries a barrier's tables for branches that have been tried, but neither confirmed nor
 * cancelled. Participants use it to find reservations that the coordinator may have no record of.
 * Read-only, immutable and thread-safe.
 *
 * <p>Successful saga steps remain in the state "tried" permanently. A participant that also serves
 * sagas therefore needs a separate barrier table, or must recognize its reservations by the results
 * of their tries.
 *
 * <p>The optional index holds the tried rows. {@link Barrier#createTable} does not create it,
 * because only tables with TCC leases need it, and each saga step would add an entry that every
 * sweep reads. On PostgreSQL, the entries of finished branches remain until the next vacuum. The
 * cleanup of old rows needs no further index.
 */
public final class HeldBranches {
  private static final long MICROS = 1_000_000;
  private static final String COLUMNS = "select tx, branch, epoch, started, try_result from ";

  /** The predicate of the optional index, which PostgreSQL uses only if a query implies it. */
  private static final String HELD = " where state = 1 and started < " + Long.MAX_VALUE;

  private final BarrierDialect dialect;
  private final String table;

  private HeldBranches(Barrier barrier) {
    this.dialect = barrier.dialect();
    this.table = barrier.table();
  }

  /** Returns an instance that queries the tables of {@code barrier}. */
  public static HeldBranches of(Barrier barrier) {
    return new HeldBranches(barrier);
  }

  /**
   * Returns the stored result of a branch's try, even after the branch is confirmed or cancelled.
   *
   * @param connection a connection, which may be in a transaction
   * @return the result, or empty if the branch was never tried here or its try was refused
   */
  public Optional<byte[]> answer(Connection connection, TxId tx, String branch)
      throws SQLException {
    String sql =
        "select try_result from "
            + table
            + " where tx = ? and branch = ? and state in (1, 2, 3, 7, 8) and try_result is not"
            + " null";
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.setString(1, tx.value());
      statement.setString(2, branch);
      try (ResultSet row = statement.executeQuery()) {
        return row.next() ? Optional.of(row.getBytes(1)) : Optional.empty();
      }
    }
  }

  /**
   * Returns the held branches of transactions that began more than {@code lease} ago by the
   * database clock, oldest first. The query also scans finished branches of that age, unless the
   * table has the optional index of the resource {@code postgresql-held.sql} or {@code
   * mysql-held.sql} in this package.
   *
   * @param after the last branch of the previous page, or {@code null} for the first page
   * @param limit the page size; at least 1
   */
  public List<HeldBranch> olderThan(
      Connection connection, Duration lease, @Nullable HeldBranch after, int limit)
      throws SQLException {
    requireNonNull(lease, "lease");
    Require.atLeast("limit", limit, 1);
    long before = BranchRows.micros(now(connection).minus(lease));
    String sql =
        COLUMNS
            + table
            + HELD
            + " and try_result is not null and started < ?"
            + (after == null ? "" : " and started >= ? and (started, tx, branch) > (?, ?, ?)")
            + " order by started, tx, branch limit ?";
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      int next = 1;
      statement.setLong(next++, before);
      if (after != null) {
        long started = BranchRows.micros(after.startedAt());
        statement.setLong(next++, started);
        statement.setLong(next++, started);
        statement.setString(next++, after.tx().value());
        statement.setString(next++, after.branch());
      }
      statement.setInt(next, limit);
      List<HeldBranch> held = new ArrayList<>();
      try (ResultSet row = statement.executeQuery()) {
        while (row.next()) {
          held.add(
              new HeldBranch(
                  new TxId(row.getString(1)),
                  row.getString(2),
                  row.getLong(3),
                  instant(row.getLong(4)),
                  row.getBytes(5)));
        }
      }
      return held;
    }
  }

  private Instant now(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(dialect.now())) {
      row.next();
      return instant(row.getBigDecimal(1).movePointRight(6).longValue());
    }
  }

  private static Instant instant(long micros) {
    return Instant.ofEpochSecond(
        Math.floorDiv(micros, MICROS), Math.floorMod(micros, MICROS) * 1000);
  }
}
