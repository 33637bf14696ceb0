package io.quorate.twopc;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;

/** Connection pools for tests. */
final class Pools {
  private static final int CONNECTIONS_MAX = 20;

  private Pools() {}

  /**
   * A pool of connections to the database at {@code url}, for many transactions: a new connection
   * costs the server more than a transaction.
   */
  static HikariDataSource of(String url) {
    HikariConfig config = new HikariConfig();
    config.setJdbcUrl(url);
    config.setUsername("postgres");
    config.setMaximumPoolSize(CONNECTIONS_MAX);
    config.setMinimumIdle(0);
    config.setIdleTimeout(10_000);
    // Otherwise the pool opens one connection more as a test, and closes it.
    config.setInitializationFailTimeout(-1);
    return new HikariDataSource(config);
  }
}
