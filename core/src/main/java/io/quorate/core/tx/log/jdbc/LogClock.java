package io.quorate.core.tx.log.jdbc;

import io.quorate.core.time.Ticker;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log's time. It starts from the database's clock and runs by the ticker, so that a jump of a
 * wall clock does not move it. Whenever the database's time is read, it is slewed towards that by
 * at most a tenth of the time since the last reading. An equal replica that is more than {@link
 * #SLACK} behind steps forward instead, because the other replicas would end the waits that it
 * creates early.
 *
 * <p>To keep it from going back over a restart, the holder of the epoch makes a ceiling durable
 * before it returns a time beyond the old ceiling. The next holder's time stands at that ceiling
 * until its clock has caught up, at most {@link #AHEAD}; so restarts add up to no drift. Other
 * instances write nothing, unless the database's clock is behind the log's: then they continue from
 * the ceiling, and raise it too.
 *
 * <p>One thread at a time raises the ceiling, outside the lock. All callers wait for it no longer
 * than {@link #PATIENCE}; then time stands still at the old ceiling, so that an unavailable
 * database, or a pool without a connection, does not block those who ask for the time.
 */
final class LogClock {
  private static final Logger LOG = LoggerFactory.getLogger(LogClock.class);
  private static final Duration AHEAD = Duration.ofSeconds(2);

  /**
   * How far the log's time may be ahead of the database's before that counts as set back. Also how
   * far below the ceiling a clock then starts, and how far ahead a standby raises it.
   */
  private static final Duration SLACK = Duration.ofSeconds(1);

  private static final int SLEW_DIVISOR = 10;

  /** Bounds one correction, which would be a step after a long time without a reading. */
  private static final long SLEW_NANOS_MAX = Duration.ofMillis(400).toNanos();

  /** A raise begins so long before it is needed: a busy pool then holds up no caller. */
  private static final Duration EARLY = Duration.ofMillis(500);

  /** How long a raise is waited for, counted from its start; not at all after one that failed. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /** How long after a failure the next raise is tried. */
  private static final long RETRY_NANOS = Duration.ofMillis(200).toNanos();

  private final Ticker ticker;
  private final LogTables tables;
  private final String shard;
  private final String readNow;
  private final String readCeiling;
  private final String raiseCeiling;
  private final ReentrantLock lock = new ReentrantLock();

  private Instant start = Instant.MIN;
  private long startNanos;
  private Instant ceiling = Instant.MIN;
  private Instant given = Instant.MIN;
  private boolean holds;
  private boolean isAhead;
  private boolean isReplica;
  private long observedNanos;
  private long failedNanos;
  private boolean failing;
  private @Nullable Raising raising;

  /**
   * A raise under way.
   *
   * @param next the ceiling when it is done
   * @param over completed, normally, once it is done or has failed
   */
  private record Raising(Instant next, long sinceNanos, CompletableFuture<Void> over) {}

  /** The database's time and the durable ceiling. */
  record Reading(Instant database, Instant ceiling) {}

  /** Begins an update in a transaction of its own; the future ends when it is committed. */
  @FunctionalInterface
  interface Raise {
    CompletableFuture<?> begin(Database.Work<?> update);
  }

  /** Runs an update in a transaction on the caller's connection. */
  @FunctionalInterface
  interface RaiseHere {
    void run(Database.Work<?> update) throws SQLException;
  }

  LogClock(JdbcLogConfig config, TableNames names, LogTables tables) {
    this.tables = tables;
    this.ticker = config.ticker();
    this.shard = config.shard();
    this.readNow = names.dialect().now();
    this.readCeiling = "select clock from " + names.epoch() + " where shard = ?";
    this.raiseCeiling =
        "update "
            + names.epoch()
            + " set clock = cast(? as decimal(28, 9)) where shard = ? and clock < cast(? as"
            + " decimal(28, 9))";
  }

  Reading read(Connection connection) throws SQLException {
    try (PreparedStatement select = connection.prepareStatement(readCeiling)) {
      select.setString(1, shard);
      try (ResultSet row = select.executeQuery()) {
        Instant durable =
            row.next()
                ? new RowLocation(shard, "the row of the epoch")
                    .read("clock", row.getBigDecimal(1), Columns::instant)
                : Instant.EPOCH;
        return new Reading(databaseTime(connection), durable);
      }
    }
  }

  /** Starts the clock of an instance that does not hold the epoch. */
  void open(Reading reading) {
    lock.lock();
    try {
      catchUp(reading);
    } finally {
      lock.unlock();
    }
  }

  /** Continues the time of the previous holder; from now on no time is beyond the ceiling. */
  void hold(Reading reading) {
    lock.lock();
    try {
      catchUp(reading);
      given = later(given, reading.ceiling());
      holds = true;
    } finally {
      lock.unlock();
    }
  }

  private void catchUp(Reading reading) {
    ceiling = reading.ceiling();
    boolean wasSetBack = ceiling.isAfter(reading.database().plus(AHEAD).plus(SLACK));
    start = later(running(), wasSetBack ? ceiling.minus(SLACK) : reading.database());
    startNanos = ticker.nanos();
    observedNanos = startNanos;
    given = later(given, wasSetBack ? ceiling : reading.database());
    isAhead = start.isAfter(reading.database().plus(SLACK));
  }

  /** Ends {@link #hold}, and returns the time to which the durable ceiling may be lowered. */
  Instant release() {
    lock.lock();
    try {
      ceiling = give();
      holds = false;
      return ceiling;
    } finally {
      lock.unlock();
    }
  }

  /** The database's own time. Safe for nothing but leases, where it only decides who waits. */
  Instant databaseTime(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(readNow)) {
      row.next();
      Instant database = Columns.instant(row.getBigDecimal(1));
      slewTowards(database);
      return database;
    }
  }

  /** Makes this the clock of an equal replica, and reads the database's time. */
  Instant followDatabase(Connection connection) throws SQLException {
    lock.lock();
    try {
      isReplica = true;
    } finally {
      lock.unlock();
    }
    return databaseTime(connection);
  }

  /**
   * Follows a replica that is ahead of the database, as after a wrong reading of its clock. That
   * replica keeps the durable ceiling at most {@link #SLACK} above its own time.
   */
  void followCeiling(Instant durable) {
    lock.lock();
    try {
      if (durable.isAfter(running().plus(AHEAD).plus(SLACK))) {
        stepTo(durable.minus(SLACK));
        ceiling = later(ceiling, durable);
      }
    } finally {
      lock.unlock();
    }
  }

  private void stepTo(Instant time) {
    LOG.warn(
        "log time stepped forward: shard={} behind={}", shard, Duration.between(running(), time));
    start = time;
    startNanos = ticker.nanos();
  }

  void slewTowards(Instant database) {
    lock.lock();
    try {
      if (start.equals(Instant.MIN)) {
        return;
      }
      Instant running = running();
      startNanos = ticker.nanos();
      long most = Math.min(SLEW_NANOS_MAX, (startNanos - observedNanos) / SLEW_DIVISOR);
      observedNanos = startNanos;
      start = later(running.minusNanos(most), earlier(database, running.plusNanos(most)));
      // A reading is always in the past, so a step cannot overtake the database.
      if (isReplica && database.isAfter(start.plus(SLACK))) {
        stepTo(database);
      }
      isAhead = start.isAfter(database.plus(SLACK));
    } finally {
      lock.unlock();
    }
  }

  /**
   * The log's time.
   *
   * @param raise makes a new ceiling durable; while it fails or takes long, time stands still at
   *     the old one
   */
  Instant now(Raise raise) {
    Raising current;
    boolean mine = false;
    Optional<Instant> now;
    lock.lock();
    try {
      now = known();
      if (now.isPresent() && (failing || !isBounded() || running().plus(EARLY).isBefore(ceiling))) {
        return now.get();
      }
      @Nullable Raising underWay = raising;
      if (underWay == null) {
        mine = true;
        underWay = new Raising(next(), Database.nanos(), new CompletableFuture<>());
        raising = underWay;
      }
      current = underWay;
    } finally {
      lock.unlock();
    }
    if (mine) {
      begin(current, raise);
    }
    if (now.isPresent()) {
      return now.get();
    }
    await(current);
    return stood();
  }

  /**
   * The log's time, for a caller that has a connection already and need not wait for another.
   *
   * @param raise as in {@link #now(Raise)}, on that connection
   */
  Instant nowBy(RaiseHere raise) {
    Instant next;
    lock.lock();
    try {
      Optional<Instant> now = known();
      if (now.isPresent()) {
        return now.get();
      }
      next = next();
    } finally {
      lock.unlock();
    }
    try {
      raise.run(connection -> update(connection, Columns.seconds(next)));
      settle(next, null);
    } catch (SQLException failure) {
      settle(next, failure);
    }
    return stood();
  }

  private void begin(Raising current, Raise raise) {
    CompletableFuture<?> update;
    try {
      update = raise.begin(connection -> update(connection, Columns.seconds(current.next())));
    } catch (RuntimeException closed) {
      over(current, closed);
      throw closed;
    }
    CompletableFuture<?> unused = update.whenComplete((done, failure) -> over(current, failure));
  }

  private void over(Raising current, @Nullable Throwable failure) {
    lock.lock();
    try {
      // In one step: a caller that sees the result must be able to begin the next raise.
      settle(current.next(), failure);
      raising = null;
    } finally {
      lock.unlock();
    }
    current.over().complete(null);
  }

  private void await(Raising current) {
    boolean probing;
    lock.lock();
    try {
      probing = failing;
    } finally {
      lock.unlock();
    }
    // join, unlike get, keeps an interrupt for later.
    long leftNanos = current.sinceNanos() + PATIENCE.toNanos() - Database.nanos();
    if (!probing && leftNanos > 0) {
      Void unused =
          current.over().copy().completeOnTimeout(null, leftNanos, TimeUnit.NANOSECONDS).join();
    }
  }

  private void settle(Instant next, @Nullable Throwable failure) {
    lock.lock();
    try {
      if (failure == null) {
        ceiling = later(ceiling, next);
        failing = false;
        return;
      }
      if (!failing) {
        LOG.warn("log time stands still: shard={} cause={}", shard, failure.toString());
      }
      failing = true;
      failedNanos = ticker.nanos();
    } finally {
      lock.unlock();
    }
  }

  /** The time where it is known without a raise; empty where one is to be tried. */
  private Optional<Instant> known() {
    boolean pausing = failing && ticker.nanos() - failedNanos < RETRY_NANOS;
    return pausing || !isBounded() || !running().isAfter(ceiling)
        ? Optional.of(give())
        : Optional.empty();
  }

  /** The time after a raise: as it runs, or the ceiling if that was not raised. */
  private Instant stood() {
    lock.lock();
    try {
      return give();
    } finally {
      lock.unlock();
    }
  }

  private Instant give() {
    given = later(given, isBounded() ? earlier(running(), ceiling) : running());
    return given;
  }

  private boolean isBounded() {
    return holds || isAhead;
  }

  private Instant next() {
    return later(running().plus(holds ? AHEAD : SLACK), given);
  }

  private boolean update(Connection connection, BigDecimal next) throws SQLException {
    tables.update(connection, raiseCeiling, next.toPlainString(), shard, next.toPlainString());
    return true;
  }

  private Instant running() {
    return start.equals(Instant.MIN) ? start : start.plusNanos(ticker.nanos() - startNanos);
  }

  private static Instant earlier(Instant a, Instant b) {
    return a.isBefore(b) ? a : b;
  }

  private static Instant later(Instant a, Instant b) {
    return a.isAfter(b) ? a : b;
  }
}
