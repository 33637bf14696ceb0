package io.quorate.testkit.log;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.internal.jdbc.sql.Statements;
import io.quorate.core.time.Ticker;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.harness.MySql;
import io.quorate.harness.Postgres;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import javax.sql.DataSource;

/**
 * A new database with one pooled connection, for measuring the cost of queries: the buffers read on
 * PostgreSQL, or the rows read on InnoDB.
 */
final class MeteredDatabase implements AutoCloseable {
  enum Server {
    POSTGRESQL,
    MYSQL,
    MARIADB
  }

  interface Work {
    void run() throws Exception;
  }

  final DataSource unpooled;
  final boolean isPostgres;
  private final HikariDataSource pool = new HikariDataSource();

  MeteredDatabase(Server server) throws SQLException {
    isPostgres = server == Server.POSTGRESQL;
    unpooled =
        isPostgres
            ? Postgres.shared().newDatabase()
            : MySql.dataSource(MySql.shared(MySql.Product.valueOf(server.name())).newDatabase());
    pool.setDataSource(unpooled);
    pool.setMaximumPoolSize(1);
    JdbcTransactionLog.createTables(pool, "tx_");
    if (isPostgres) {
      for (String table : List.of("tx_head", "tx_log")) {
        execute("alter table " + table + " set (autovacuum_enabled = false, parallel_workers = 0)");
      }
    }
  }

  JdbcTransactionLog open(Ticker ticker) {
    return JdbcTransactionLog.open(
        JdbcLogConfig.builder(pool)
            .idleConnectionAfter(Duration.ZERO)
            .purgeEvery(Duration.ZERO)
            .ioTimeout(Duration.ofMinutes(5))
            .ticker(ticker)
            .build());
  }

  /**
   * Inserts sagas of the definition "order", with two records each and IDs in no order.
   *
   * @param columns the status, due time and owner, as expressions of the saga's number {@code n},
   *     which is also its start time
   */
  void insertSagas(int thousands, String columns) throws SQLException {
    String numbers =
        "with recursive d (n) as (select 0 union all select n + 1 from d where n < 999), s (n) as"
            + " (select a.n * 1000 + b.n from (select n from d union all select n + 1000 from d) a,"
            + " d b where a.n < "
            + thousands
            + ")";
    execute(
        "insert into tx_head (shard, tx, seq, status, due, held, epoch, started, changed) "
            + numbers
            + " select 'default', concat('o/', (n % 1000) * 7919 % 1000, '/', n), 1, "
            + columns
            + ", 1, n, n from s order by n");
    String hex = HexFormat.of().formatHex(new ProtocolId("saga", "order", 1).encode());
    execute(
        "insert into tx_log (shard, tx, seq, kind, forced, epoch, body) select shard, tx, r.seq,"
            + " r.seq, true, 1, "
            + (isPostgres ? "decode('" + hex + "', 'hex')" : "x'" + hex + "'")
            + " from tx_head, (select 0 as seq union all select 1) r");
    analyze();
  }

  void analyze() throws SQLException {
    execute((isPostgres ? "analyze" : "analyze table") + " tx_head, tx_log");
  }

  void dropPollingIndex() throws SQLException {
    execute(
        isPostgres ? "drop index tx_head_unowned" : "alter table tx_head drop key head_unowned");
  }

  /** Prints and returns what the work has read. */
  long cost(String name, Work work) throws Exception {
    long before = reads();
    work.run();
    long cost = reads() - before;
    System.out.println("cost: " + name + ": " + cost + (isPostgres ? " buffers" : " rows"));
    return cost;
  }

  private long reads() throws SQLException {
    if (!isPostgres) {
      return sum("show session status like 'Handler_read%'");
    }
    execute("select pg_stat_force_next_flush()");
    return sum(
        "select heap_blks_read + heap_blks_hit + idx_blks_read + idx_blks_hit from"
            + " pg_statio_user_tables");
  }

  /** Adds up the last column of a query. */
  long sum(String query) throws SQLException {
    try (Connection connection = pool.getConnection()) {
      return Statements.query(
              connection, query, row -> row.getLong(row.getMetaData().getColumnCount()))
          .stream()
          .reduce(0L, Long::sum);
    }
  }

  void execute(String sql) throws SQLException {
    try (Connection connection = pool.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  @Override
  public void close() {
    pool.close();
  }
}
