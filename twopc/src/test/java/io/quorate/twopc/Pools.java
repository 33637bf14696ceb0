package io.quorate.twopc;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;

/** Connection pools for tests. */
final class Pools {
  private static final int CONNECTIONS_MAX = 20;

  private Pools() {}

  /**
   * Returns a connection pool for tests that run many transactions, because opening a connection
   * costs more than a transaction.
   */
  static HikariDataSource of(String url) {
    HikariConfig config = new HikariConfig();
    config.setJdbcUrl(url);
    config.setUsername("postgres");
    config.setMaximumPoolSize(CONNECTIONS_MAX);
    config.setMinimumIdle(0);
    config.setIdleTimeout(10_000);
    // Skip the pool's startup check, which would open and close an extra connection.
    config.setInitializationFailTimeout(-1);
    return new HikariDataSource(config);
  }
}
