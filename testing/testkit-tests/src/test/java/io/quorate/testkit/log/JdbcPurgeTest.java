package io.quorate.testkit.log;

import static io.quorate.testkit.internal.TestRecords.begin;
import static io.quorate.testkit.internal.TestRecords.end;
import static io.quorate.testkit.internal.TestRecords.record;
import static io.quorate.testkit.internal.TestRecords.tx;
import static io.quorate.testkit.log.JdbcDatabases.number;
import static io.quorate.testsupport.Await.await;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the background deletion of finished transactions after their retention time. */
final class JdbcPurgeTest {
  private static final Duration LEASE = Duration.ofMinutes(10);
  private static final Duration RETENTION = Duration.ofHours(1);

  /** Each probe opens a connection. */
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(10);

  @ParameterizedTest
  @EnumSource
  void the_lease_holder_purges_only_expired_finished_transactions(JdbcDatabases database)
      throws Exception {
    try (JdbcHome home = purging(database);
        JdbcTransactionLog log = home.open()) {
      Epoch epoch = log.acquire("node-1", LEASE);
      for (int i = 0; i < 5; i++) {
        log.append(epoch, List.of(begin(tx("ended-" + i)), end(tx("ended-" + i), 1)));
      }
      log.append(epoch, List.of(begin(tx("open"))));
      LogRecord park = record(tx("parked"), 1, LogRecord.Kind.PARK);
      log.append(epoch, List.of(begin(tx("parked")), park));
      // Time advances in two steps, so that a transaction that finishes in between has not
      // expired.
      home.advance(RETENTION.minusMinutes(1));
      log.append(epoch, List.of(begin(tx("young")), end(tx("young"), 1)));
      home.advance(Duration.ofMinutes(2));
      await().pollInterval(PROBE_INTERVAL).until(() -> rows(home, "head") == 3);
      for (String kept : List.of("open", "parked", "young")) {
        assertThat(log.read(tx(kept))).as(kept).isNotEmpty();
      }
      assertThat(rows(home, "log")).isEqualTo(5);
      log.append(epoch, List.of(begin(tx("ended-0"))));
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("repeat")
  void a_backlog_is_purged_in_small_batches(JdbcDatabases database) throws Exception {
    try (JdbcHome home = purging(database);
        JdbcTransactionLog log = home.open()) {
      insertEnded(home, 1_200);
      AtomicLong largest = new AtomicLong();
      AtomicLong batches = new AtomicLong();
      home.faults(log)
          .onCommit((connection, commit) -> {
            long gone = rows(home, "head") - rows(connection, home, "head");
            largest.accumulateAndGet(gone, Math::max);
            batches.addAndGet(gone > 0 ? 1 : 0);
            commit.run();
          });
      Epoch epoch = log.acquire("node-1", LEASE);
      await().pollInterval(PROBE_INTERVAL).until(() -> rows(home, "head") == 0);
      assertThat(rows(home, "log")).isZero();
      assertThat(largest).hasValue(500);
      assertThat(batches).hasValue(3);
      log.append(epoch, List.of(begin(tx("after"))));
    }
  }

  @ParameterizedTest
  @EnumSource
  void a_zero_interval_disables_background_purging(JdbcDatabases database) throws Exception {
    try (JdbcHome home = database.home(b -> b.retention(RETENTION).purgeEvery(Duration.ZERO));
        JdbcTransactionLog log = home.open()) {
      Epoch epoch = log.acquire("node-1", LEASE);
      insertEnded(home, 3);
      for (int i = 0; i < 20; i++) {
        log.append(epoch, List.of(begin(tx("t" + i))));
      }
      assertThat(log.purge(10)).isEqualTo(3);
    }
  }

  @Test
  void a_slow_purge_does_not_delete_a_transaction_that_reuses_the_id() throws Exception {
    try (JdbcHome home =
            JdbcDatabases.POSTGRESQL.home(b -> b.retention(RETENTION).purgeEvery(Duration.ZERO));
        JdbcTransactionLog log = home.open();
        JdbcTransactionLog slow = home.open()) {
      TxId again = tx("again");
      Epoch epoch = log.acquire("node-1", LEASE);
      log.append(epoch, List.of(begin(again), end(again, 1)));
      home.advance(RETENTION.multipliedBy(2));
      FutureTask<Void> overtaking =
          new FutureTask<>(() -> {
            log.purge(10);
            log.append(epoch, List.of(begin(again)));
            return null;
          });
      home.faults(slow)
          .onStatement((connection, sql) -> {
            if (sql.matches("delete from \\S*tx_log .*")) {
              Thread.ofVirtual().start(overtaking);
              await().until(() -> overtaking.isDone() || lockWaiters(home) > 0);
            } else if (sql.matches("delete from \\S*tx_head .*")) {
              assertThat(log.read(again)).as("a reader sees all or nothing").hasSize(2);
            }
          });
      assertThat(slow.purge(10)).isEqualTo(1);
      overtaking.get(60, SECONDS);
      assertThat(log.read(again)).containsExactly(begin(again));
      assertThat(log.head(again)).isPresent();
    }
  }

  @Test
  void a_batch_that_exceeds_the_statement_timeout_is_halved_until_it_fits() throws Exception {
    String prefix = PostgresServer.uniqueName("slow_") + "_";
    try (JdbcHome home =
            JdbcDatabases.POSTGRESQL.home(
                b -> b.tablePrefix(prefix).retention(RETENTION).purgeEvery(Duration.ofMillis(1)));
        JdbcTransactionLog log = home.open()) {
      JdbcDatabases.run(
          home,
          """
          create function slow_time_out() returns trigger language plpgsql as $$ begin
            if (select count(*) from deleted) > 40 then raise query_canceled; end if;
            return null;
          end $$;
          create trigger time_out after delete on slow_head referencing old table as deleted
            execute function slow_time_out();
          insert into slow_head
            select '%s', 'bulk-' || i, 0, 2, 0, 1, 1, 0, 0 from generate_series(1, 700) i
          """
              .replace("slow_", prefix)
              .formatted(home.shard()));

      log.acquire("node-1", LEASE);

      await()
          .pollInterval(PROBE_INTERVAL)
          .until(() -> number(home, "select count(*) from " + prefix + "head") == 0);
    }
  }

  private static long lockWaiters(JdbcHome home) throws SQLException {
    return number(
        home,
        "select count(*) from pg_stat_activity where wait_event_type = 'Lock'"
            + " and query like '%tx_head%for update%'");
  }

  private static JdbcHome purging(JdbcDatabases database) {
    return database.home(b -> b.retention(RETENTION).purgeEvery(Duration.ofMillis(1)));
  }

  private static long rows(JdbcHome home, String table) throws SQLException {
    try (Connection connection = home.connection()) {
      return rows(connection, home, table);
    }
  }

  private static long rows(Connection connection, JdbcHome home, String table) throws SQLException {
    return number(
        connection, "select count(*) from tx_" + table + " where shard = '" + home.shard() + "'");
  }

  /** Transactions that ended in 1970. */
  private static void insertEnded(JdbcHome home, int count) throws SQLException {
    try (Connection connection = home.connection();
        PreparedStatement head =
            connection.prepareStatement(
                "insert into tx_head (shard, tx, seq, status, due, held, epoch, started, changed)"
                    + " values (?, ?, 0, 2, 0, 1, 1, 0, 0)");
        PreparedStatement log =
            connection.prepareStatement(
                "insert into tx_log (shard, tx, seq, kind, forced, epoch, body)"
                    + " values (?, ?, 0, 0, true, 1, ?)")) {
      connection.setAutoCommit(false);
      for (int i = 0; i < count; i++) {
        for (PreparedStatement insert : List.of(head, log)) {
          insert.setString(1, home.shard());
          insert.setString(2, "bulk-" + i);
        }
        log.setBytes(3, new byte[0]);
        head.addBatch();
        log.addBatch();
      }
      head.executeBatch();
      log.executeBatch();
      connection.commit();
    }
  }
}
