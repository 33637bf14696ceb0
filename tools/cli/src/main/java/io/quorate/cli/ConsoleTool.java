package io.quorate.cli;

import com.sun.net.httpserver.HttpServer;
import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.internal.cli.Arguments;
import io.quorate.core.internal.cli.Usage;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.log.jdbc.TableVersionException;
import io.quorate.core.tx.remote.ForeignText;
import io.quorate.core.tx.remote.http.TxConsole;
import io.quorate.core.tx.remote.http.TxHttp;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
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
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;

/** {@code quorate console}: serves a read-only console for a JDBC log on loopback. */
final class ConsoleTool {
  private static final int FAILED = 1;
  private static final int CONNECTIONS_MAX = 2;

  private ConsoleTool() {}

  /** Serves until the process is stopped, or returns an exit code. */
  static int run(List<String> words, PrintStream out, PrintStream err) throws InterruptedException {
    Usage usage = new Usage("console");
    if (usage.printHelpIfAsked(words, out)) {
      return 0;
    }
    try {
      serve(
          Arguments.parse(
              words,
              List.of("--port", "--shard", "--table-prefix", "--user"),
              List.of("--payloads")),
          out);
      return 0;
    } catch (IllegalArgumentException wrong) {
      return usage.reject(wrong, err);
    } catch (SQLException | IOException | LogUnavailableException | TableVersionException failed) {
      err.println("quorate console: " + ForeignText.reason(String.valueOf(failed.getMessage())));
      return FAILED;
    }
  }

  private static void serve(Arguments arguments, PrintStream out)
      throws SQLException, IOException, InterruptedException {
    int port = (int) arguments.number("--port", 0, 65_535, 8090);
    try (HikariDataSource pool = pool(arguments)) {
      JdbcLogConfig.Builder builder = JdbcLogConfig.builder(pool).purgeEvery(Duration.ZERO);
      arguments.value("--shard").ifPresent(builder::shard);
      arguments.value("--table-prefix").ifPresent(builder::tablePrefix);
      JdbcLogConfig config = builder.build();
      requireShard(config);
      try (JdbcTransactionLog log = JdbcTransactionLog.openForDisplay(config)) {
        TxConsole console =
            TxConsole.builder()
                .log(config.shard(), log)
                .showPayloads(arguments.isOn("--payloads"))
                .build();
        out.println("console: listening on http://127.0.0.1:" + listen(console, port) + "/");
        new CountDownLatch(1).await();
      }
    }
  }

  private static HikariDataSource pool(Arguments arguments) {
    String url = arguments.expect("JDBC-URL").getFirst();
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

  /** Opening a log creates its shard if that is missing, and this command must not write. */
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

  private static int listen(TxConsole console, int port) throws IOException {
    HttpServer server;
    try {
      server =
          HttpServer.create(
              new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port), 0);
    } catch (IOException taken) {
      throw new IOException("--port: " + port + ": " + taken.getMessage(), taken);
    }
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext("/", TxHttp.console(console));
    server.start();
    return server.getAddress().getPort();
  }
}
