package io.quorate.core.tx.log.jdbc;

import io.quorate.core.internal.DetachedThreads;
import io.quorate.core.retry.Retry;
import io.quorate.core.time.Ticker;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Borrows connections, retries while the database is unavailable, and keeps callers' interrupts
 * from connections: work runs on threads of its own, because an interrupt closes the socket a
 * virtual thread reads from, and H2's files. They are platform threads, so that steps which occupy
 * all carriers of virtual ones do not delay the lease. They inherit no thread-locals, by which a
 * routing data source would choose the caller's database.
 */
final class Database implements AutoCloseable {

  /** Work on a connection. May run more than once; each time in a new transaction. */
  @FunctionalInterface
  interface Work<T> {
    T on(Connection connection) throws SQLException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(JdbcTransactionLog.class);

  private static final Retry RETRY =
      Retry.exponential(Duration.ofMillis(10), Duration.ofSeconds(1));

  /** Waiting for a database is measured in real time, whatever the log's ticker. */
  private static final Ticker REAL = Ticker.system();

  private static final int CALLERS_MAX = 32;

  private final JdbcLogConfig config;
  private final LogTables tables;
  private final SessionTimeouts timeouts;
  private final PoolWait pool;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(
          DetachedThreads.of(Thread.ofPlatform().daemon().name("quorate-jdbc-", 0)));

  private final ExecutorService updates =
      Executors.newThreadPerTaskExecutor(
          DetachedThreads.of(Thread.ofPlatform().daemon().name("quorate-jdbc-clock")));

  /** Bounds the threads that work for callers. The lease and the clock do not wait behind those. */
  private final Semaphore callers = new Semaphore(CALLERS_MAX, true);

  /** At most one is pending, because the writer runs it before it commits again. */
  private final AtomicReference<@Nullable Work<?>> settlement = new AtomicReference<>();

  /** Why and when work was last given up for want of a connection. */
  private volatile @Nullable SQLException lastFailure;

  private volatile long failedNanos;

  /** False if the log is only displayed, so that stale reads do no harm. */
  private final boolean requiresPrimary;

  Database(
      JdbcLogConfig config, LogTables tables, SessionTimeouts timeouts, boolean requiresPrimary) {
    this.requiresPrimary = requiresPrimary;
    this.config = config;
    this.tables = tables;
    this.timeouts = timeouts;
    this.pool = new PoolWait(config);
  }

  /** Runs statements that each stand for themselves; what they read is durable on return. */
  <T> T query(String what, Work<T> work) {
    Work<T> durable =
        connection -> {
          if (requiresPrimary) {
            tables.requirePrimary(connection);
          }
          T result = work.on(connection);
          tables.force(connection);
          return result;
        };
    return forCaller(what, () -> once(BorrowedConnection.Use.STATEMENTS, durable));
  }

  /** As {@link #transact}, for any number of callers at a time. */
  <T> T submit(String what, Work<T> work) {
    return forCaller(what, () -> once(BorrowedConnection.Use.TRANSACTIONS, committed(work)));
  }

  private <T> T forCaller(String what, SqlCall<T> call) {
    long startNanos = nanos();
    callers.acquireUninterruptibly();
    try {
      SQLException failure = lastFailure;
      if (failure != null && failedNanos - startNanos > 0) {
        throw unavailable(what, failure); // Another caller has given up while this one waited.
      }
      return onOwnThread(() -> patiently(what, call));
    } finally {
      callers.release();
    }
  }

  /** Runs statements that each commit by themselves, and repeats them after a failure. */
  <T> T autocommit(String what, Work<T> work) {
    return onOwnThread(() -> patiently(what, () -> once(BorrowedConnection.Use.STATEMENTS, work)));
  }

  /**
   * As {@link #autocommit}, on the calling platform thread, for a caller that must notice every
   * outage. Only serialization failures are retried, which occur above READ COMMITTED.
   */
  <T> T attempt(String what, Work<T> work) {
    long startNanos = nanos();
    while (true) {
      try {
        return once(BorrowedConnection.Use.STATEMENTS, work);
      } catch (SQLException failure) {
        if (SqlFailures.of(failure) != SqlFailures.CONTENTION || pauseNanos(1, startNanos) < 0) {
          throw unavailable(what, failure);
        }
      }
    }
  }

  /** Runs one transaction; what it wrote is durable on return. */
  <T> T transact(String what, Work<T> work) {
    return onOwnThread(
        () -> patiently(what, () -> once(BorrowedConnection.Use.TRANSACTIONS, committed(work))));
  }

  /** {@code work}, a COMMIT, and what else makes it durable. */
  private <T> Work<T> committed(Work<T> work) {
    return connection -> {
      tables.durably(connection);
      T result = work.on(connection);
      connection.commit();
      tables.force(connection);
      return result;
    };
  }

  /**
   * Runs a {@link LogTables#update} on a thread of its own, without trying again and without
   * waiting for it. The future fails with what the data source or the work threw.
   */
  CompletableFuture<Void> update(Work<?> work) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    Runnable run =
        () -> {
          try {
            Object unused = once(tables.writerUse(), work);
            result.complete(null);
          } catch (SQLException | RuntimeException | Error failure) {
            result.completeExceptionally(failure);
          }
        };
    try {
      updates.execute(run);
    } catch (RejectedExecutionException closed) {
      throw new IllegalStateException("the log is closed", closed);
    }
    return result;
  }

  /** Runs statements once, without trying again, on the calling thread. */
  private <T> T once(BorrowedConnection.Use use, Work<T> work) throws SQLException {
    try (BorrowedConnection borrowed = borrow(use)) {
      try {
        return work.on(borrowed.connection());
      } catch (SQLException failure) {
        SqlFailures.evictIfReadOnly(borrowed.connection(), failure);
        throw failure;
      }
    }
  }

  BorrowedConnection borrow(BorrowedConnection.Use use) throws SQLException {
    BorrowedConnection borrowed = connect(use);
    try {
      settle(borrowed.connection());
      return borrowed;
    } catch (SQLException | RuntimeException | Error e) {
      if (e instanceof SQLException failure) {
        SqlFailures.evictIfReadOnly(borrowed.connection(), failure);
      }
      borrowed.close();
      throw e;
    }
  }

  private BorrowedConnection connect(BorrowedConnection.Use use) throws SQLException {
    return BorrowedConnection.of(pool.connection(), use, tables, timeouts.networkMillis());
  }

  /** As {@link #transact}, for work that must not wait for the locks of a lost instance. */
  <T> T takeOver(String what, Work<T> work) {
    return onOwnThread(
        () -> {
          terminateSilentSessions();
          return patiently(what, () -> once(BorrowedConnection.Use.TRANSACTIONS, committed(work)));
        });
  }

  /** Only for platform threads that are never interrupted. */
  void terminateSilentSessions() {
    try (BorrowedConnection borrowed = connect(BorrowedConnection.Use.STATEMENTS)) {
      int sessions = tables.terminateSilentSessions(borrowed.connection());
      if (sessions > 0) {
        LOG.warn("silent sessions terminated: shard={} sessions={}", config.shard(), sessions);
      }
    } catch (SQLException failure) {
      // The work that follows reports a database that is unavailable, or a lock that stays.
      LOG.debug("could not look for silent sessions: shard={}", config.shard(), failure);
    }
  }

  /**
   * Notes that a COMMIT got no response. No connection is borrowed until that commit has either
   * happened or become impossible, so that reading it back gives a final result.
   */
  void commitUnanswered(BatchPlan plan) {
    settlement.set(tables.settlement(plan));
  }

  private void settle(Connection connection) throws SQLException {
    Work<?> pending = settlement.get();
    if (pending != null) {
      Object unused = pending.on(connection);
      settlement.compareAndSet(pending, null);
    }
  }

  /** How long to pause before the next attempt, or negative when enough have been made. */
  long pauseNanos(int attempt, long startNanos) {
    long pause = RETRY.pauseAfter(attempt, startNanos).toNanos();
    long left = config.unavailableAfter().toNanos() - (REAL.nanos() - startNanos);
    return left <= 0 ? -1 : Math.min(pause, left);
  }

  /** The same after a failure. A pool may have many read-only connections: each is tried soon. */
  long pauseNanos(int attempt, long startNanos, SQLException failure) {
    return pauseNanos(SqlFailures.isReadOnly(failure) ? 1 + attempt / 16 : attempt, startNanos);
  }

  static long nanos() {
    return REAL.nanos();
  }

  LogUnavailableException unavailable(String what, SQLException cause) {
    return new LogUnavailableException(
        "%s of shard %s: the database refused or did not answer: %s"
            .formatted(what, config.shard(), cause.getMessage()),
        cause);
  }

  @Override
  public void close() {
    updates.close();
    threads.close();
    pool.close();
  }

  @FunctionalInterface
  private interface SqlCall<T> {
    T call() throws SQLException;
  }

  private <T> T patiently(String what, SqlCall<T> call) {
    long startNanos = nanos();
    for (int attempt = 1; ; attempt++) {
      try {
        return call.call();
      } catch (SQLException failure) {
        SqlFailures kind = SqlFailures.of(failure);
        if (kind == SqlFailures.BLOCKED) {
          terminateSilentSessions();
        }
        long pause = pauseNanos(attempt, startNanos, failure);
        if (pause < 0 || kind == SqlFailures.OTHER || failure instanceof PoolWait.Exhausted) {
          if (kind == SqlFailures.CONNECTION) {
            failedNanos = nanos();
            lastFailure = failure;
          }
          throw unavailable(what, failure);
        }
        LockSupport.parkNanos(pause);
      }
    }
  }

  private <T> T onOwnThread(Supplier<T> call) {
    CompletableFuture<T> result;
    try {
      result = CompletableFuture.supplyAsync(call, threads);
    } catch (RejectedExecutionException closed) {
      throw new IllegalStateException("the log is closed", closed);
    }
    try {
      // join keeps an interrupt for later.
      return result.join();
    } catch (CompletionException failed) {
      throw switch (failed.getCause()) {
        case LogUnavailableException away ->
            new LogUnavailableException(String.valueOf(away.getMessage()), away);
        case LogDamagedException damaged -> damaged.here();
        case TableVersionException newer -> newer.here();
        case null, default -> failed;
      };
    }
  }
}
