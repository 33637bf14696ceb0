package io.quorate.testkit.log;

import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.MySql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A test fixture that opens JDBC logs on one shard of a real database, with clocks that the test
 * controls.
 */
public final class JdbcHome implements LogHome {

  /** The database server of a fixture. */
  public interface Server {
    /** Returns a data source whose connections can be identified as those of {@code owner}. */
    DataSource dataSource(String owner) throws SQLException;

    /** Returns once no connection of {@code owner} can still write. */
    void terminate(String owner) throws SQLException;

    default void close() throws SQLException {}
  }

  private record Opened(String owner, FaultyDataSource faults, Pool pool) {}

  /** A pool that fails its waiting callers when it closes. HikariCP lets them time out. */
  private static final class Pool extends HikariDataSource {
    private final Set<Thread> waiting = ConcurrentHashMap.newKeySet();

    Pool(HikariConfig config) {
      super(config);
    }

    @Override
    public Connection getConnection() throws SQLException {
      waiting.add(Thread.currentThread());
      try {
        return super.getConnection();
      } finally {
        waiting.remove(Thread.currentThread());
      }
    }

    @Override
    public void close() {
      super.close();
      waiting.forEach(Thread::interrupt);
    }
  }

  private static final int CONNECTIONS_MAX = 6;

  private final Server server;
  private final String shard;
  private final UnaryOperator<JdbcLogConfig.Builder> options;
  private final int connectionsMax;
  private final Map<TransactionLog, Opened> opened = new ConcurrentHashMap<>();
  private final AtomicLong advancedNanos = new AtomicLong();
  private final AtomicLong jumpedNanos = new AtomicLong();
  private boolean includesRealTime;

  private JdbcHome(
      Server server, UnaryOperator<JdbcLogConfig.Builder> options, int connectionsMax) {
    this.server = server;
    this.shard = PostgresServer.uniqueName("shard-");
    this.options = options;
    this.connectionsMax = connectionsMax;
  }

  public JdbcHome(Server server, UnaryOperator<JdbcLogConfig.Builder> options) {
    this(server, options, CONNECTIONS_MAX);
  }

  public JdbcHome(Server server) {
    this(server, builder -> builder);
  }

  /**
   * Creates a fixture for opening many logs in sequence. Connecting and checking the schema would
   * dominate the run time, so each log has one connection and the tables are created only once.
   */
  public static JdbcHome forManyLogs(Server server) throws SQLException {
    DataSource source = server.dataSource("tables");
    JdbcTransactionLog.createTables(source, JdbcLogConfig.builder(source).build().tablePrefix());
    return new JdbcHome(server, builder -> builder.createTables(false), 1).withRealTime();
  }

  /**
   * Lets real time move the tickers of the logs, in addition to {@link #advance}. A log then raises
   * its clock's ceiling in the background, at moments that the test does not control.
   */
  JdbcHome withRealTime() {
    includesRealTime = true;
    return this;
  }

  @Override
  public JdbcTransactionLog open() throws SQLException {
    String owner = PostgresServer.uniqueName("log-");
    FaultyDataSource faults =
        new FaultyDataSource(
            server.dataSource(owner),
            () -> Duration.ofNanos(advancedNanos.get() + jumpedNanos.get()));
    HikariConfig pooling = new HikariConfig();
    pooling.setDataSource(faults);
    pooling.setMaximumPoolSize(connectionsMax);
    pooling.setMinimumIdle(0);
    // Otherwise the pool opens one connection more as a test, and closes it.
    pooling.setInitializationFailTimeout(-1);
    pooling.setPoolName(owner);
    Pool pool = new Pool(pooling);
    JdbcLogConfig config =
        options
            .apply(
                JdbcLogConfig.builder(pool)
                    .createTables(true)
                    .shard(shard)
                    .unavailableAfter(Duration.ofMinutes(1))
                    .ticker(() -> (includesRealTime ? System.nanoTime() : 0) + advancedNanos.get()))
            .build();
    JdbcTransactionLog log = JdbcTransactionLog.open(config);
    opened.put(log, new Opened(owner, faults, pool));
    return log;
  }

  private Opened parts(TransactionLog log) {
    return requireNonNull(opened.get(log), "this fixture did not open the log");
  }

  /** Returns the fault injector between a log and its database. */
  public FaultyDataSource faults(TransactionLog log) {
    return parts(log).faults();
  }

  /** Connections of the log's pool. */
  public DataSource pool(TransactionLog log) {
    return parts(log).pool();
  }

  /** Opens a connection without fault injection, for inspecting the tables. */
  public Connection connection() throws SQLException {
    return dataSource().getConnection();
  }

  /** Returns the data source of {@link #connection}. */
  public DataSource dataSource() throws SQLException {
    return server.dataSource("looker");
  }

  public String shard() {
    return shard;
  }

  /** Ends the log's connections on the server, as an administrator or a failing network would. */
  public void terminate(TransactionLog log) throws SQLException {
    server.terminate(parts(log).owner());
  }

  @Override
  public void crash(TransactionLog log) throws SQLException {
    Opened parts = parts(log);
    opened.remove(log);
    parts.faults().kill();
    parts.pool().close();
    server.terminate(parts.owner());
    try {
      log.close();
    } catch (LogUnavailableException lazyAppendsLost) {
      // As in a crash.
    }
  }

  @Override
  public void advance(Duration by) {
    advancedNanos.addAndGet(by.toNanos());
  }

  @Override
  public void jumpWallClock(Duration by) {
    jumpedNanos.addAndGet(by.toNanos());
  }

  @Override
  public void close() throws IOException {
    opened.values().forEach(parts -> parts.pool().close());
    try {
      server.close();
    } catch (SQLException e) {
      throw new IOException(e);
    }
  }

  /** The PostgreSQL all tests share; each fixture has a shard of its own. */
  public static Server postgres() {
    return postgres("");
  }

  /** Like {@link #postgres()}, with command-line options for each session. */
  public static Server postgres(String options) {
    return new Server() {
      @Override
      public DataSource dataSource(String owner) {
        PGSimpleDataSource source = PostgresServer.dataSource(owner);
        source.setOptions(options);
        return source;
      }

      @Override
      public void terminate(String owner) throws SQLException {
        PostgresServer.terminate(owner);
      }
    };
  }

  /** A dedicated H2 database. If it is in a file, crashing a log also crashes the database. */
  public static Server h2(String url) {
    return new Server() {
      @Override
      public DataSource dataSource(String owner) {
        org.h2.jdbcx.JdbcDataSource source = new org.h2.jdbcx.JdbcDataSource();
        source.setURL(url);
        return source;
      }

      @Override
      public void terminate(String owner) throws SQLException {
        if (url.contains(":file:")) {
          shutDown();
        }
      }

      @Override
      public void close() throws SQLException {
        shutDown();
      }

      /**
       * Shuts down immediately, because a normal shutdown occasionally fails an assertion inside
       * H2.
       */
      private void shutDown() throws SQLException {
        try (Connection connection = dataSource("").getConnection();
            Statement statement = connection.createStatement()) {
          statement.execute("shutdown immediately");
        } catch (SQLException closing) {
          if (closing.getErrorCode() != 90121) {
            throw closing;
          }
        }
      }
    };
  }

  /**
   * A database on the MySQL or MariaDB that all tests share; each fixture has a shard of its own.
   */
  public static Server mysql(MySql.Product product) {
    return new Server() {
      @Override
      public DataSource dataSource(String owner) throws SQLException {
        return MySql.dataSource(MySql.shared(product).create("log"));
      }

      /**
       * Waits for running commits. The sockets are already closed, so no other statement can still
       * commit.
       */
      @Override
      public void terminate(String owner) throws SQLException {
        String busy =
            "select id from information_schema.processlist where db = 'log' and lower(info) ="
                + " 'commit'";
        await().until(() -> MySql.shared(product).execute(busy).isEmpty());
      }
    };
  }
}
