package io.quorate.cli;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.internal.cli.Arguments;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A JDBC log that a command reads, with its connection pool. Opening it creates nothing. */
record ReadOnlyLog(String shard, JdbcTransactionLog log, HikariDataSource pool)
    implements AutoCloseable {
  private static final int CONNECTIONS_MAX = 2;

  /**
   * Opens the log that the options {@code --user}, {@code --shard} and {@code --table-prefix}
   * select.
   */
  static ReadOnlyLog open(String url, Arguments arguments) throws SQLException {
    HikariDataSource pool = newPool(url, arguments);
    try {
      JdbcLogConfig.Builder builder = JdbcLogConfig.builder(pool).purgeEvery(Duration.ZERO);
      arguments.value("--shard").ifPresent(builder::shard);
      arguments.value("--table-prefix").ifPresent(builder::tablePrefix);
      JdbcLogConfig config = builder.build();
      requireShard(config);
      return new ReadOnlyLog(config.shard(), JdbcTransactionLog.openForDisplay(config), pool);
    } catch (SQLException | RuntimeException failed) {
      pool.close();
      throw failed;
    }
  }

  private static HikariDataSource newPool(String url, Arguments arguments) {
    try {
      DriverManager.getDriver(url);
    } catch (SQLException unsupported) {
      // Without the URL, which may contain a password.
      throw new IllegalArgumentException(
          "JDBC-URL: not supported (expected: jdbc:postgresql://HOST/DATABASE, jdbc:mysql:,"
              + " jdbc:mariadb: or jdbc:h2:PATH)",
          unsupported);
    }
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setMaximumPoolSize(CONNECTIONS_MAX);
    pool.setMinimumIdle(0);
    arguments.value("--user").ifPresent(pool::setUsername);
    Optional.ofNullable(System.getenv("QUORATE_DB_PASSWORD")).ifPresent(pool::setPassword);
    if (url.startsWith("jdbc:h2:") && !url.toUpperCase(Locale.ROOT).contains(";IFEXISTS=")) {
      pool.addDataSourceProperty("IFEXISTS", "TRUE"); // H2 would create a mistyped database.
    }
    return pool;
  }

  /** Opening a log creates its shard if that is missing, and the commands must not write. */
  private static void requireShard(JdbcLogConfig config) throws SQLException {
    String table = config.tablePrefix() + "epoch"; // The configuration has validated the prefix.
    List<String> shards = new ArrayList<>();
    try (Connection connection = config.dataSource().getConnection();
        Statement statement = connection.createStatement()) {
      try (ResultSet rows = statement.executeQuery("select shard from " + table + " order by 1")) {
        while (rows.next()) {
          shards.add(rows.getString(1));
        }
      } catch (SQLException failed) {
        throw new SQLException(
            "cannot read %s; check --table-prefix, the schema and the user's privileges: %s"
                .formatted(table, failed.getMessage()),
            failed);
      }
    }
    if (!shards.contains(config.shard())) {
      throw new IllegalArgumentException(
          "--shard: %s (expected: one of %s)".formatted(config.shard(), shards));
    }
  }

  @Override
  public void close() {
    try (pool) {
      log.close();
    }
  }
}
