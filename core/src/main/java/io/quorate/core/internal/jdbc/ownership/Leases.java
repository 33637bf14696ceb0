package io.quorate.core.internal.jdbc.ownership;

import io.quorate.core.internal.jdbc.connection.LogClock;
import io.quorate.core.internal.jdbc.dialect.LogTables;
import io.quorate.core.internal.jdbc.dialect.TableNames;
import io.quorate.core.internal.jdbc.sql.Columns;
import io.quorate.core.internal.jdbc.sql.RowLocation;
import io.quorate.core.time.Ticker;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Issues epochs and manages their leases.
 *
 * <p>Acquiring an epoch locks the shard's epoch row exclusively, and every batch holds a
 * conflicting lock until it commits (on MySQL, on its row in the fence table). A new epoch is
 * therefore issued only when no append of an older one can still become durable, so the new
 * coordinator never recovers from a history that its predecessor extends afterwards.
 *
 * <p>A lease expires by the database's clock, or when this process has seen no renewal for the
 * lease's whole duration on its own monotonic clock. Setting the database's clock back therefore
 * delays a takeover by at most one lease. Safety depends on neither clock.
 */
public final class Leases {

  /** The last observed state of a lease, and when this process first saw that state. */
  private record Observation(long number, long renewals, long sinceNanos) {}

  private final String shard;
  private final Ticker ticker;
  private final LogClock clock;
  private final LogTables tables;
  private final String create;
  private final String read;
  private final String lock;
  private final String take;
  private final String extend;
  private final String release;
  private final String newest;
  private volatile @Nullable Observation observation;

  public Leases(JdbcLogConfig config, LogClock clock, TableNames names, LogTables tables) {
    this.tables = tables;
    this.shard = config.shard();
    this.ticker = config.ticker();
    this.clock = clock;
    String table = names.epoch();
    create = insertSql(names);
    read = "select number, owner, lease, expires, renewals from " + table + " where shard = ?";
    lock = read + " for update";
    take =
        "update "
            + table
            + " set number = ?, owner = ?, lease = ?, expires = ?, renewals = 0 where shard = ?";
    extend =
        "update "
            + table
            + " set expires = ? + lease, renewals = renewals + 1 where shard = ? and number = ?";
    release =
        "update "
            + table
            + " set owner = '', expires = 0, clock = least(clock, ?) where shard = ? and number ="
            + " ?";
    newest = "select number from " + table + " where shard = ?";
  }

  /** Returns the statement that inserts the row of the shard in its parameter. */
  static String insertSql(TableNames names) {
    return "insert into "
        + names.epoch()
        + " (shard, number, owner, lease, expires, renewals, clock) values (?, 0, '', 0, 0, 0, 0)";
  }

  /** Creates the shard's row. A duplicate key means that it exists. */
  public void create(Connection connection) throws SQLException {
    try (PreparedStatement insert = connection.prepareStatement(create)) {
      insert.setString(1, shard);
      insert.executeUpdate();
    }
  }

  /** Returns whether the shard has its row. */
  public boolean exists(Connection connection) throws SQLException {
    try (PreparedStatement select = connection.prepareStatement(newest)) {
      select.setString(1, shard);
      try (ResultSet row = select.executeQuery()) {
        return row.next();
      }
    }
  }

  /** The state of the lease for an instance that asks for it. */
  sealed interface Status {}

  /** Another owner holds the lease. */
  record Held(String holder, Duration remaining) implements Status {}

  /**
   * The lease can be acquired.
   *
   * @param newest the number of the last epoch
   * @param wasReleased whether its holder released it cleanly, and so left no open session
   */
  record Free(long newest, boolean wasReleased, Instant databaseTime) implements Status {}

  /** The caller has acquired the lease. */
  record Acquired(Epoch epoch, LogClock.Reading time) implements Status {}

  /** Reads the lease without a lock, so that a standby cannot block the holder. */
  Status inspect(Connection connection, String owner) throws SQLException {
    return status(connection, read, owner);
  }

  /** Takes the lease if it is free, in one transaction. */
  Status acquire(Connection connection, String owner, Duration lease) throws SQLException {
    Status status = status(connection, lock, owner);
    if (!(status instanceof Free free)) {
      return status;
    }
    Epoch epoch = new Epoch(owner, free.newest() + 1);
    tables.fenceAllBut(connection, epoch);
    take(connection, epoch, lease, free.databaseTime());
    return new Acquired(epoch, clock.read(connection));
  }

  /**
   * Fences all writers, including the epoch that was just acquired. A replica group calls this,
   * because only its members may write, and not the epoch with which it acquired the log.
   */
  void fenceAll(Connection connection) throws SQLException {
    tables.fenceAllBut(connection, Epoch.NONE);
  }

  private Status status(Connection connection, String sql, String owner) throws SQLException {
    try (PreparedStatement select = connection.prepareStatement(sql)) {
      select.setString(1, shard);
      try (ResultSet row = select.executeQuery()) {
        if (!row.next()) {
          throw new SQLException("the row of shard " + shard + " has been deleted");
        }
        long number = row.getLong(1);
        String holder = row.getString(2);
        Instant now = clock.databaseTime(connection);
        if (!holder.isEmpty() && !holder.equals(owner)) {
          RowLocation location = new RowLocation(shard, "the row of the epoch");
          Duration length = location.read("lease", row.getBigDecimal(3), Columns::duration);
          Instant expires = location.read("expires", row.getBigDecimal(4), Columns::instant);
          Duration remaining = remaining(number, row.getLong(5), length, now, expires);
          if (remaining.isPositive()) {
            return new Held(holder, remaining);
          }
        }
        return new Free(number, holder.isEmpty(), now);
      }
    }
  }

  private void take(Connection connection, Epoch epoch, Duration lease, Instant now)
      throws SQLException {
    BigDecimal length = Columns.seconds(lease);
    try (PreparedStatement update = connection.prepareStatement(take)) {
      update.setLong(1, epoch.number());
      update.setString(2, epoch.owner());
      update.setBigDecimal(3, length);
      update.setBigDecimal(4, Columns.seconds(now).add(length));
      update.setString(5, shard);
      update.executeUpdate();
    }
  }

  private Duration remaining(
      long number, long renewals, Duration length, Instant now, Instant expires) {
    long nanos = ticker.nanos();
    @Nullable Observation seen = observation;
    if (seen == null || seen.number() != number || seen.renewals() != renewals) {
      seen = new Observation(number, renewals, nanos);
      observation = seen;
    }
    Duration byDatabase = Duration.between(now, expires);
    Duration byLocalClock = length.minusNanos(nanos - seen.sinceNanos());
    return byDatabase.compareTo(byLocalClock) < 0 ? byDatabase : byLocalClock;
  }

  /** Extends the lease, or returns false if the epoch has been superseded. */
  boolean renew(Connection connection, Epoch epoch) throws SQLException {
    if (epoch.number() == Epoch.NONE.number()) {
      return false;
    }
    BigDecimal now = Columns.seconds(clock.databaseTime(connection));
    try (PreparedStatement update = connection.prepareStatement(extend)) {
      update.setBigDecimal(1, now);
      update.setString(2, shard);
      update.setLong(3, epoch.number());
      return update.executeUpdate() == 1;
    }
  }

  /**
   * Releases the lease, and lowers the clock's ceiling so that the next holder need not wait for
   * it.
   */
  void release(Connection connection, Epoch epoch, Instant lastTime) throws SQLException {
    try (PreparedStatement update = connection.prepareStatement(release)) {
      update.setBigDecimal(1, Columns.seconds(lastTime));
      update.setString(2, shard);
      update.setLong(3, epoch.number());
      update.executeUpdate();
    }
  }

  /** The newest epoch's number, 0 before the first. */
  public long newest(Connection connection) throws SQLException {
    try (PreparedStatement select = connection.prepareStatement(newest)) {
      select.setString(1, shard);
      try (ResultSet row = select.executeQuery()) {
        return row.next() ? row.getLong(1) : 0;
      }
    }
  }
}
