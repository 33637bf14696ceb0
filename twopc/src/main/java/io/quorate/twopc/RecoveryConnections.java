package io.quorate.twopc;

import io.quorate.core.internal.DataSources;
import io.quorate.core.internal.tx.database.HikariCopies;
import io.quorate.core.internal.tx.database.SpareConnection;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.locks.ReentrantLock;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the connection on which recovery reaches one participant's database. Thread-safe.
 *
 * <p>Recovery normally borrows from the application's pool. However, transactions that wait for the
 * rows of a prepared branch can fill that pool, and only recovery can release those rows. If the
 * previous borrow has failed and a plain HikariCP pool is full, recovery therefore uses a {@link
 * SpareConnection}. An ordinary overload, in which borrowing is merely slow, opens none.
 *
 * <p>The spare connection comes from a temporary copy of the pool. Each participant has at most
 * one, and closes it after each call. If it does not open within 3 s, recovery waits for the pool
 * again. A borrow from a full pool fails after {@code callTimeout} or the pool's {@code
 * connectionTimeout} (only the latter in a recovery scan), so shorter waits open no spare
 * connection.
 *
 * <p>It does not help if the database role has reached its connection limit, or behind a PgBouncer
 * whose server pool is no larger than the application's, because the waiting transactions then hold
 * all server connections too.
 */
final class RecoveryConnections {
  private static final Logger LOGGER = LoggerFactory.getLogger(TwoPhaseCoordinator.class);

  private final DataSource pool;

  /** Held while a spare connection exists, so that a participant has at most one. */
  private final ReentrantLock spareLock = new ReentrantLock();

  /** Whether the latest borrow has failed, and no attempt at a spare connection has since. */
  private volatile boolean isStarved;

  /** Statements to run on a connection, which they leave open. */
  interface Work<T> {
    T on(Connection connection) throws SQLException;
  }

  RecoveryConnections(DataSource pool) {
    this.pool = pool;
  }

  /** Runs work on a connection, and then closes it. Preserves the interrupt status. */
  <T> T run(Work<T> work) throws SQLException {
    if (needsSpare() && lockSpare()) {
      try {
        // The previous holder of the lock may have released the rows, and so drained the pool.
        if (needsSpare()) {
          try (SpareConnection spare = new SpareConnection(pool);
              Connection connection = spare.tryConnect()) {
            if (connection != null) {
              LOGGER.warn("pool exhausted pool={}: recovery uses a connection of its own", pool);
              return work.on(connection);
            }
          }
        }
        isStarved = false;
      } finally {
        spareLock.unlock();
      }
      if (Thread.currentThread().isInterrupted()) {
        // A borrow would fail immediately, and send the next attempt to a spare connection again.
        // That attempt must have all its time for the pool, which may be the only way to connect.
        throw new SQLException("interrupted while waiting for a spare connection");
      }
    }
    try (Connection connection = borrow()) {
      return work.on(connection);
    }
  }

  private boolean needsSpare() {
    return isStarved && HikariCopies.canCopy(pool) && SpareConnection.isFull(pool);
  }

  private boolean lockSpare() {
    try {
      spareLock.lockInterruptibly();
      return true;
    } catch (InterruptedException timedOut) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private Connection borrow() throws SQLException {
    try {
      Connection connection = DataSources.connect(pool);
      isStarved = false;
      return connection;
    } catch (SQLException failed) {
      isStarved = true;
      throw failed;
    }
  }
}
