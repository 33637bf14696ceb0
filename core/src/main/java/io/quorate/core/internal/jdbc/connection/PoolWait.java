package io.quorate.core.internal.jdbc.connection;

import io.quorate.core.internal.DataSources;
import io.quorate.core.time.Timers;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import javax.sql.DataSource;

/**
 * Borrows connections with a timeout. This breaks a deadlock in which the application's threads
 * hold all connections of a shared pool while they wait for the log.
 */
public final class PoolWait implements AutoCloseable {
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(2);

  /** The pool had no free connection in time. */
  public static final class Exhausted extends SQLTransientConnectionException {
    private static final long serialVersionUID = 1;

    Exhausted(Duration timeout, Exception cause) {
      super(
          "its pool had no free connection for %s, because the database is unreachable or all connections are in use (expected: a running database, and a pool of its own, or callers that hold no connection while they wait for the coordinator)"
              .formatted(timeout),
          cause);
    }
  }

  private final DataSource pool;
  private final Duration timeout;
  private final Timers timers;

  PoolWait(JdbcLogConfig config) {
    pool = config.dataSource();
    Duration half = config.unavailableAfter().dividedBy(2);
    timeout = half.compareTo(TIMEOUT_MIN) < 0 ? TIMEOUT_MIN : half;
    timers = Timers.system("quorate-jdbc-pool-" + config.shard());
  }

  /**
   * Borrows a connection. The timeout uses an interrupt, so only the log's own threads may call
   * this.
   */
  Connection connection() throws SQLException {
    Waiter waiter = new Waiter();
    Timers.Timer timer = timers.after(timeout, waiter::interrupt);
    try {
      return DataSources.connect(pool);
    } catch (SQLException | RuntimeException failed) {
      if (waiter.end()) {
        throw new Exhausted(timeout, failed);
      }
      throw failed;
    } finally {
      timer.cancel();
      waiter.end();
    }
  }

  private static final class Waiter {
    private final Thread thread = Thread.currentThread();
    private final ReentrantLock lock = new ReentrantLock();
    private boolean hasEnded;
    private boolean isInterrupted;

    /**
     * Interrupts the thread, but only if it is waiting. Interrupting it while it runs driver code
     * could make H2 close its files.
     */
    void interrupt() {
      lock.lock();
      try {
        if (!hasEnded && thread.getState() != Thread.State.RUNNABLE) {
          isInterrupted = true;
          thread.interrupt();
        }
      } finally {
        lock.unlock();
      }
    }

    /** Ends the wait, clears the interrupt status, and returns whether the wait had timed out. */
    boolean end() {
      lock.lock();
      try {
        hasEnded = true;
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
