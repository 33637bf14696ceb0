package io.quorate.core.tx.log.jdbc;

import io.quorate.core.time.Timers;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import javax.sql.DataSource;

/**
 * Bounds the wait for a pool. Callers that hold all of its connections may be waiting for this log:
 * they need an answer in order to give one back.
 */
final class PoolWait implements AutoCloseable {
  private static final Duration LEAST = Duration.ofSeconds(2);

  /** The pool had no free connection in time. */
  static final class Exhausted extends SQLTransientConnectionException {
    private static final long serialVersionUID = 1;

    Exhausted(Duration limit, Exception cause) {
      super(
          "its pool had no free connection for %s, because the database is unreachable or all connections are in use (expected: a running database, and a pool of its own, or callers that hold no connection while they wait for the coordinator)"
              .formatted(limit),
          cause);
    }
  }

  private final DataSource pool;
  private final Duration limit;
  private final Timers timers;

  PoolWait(JdbcLogConfig config) {
    pool = config.dataSource();
    Duration half = config.unavailableAfter().dividedBy(2);
    limit = half.compareTo(LEAST) < 0 ? LEAST : half;
    timers = Timers.system("quorate-jdbc-pool-" + config.shard());
  }

  /** Only for the log's own platform threads. */
  Connection connection() throws SQLException {
    Waiter waiter = new Waiter();
    Timers.Timer timer = timers.after(limit, waiter::interrupt);
    try {
      return pool.getConnection();
    } catch (SQLException | RuntimeException failed) {
      if (waiter.end()) {
        throw new Exhausted(limit, failed);
      }
      throw failed;
    } finally {
      timer.cancel();
      boolean unused = waiter.end();
    }
  }

  private static final class Waiter {
    private final Thread thread = Thread.currentThread();
    private final ReentrantLock lock = new ReentrantLock();
    private boolean isOver;
    private boolean isInterrupted;

    /** Not a driver that is connecting: an interrupt would close H2's files. */
    void interrupt() {
      lock.lock();
      try {
        if (!isOver && thread.getState() != Thread.State.RUNNABLE) {
          isInterrupted = true;
          thread.interrupt();
        }
      } finally {
        lock.unlock();
      }
    }

    /** Returns whether it was interrupted, and clears that. */
    boolean end() {
      lock.lock();
      try {
        isOver = true;
        Thread.interrupted();
        return isInterrupted;
      } finally {
        lock.unlock();
      }
    }
  }

  @Override
  public void close() {
    timers.close();
  }
}
