package io.quorate.core.internal.jdbc.dialect;

import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import java.time.Duration;

/**
 * The timeouts of the log's database sessions. They follow the lease, so that an instance that
 * freezes or loses its network blocks no other instance for longer than that. Thread-safe.
 */
public final class SessionTimeouts {
  private static final Duration DEFAULT_LEASE = Duration.ofSeconds(10);
  private static final Duration LEASE_MIN = Duration.ofSeconds(1);
  private static final Duration LEASE_MAX = Duration.ofDays(1);
  private static final long LOCK_MILLIS_MAX = 3_000;

  private final long ioMillis;
  private volatile long leaseMillis = DEFAULT_LEASE.toMillis();
  private volatile long networkMillis;

  public SessionTimeouts(JdbcLogConfig config) {
    ioMillis = config.ioTimeout().toMillis();
    networkMillis = ioMillis;
  }

  /** Adopts the lease that this instance asks for, whether or not it gets it. */
  public void follow(Duration lease) {
    leaseMillis = Math.clamp(lease.toMillis(), LEASE_MIN.toMillis(), LEASE_MAX.toMillis());
    networkMillis = Math.min(ioMillis, leaseMillis);
  }

  /**
   * How long a session may wait for its client inside a transaction. The lease is renewed after
   * each third of its length, so the session's locks are released before the lease expires.
   */
  public long idleMillis() {
    return leaseMillis * 2 / 3;
  }

  /**
   * How long the client waits for one response. A holder that waited longer on a dead connection
   * would keep renewing its lease on another one, and do no work.
   */
  public long networkMillis() {
    return networkMillis;
  }

  /** How long to wait for a row lock before checking whether its session has gone silent. */
  public long lockMillis() {
    return Math.min(LOCK_MILLIS_MAX, networkMillis / 3);
  }
}
