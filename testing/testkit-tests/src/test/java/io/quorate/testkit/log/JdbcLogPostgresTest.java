package io.quorate.testkit.log;

import static io.quorate.testkit.internal.TestRecords.begin;
import static io.quorate.testkit.internal.TestRecords.body;
import static io.quorate.testkit.internal.TestRecords.due;
import static io.quorate.testkit.internal.TestRecords.end;
import static io.quorate.testkit.internal.TestRecords.lazy;
import static io.quorate.testkit.internal.TestRecords.locking;
import static io.quorate.testkit.internal.TestRecords.step;
import static io.quorate.testkit.internal.TestRecords.tx;
import static io.quorate.testkit.log.CommitGate.enqueue;
import static io.quorate.testkit.log.JdbcDatabases.number;
import static io.quorate.testsupport.Await.await;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.Postgres;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How the log uses PostgreSQL: round trips, settings, connections, tables. */
final class JdbcLogPostgresTest {
  private static final Duration LEASE = Duration.ofMinutes(10);

  @Test
  void a_batch_is_one_statement_unless_it_takes_and_frees_the_same_lock() throws Exception {
    try (JdbcHome home = new JdbcHome(JdbcHome.postgres());
        JdbcTransactionLog log = home.open()) {
      Epoch epoch = log.acquire("node-1", LEASE);
      // The clock is frozen, so its periodic update adds no statements to the count.
      TxId tx = tx("statements");
      List<List<LogRecord>> appends =
          List.of(
              List.of(locking(begin(tx), "a", "b")),
              List.of(locking(step(tx, 1), "c"), step(tx, 2)),
              List.of(end(tx, 3)),
              List.of(locking(begin(tx("other")), "a"), end(tx("other"), 1)));
      List<Integer> counts = new ArrayList<>();
      for (List<LogRecord> append : appends) {
        int before = home.faults(log).statements();
        log.append(epoch, append);
        counts.add(home.faults(log).statements() - before);
      }
      assertThat(counts).containsExactly(1, 1, 1, 2);
    }
  }

  @Test
  @Tag("repeat")
  void appends_that_queue_during_a_commit_share_the_next_one() throws Exception {
    try (JdbcHome home = new JdbcHome(JdbcHome.postgres());
        JdbcTransactionLog log = home.open()) {
      Epoch epoch = log.acquire("node-1", LEASE);
      AtomicInteger commits = new AtomicInteger();
      CompletableFuture<Void> allQueued = new CompletableFuture<>();
      home.faults(log)
          .onCommit((connection, commit) -> {
            commits.incrementAndGet();
            allQueued.join();
            commit.run();
          });
      List<Future<?>> appends = new ArrayList<>();

      try {
        appends.add(enqueue(log, epoch, begin(tx("first"))));
        await().until(() -> commits.get() == 1);
        for (int i = 0; i < 64; i++) {
          appends.add(enqueue(log, epoch, begin(tx("queued-" + i))));
        }
      } finally {
        allQueued.complete(null);
      }

      for (Future<?> append : appends) {
        append.get(60, SECONDS);
      }
      assertThat(commits).hasValue(2);
    }
  }

  @Test
  void lazy_appends_of_known_transactions_return_without_a_statement() throws Exception {
    try (JdbcHome home =
            new JdbcHome(JdbcHome.postgres(), b -> b.lazyFlushAfter(Duration.ofMinutes(1)));
        JdbcTransactionLog log = home.open()) {
      Epoch epoch = log.acquire("node-1", LEASE);
      TxId tx = tx("lazy");
      log.append(epoch, List.of(begin(tx)));
      int before = home.faults(log).statements();
      for (int seq = 1; seq <= 100; seq++) {
        log.append(epoch, List.of(lazy(step(tx, seq))));
      }
      assertThat(home.faults(log).statements()).isEqualTo(before);
      assertThat(log.read(tx)).hasSize(1);
      log.append(epoch, List.of(end(tx, 101)));
      assertThat(log.read(tx)).hasSize(102);
    }
  }

  @Test
  void the_lazy_begin_of_an_unused_id_shares_the_next_commit_unless_it_is_read() throws Exception {
    try (JdbcHome home =
            new JdbcHome(JdbcHome.postgres(), b -> b.lazyFlushAfter(Duration.ofMinutes(1)));
        JdbcTransactionLog log = home.open()) {
      Epoch epoch = log.acquire("node-1", LEASE);
      log.append(epoch, List.of(begin(tx("first"))));
      int before = home.faults(log).statements();

      log.assumeUnused(tx("decided"));
      log.append(epoch, List.of(lazy(begin(tx("decided")))));
      log.append(epoch, List.of(step(tx("decided"), 1)));
      log.assumeUnused(tx("open"));
      log.append(epoch, List.of(lazy(begin(tx("open")))));

      assertThat(home.faults(log).statements() - before).isOne();
      assertThat(log.read(tx("decided"))).hasSize(2);
      assertThat(log.read(tx("open"))).hasSize(1);
    }
  }

  @Test
  @Tag("repeat")
  void a_platform_thread_writes_directly_if_the_writer_is_idle_and_survives_an_interrupt()
      throws Exception {
    try (JdbcHome home = new JdbcHome(JdbcHome.postgres());
        JdbcTransactionLog log = home.open()) {
      Epoch epoch = log.acquire("node-1", LEASE);
      Thread caller = Thread.currentThread();
      home.faults(log)
          .onStatement((connection, sql) -> {
            if (caller.equals(Thread.currentThread())) {
              caller.interrupt();
            }
          });

      AtomicInteger appends = new AtomicInteger();
      await("an append that finds the writer idle")
          .until(() -> {
            log.append(epoch, List.of(begin(tx("t" + appends.incrementAndGet()))));
            return Thread.interrupted();
          });

      assertThat(log.read(tx("t" + appends.get()))).hasSize(1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "local"})
  void the_log_commits_synchronously_regardless_of_the_session_default(String setting)
      throws Exception {
    String prefix = PostgresServer.uniqueName("relaxed_") + "_";
    JdbcHome.Server relaxed = JdbcHome.postgres("-c synchronous_commit=" + setting);
    try (JdbcHome home = new JdbcHome(relaxed, b -> b.tablePrefix(prefix));
        JdbcTransactionLog log = home.open()) {
      Postgres.shared()
          .execute(
              """
              create table relaxed_commits (name text, setting text);
              create function relaxed_note() returns trigger language plpgsql as $$ begin
                insert into relaxed_commits values (tg_table_name, current_setting('synchronous_commit'));
                return null;
              end $$;
              create constraint trigger note after insert on relaxed_log initially deferred
                for each row execute function relaxed_note();
              create constraint trigger note after update on relaxed_epoch initially deferred
                for each row execute function relaxed_note()
              """
                  .replace("relaxed_", prefix));
      Epoch epoch = log.acquire("node-1", LEASE);
      log.append(epoch, List.of(begin(tx("strict"))));
      log.renew(epoch);
      String commits = "select count(*) from " + prefix + "commits where ";
      assertThat(number(home, commits + "name = '" + prefix + "log'")).isOne();
      assertThat(number(home, commits + "name = '" + prefix + "epoch'"))
          .as("epoch, clock and lease")
          .isGreaterThanOrEqualTo(3);
      assertThat(number(home, commits + "setting <> 'on'")).isZero();
      try (Connection connection = home.pool(log).getConnection()) {
        assertThat(show(connection, "fsync")).as("fsync on the test server").isEqualTo("on");
        assertThat(show(connection, "synchronous_commit")).isEqualTo(setting);
        assertThat(show(connection, "lock_timeout")).isEqualTo("0");
      }
    }
  }

  @Test
  void connections_are_returned_with_their_settings_restored_when_idle() throws Exception {
    JdbcHome.Server strict = JdbcHome.postgres("-c default_transaction_isolation=serializable");
    try (JdbcHome home = new JdbcHome(strict, b -> b.idleConnectionAfter(Duration.ofMillis(1)));
        JdbcTransactionLog log = home.open()) {
      Epoch epoch = log.acquire("node-1", LEASE);
      for (int i = 0; i < 10; i++) {
        log.append(epoch, List.of(begin(tx("strict-" + i))));
        assertThat(log.due(epoch, 10)).isEmpty();
      }
      HikariDataSource pool = (HikariDataSource) home.pool(log);
      await().until(() -> pool.getHikariPoolMXBean().getActiveConnections() == 0);
      for (int i = 0; i < 6; i++) {
        try (Connection connection = pool.getConnection()) {
          assertThat(connection.getAutoCommit()).isTrue();
          assertThat(connection.getNetworkTimeout()).isZero();
          assertThat(show(connection, "transaction_isolation")).isEqualTo("serializable");
          assertThat(show(connection, "enable_seqscan")).isEqualTo("on");
          assertThat(show(connection, "plan_cache_mode")).isEqualTo("auto");
        }
      }
    }
  }

  @Test
  void a_pool_of_one_connection_is_enough() throws Exception {
    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setDataSource(PostgresServer.dataSource("single"));
      pool.setMaximumPoolSize(1);
      JdbcLogConfig config =
          JdbcLogConfig.builder(pool)
              .createTables(true)
              .shard(PostgresServer.uniqueName("single-"))
              .unavailableAfter(Duration.ofMinutes(1))
              .build();
      try (JdbcTransactionLog log = JdbcTransactionLog.open(config)) {
        Epoch epoch = log.acquire("node-1", LEASE);
        for (int i = 0; i < 20; i++) {
          log.append(epoch, List.of(begin(tx("t" + i))));
          assertThat(log.head(tx("t" + i))).isPresent();
          log.renew(epoch);
        }
      }
    }
  }

  @Test
  @Tag("repeat")
  void only_one_of_two_logs_with_the_same_epoch_writes_each_sequence_number() throws Exception {
    try (JdbcHome home = new JdbcHome(JdbcHome.postgres());
        JdbcTransactionLog first = home.open();
        JdbcTransactionLog second = home.open()) {
      Epoch epoch = first.acquire("node-1", LEASE);
      AtomicInteger wins = new AtomicInteger();
      int transactions = 20;
      int steps = 20;
      try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
        List<Future<Void>> all = new ArrayList<>();
        for (int t = 0; t < transactions; t++) {
          TxId tx = tx("twin-" + t);
          CyclicBarrier start = new CyclicBarrier(2);
          for (JdbcTransactionLog log : List.of(first, second)) {
            Callable<Void> contender =
                () -> {
                  for (int seq = 0; seq < steps; seq++) {
                    start.await(60, SECONDS);
                    if (isWritten(log, epoch, seq == 0 ? begin(tx) : step(tx, seq))) {
                      wins.incrementAndGet();
                    }
                  }
                  return null;
                };
            all.add(executor.submit(contender));
          }
        }
        for (Future<Void> one : all) {
          one.get(120, SECONDS);
        }
      }
      assertThat(wins).hasValue(transactions * steps);
    }
  }

  private static boolean isWritten(JdbcTransactionLog log, Epoch epoch, LogRecord record)
      throws Exception {
    try {
      log.append(epoch, List.of(record));
      return true;
    } catch (SequenceConflictException lost) {
      assertThat(lost).hasMessageContaining(record.tx().value());
      return false;
    }
  }

  @Test
  void the_largest_body_fits() throws Exception {
    try (JdbcHome home = new JdbcHome(JdbcHome.postgres());
        JdbcTransactionLog log = home.open()) {
      byte[] largest = new byte[LogRecord.BODY_BYTES_MAX];
      new Random(1).nextBytes(largest);
      log.append(log.acquire("node-1", LEASE), List.of(body(begin(tx("large")), largest)));
      assertThat(log.read(tx("large")).getFirst().body()).isEqualTo(largest);
    }
  }

  @Test
  void shards_share_tables_and_nothing_else() throws Exception {
    try (JdbcHome one = new JdbcHome(JdbcHome.postgres());
        JdbcHome two = new JdbcHome(JdbcHome.postgres());
        JdbcTransactionLog first = one.open();
        JdbcTransactionLog second = two.open()) {
      Epoch a = first.acquire("ann", LEASE);
      Epoch b = second.acquire("bob", LEASE);
      first.append(a, List.of(locking(begin(tx("same")), "lock")));
      second.append(b, List.of(locking(begin(tx("same")), "lock"), end(tx("same"), 1)));
      assertThat(first.read(tx("same"))).hasSize(1);
      assertThat(second.read(tx("same"))).hasSize(2);
    }
  }

  @Test
  void missing_tables_are_named() {
    String prefix = PostgresServer.uniqueName("missing_") + "_";
    JdbcLogConfig without =
        JdbcLogConfig.builder(PostgresServer.dataSource("tables")).tablePrefix(prefix).build();
    assertThatThrownBy(() -> JdbcTransactionLog.open(without))
        .isInstanceOf(LogUnavailableException.class)
        .hasMessageContaining(prefix + "epoch")
        .hasMessageContaining("createTables");
  }

  /** Repeated, because the race fails in different system catalogs with different errors. */
  @Tag("integration")
  @Test
  void tables_can_be_created_concurrently() throws Exception {
    int sessions = 6;
    try (ExecutorService executor = Executors.newFixedThreadPool(sessions)) {
      for (int round = 0; round < 40; round++) {
        String prefix = PostgresServer.uniqueName("many_") + "_";
        CyclicBarrier start = new CyclicBarrier(sessions);
        Callable<Void> create =
            () -> {
              start.await(60, SECONDS);
              JdbcTransactionLog.createTables(PostgresServer.dataSource("tables"), prefix);
              return null;
            };
        for (Future<Void> done : executor.invokeAll(Collections.nCopies(sessions, create))) {
          done.get(60, SECONDS);
        }
      }
    }
  }

  /** Otherwise a starting standby would queue for a table lock and block all writers. */
  @Test
  void creating_tables_that_exist_waits_for_no_open_transaction() throws Exception {
    try (JdbcHome home = new JdbcHome(JdbcHome.postgres());
        JdbcTransactionLog log = home.open();
        Connection application = home.connection()) {
      Epoch epoch = log.acquire("node-1", LEASE);
      application.setAutoCommit(false);
      log.append(application, due(begin(tx("joined")), log.now()));
      JdbcTransactionLog.createTables(
          JdbcHome.postgres("-c lock_timeout=200ms").dataSource("tables"), "tx_");
      log.append(epoch, List.of(begin(tx("other"))));
      application.commit();
      assertThat(log.head(tx("joined"))).isPresent();
    }
  }

  private static String show(Connection connection, String setting) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("show " + setting)) {
      row.next();
      return row.getString(1);
    }
  }
}
