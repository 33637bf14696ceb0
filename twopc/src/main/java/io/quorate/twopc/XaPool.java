package io.quorate.twopc;

import io.quorate.core.internal.DataSources;
import io.quorate.core.time.Ticker;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.LinkedBlockingDeque;
import javax.sql.XAConnection;
import javax.sql.XADataSource;

/**
 * Keeps up to {@value #IDLE_MAX} idle XA connections. One that has been idle for a while is tested
 * before it is used. Thread-safe.
 */
final class XaPool {
  static final int VALID_SECONDS_MAX = 5;

  /**
   * The maximum age at which a connection is reused. It limits how long the pool keeps using a
   * server after a failover has pointed the host name to another one.
   */
  static final Duration LIFETIME = Duration.ofMinutes(30);

  private static final int IDLE_MAX = 32;
  private static final long VALIDATE_AFTER_NANOS = Duration.ofMillis(500).toNanos();

  /** A physical connection. */
  record Entry(XAConnection connection, boolean isMySql, long openedNanos) {
    void discard() {
      try {
        connection.close();
      } catch (Throwable gone) {
        // The connection is not used again, even if closing it failed.
      }
    }

    private boolean works() {
      try (Connection handle = connection.getConnection()) {
        return handle.isValid(VALID_SECONDS_MAX);
      } catch (Throwable broken) {
        return false;
      }
    }
  }

  private record Idle(Entry entry, long sinceNanos) {}

  private final XADataSource source;
  private final Ticker ticker;
  private final Deque<Idle> idle = new LinkedBlockingDeque<>(IDLE_MAX);
  private volatile boolean closed;

  XaPool(XADataSource source, Ticker ticker) {
    this.source = source;
    this.ticker = ticker;
  }

  Entry borrow() throws SQLException {
    for (Idle next = idle.pollLast(); next != null; next = idle.pollLast()) {
      long now = ticker.nanos();
      Entry entry = next.entry();
      if (now - entry.openedNanos() < LIFETIME.toNanos()
          && (now - next.sinceNanos() < VALIDATE_AFTER_NANOS || entry.works())) {
        return entry;
      }
      entry.discard();
    }
    return open();
  }

  private Entry open() throws SQLException {
    Entry opened = new Entry(DataSources.connectXa(source), false, ticker.nanos());
    try (Connection handle = opened.connection().getConnection()) {
      if (SqlDialect.of(handle) != SqlDialect.MYSQL) {
        return opened;
      }
      handle.setAutoCommit(true);
      MySqlBranch.requireRecoverable(handle);
      return new Entry(opened.connection(), true, opened.openedNanos());
    } catch (Throwable failed) {
      opened.discard();
      throw failed;
    }
  }

  void giveBack(Entry entry) {
    if (closed || !idle.offer(new Idle(entry, ticker.nanos()))) {
      entry.discard();
    }
  }

  void discardIdle() {
    for (Idle next = idle.poll(); next != null; next = idle.poll()) {
      next.entry().discard();
    }
  }

  void close() {
    closed = true;
    discardIdle();
  }
}
