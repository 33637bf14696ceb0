package io.quorate.testkit.log;

import static io.quorate.testkit.internal.TestRecords.begin;
import static io.quorate.testkit.internal.TestRecords.body;
import static io.quorate.testkit.internal.TestRecords.due;
import static io.quorate.testkit.internal.TestRecords.lazy;
import static io.quorate.testkit.internal.TestRecords.step;
import static io.quorate.testkit.internal.TestRecords.tx;
import static io.quorate.testsupport.Await.await;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the JDBC log under injected faults on a real PostgreSQL. */
final class JdbcLogFaultsTest {
  private static final Duration LEASE = Duration.ofMinutes(10);

  private JdbcHome home;
  private JdbcTransactionLog log;
  private FaultyDataSource faults;
  private Epoch epoch;

  @BeforeEach
  void open() throws Exception {
    // The clock is frozen, so no background clock update can consume an injected COMMIT fault.
    home = new JdbcHome(JdbcHome.postgres());
    log = home.open();
    faults = home.faults(log);
    epoch = log.acquire("node-1", LEASE);
    log.append(epoch, List.of(begin(tx("t"))));
  }

  @AfterEach
  void close() throws Exception {
    faults.onCommit((connection, commit) -> commit.run());
    faults.onStatement((connection, sql) -> {});
    try {
      log.close();
    } finally {
      home.close();
    }
  }

  @Test
  void a_commit_whose_response_is_lost_is_verified_by_reading_it_back() throws Exception {
    AtomicInteger commits = new AtomicInteger();
    faults.onCommit((connection, commit) -> {
      commit.run();
      if (commits.getAndIncrement() == 0) {
        throw new SQLException("connection reset", "08006");
      }
    });
    log.append(epoch, List.of(step(tx("t"), 1)));
    assertThat(log.read(tx("t"))).containsExactly(begin(tx("t")), step(tx("t"), 1));
  }

  @Test
  void an_append_whose_server_dies_at_commit_is_written_once() throws Exception {
    AtomicInteger deaths = new AtomicInteger();
    faults.onCommit((connection, commit) -> {
      if (deaths.getAndIncrement() == 0) {
        home.terminate(log);
      }
      commit.run();
    });
    log.append(epoch, List.of(step(tx("t"), 1)));
    assertThat(log.read(tx("t"))).hasSize(2);
  }

  @Test
  void a_lost_commit_response_neither_loses_nor_duplicates_lazy_records() throws Exception {
    for (boolean written : List.of(true, false)) {
      TxId tx = tx("lazy-" + written);
      log.append(epoch, List.of(begin(tx)));
      AtomicInteger commits = new AtomicInteger();
      faults.onCommit((connection, commit) -> {
        if (commits.getAndIncrement() > 0 || written) {
          commit.run();
        }
        if (commits.get() == 1) {
          throw new SQLException("connection reset", "08006");
        }
      });
      log.append(epoch, List.of(lazy(step(tx, 1))));
      log.append(epoch, List.of(lazy(step(tx, 2))));
      // This append may share the failed batch. If its outcome is unknown, a read resolves it.
      TxId other = tx("other-" + written);
      try {
        log.append(epoch, List.of(begin(other)));
      } catch (IndeterminateException sharedTheBatch) {
        if (log.head(other).isEmpty()) {
          log.append(epoch, List.of(begin(other)));
        }
      }
      log.append(epoch, List.of(step(other, 1)));
      assertThat(log.read(tx)).containsExactly(begin(tx), lazy(step(tx, 1)), lazy(step(tx, 2)));
    }
  }

  @Test
  void a_connection_lost_before_commit_is_retried_transparently() throws Exception {
    AtomicInteger failures = new AtomicInteger();
    faults.onStatement((connection, sql) -> {
      if (sql.contains("for key share") && failures.getAndIncrement() < 3) {
        home.terminate(log);
      }
    });
    log.append(epoch, List.of(step(tx("t"), 1)));
    assertThat(failures).hasValueGreaterThan(3);
    assertThat(log.read(tx("t"))).hasSize(2);
  }

  @Test
  void a_long_outage_is_reported_and_lazy_records_are_written_after_it() throws Exception {
    TxId duringOutage = tx("away");
    TxId afterOutage = tx("back");
    // No pool, because it would add its own connection timeout.
    FaultyDataSource unreliable =
        new FaultyDataSource(PostgresServer.dataSource("outage"), () -> Duration.ZERO);
    JdbcLogConfig config =
        JdbcLogConfig.builder(unreliable)
            .shard(PostgresServer.uniqueName("away-"))
            .ticker(() -> 0)
            .unavailableAfter(Duration.ofMillis(300))
            .lazyFlushAfter(Duration.ofSeconds(30))
            .build();
    try (JdbcTransactionLog unpooledLog = JdbcTransactionLog.open(config)) {
      Epoch ownEpoch = unpooledLog.acquire("node-1", LEASE);
      unpooledLog.append(ownEpoch, List.of(begin(tx("t"))));
      unpooledLog.append(ownEpoch, List.of(lazy(step(tx("t"), 1))));
      unreliable.refuse(true);
      assertThatThrownBy(() -> unpooledLog.append(ownEpoch, List.of(begin(duringOutage))))
          .isInstanceOf(LogUnavailableException.class);
      assertThatThrownBy(() -> unpooledLog.read(tx("t")))
          .isInstanceOf(LogUnavailableException.class);
      unreliable.refuse(false);
      unpooledLog.append(ownEpoch, List.of(begin(afterOutage)));
      assertThat(unpooledLog.read(tx("t"))).containsExactly(begin(tx("t")), lazy(step(tx("t"), 1)));
      assertThat(unpooledLog.head(duringOutage)).isEmpty();
    }
  }

  @Test
  void a_lazy_append_conflicts_with_an_append_in_flight() throws Exception {
    CountDownLatch commitReached = new CountDownLatch(1);
    CountDownLatch resume = new CountDownLatch(1);
    faults.onCommit((connection, commit) -> {
      commitReached.countDown();
      awaitLatch(resume);
      commit.run();
    });
    FutureTask<Void> forced = start(step(tx("t"), 1));
    awaitLatch(commitReached);
    FutureTask<Void> same = start(lazy(step(tx("t"), 1)));
    FutureTask<Void> other = start(begin(tx("other")));
    resume.countDown();
    forced.get(30, SECONDS);
    other.get(30, SECONDS);
    assertThatThrownBy(() -> same.get(30, SECONDS))
        .hasCauseInstanceOf(SequenceConflictException.class);
  }

  @Test
  void an_append_blocked_by_an_uncommitted_begin_fails_alone() throws Exception {
    try (Connection application = home.connection()) {
      application.setAutoCommit(false);
      // log.now() would start a background clock update, whose COMMIT could consume the fault
      // below.
      log.append(application, due(begin(tx("joined")), Instant.EPOCH));
      CountDownLatch commitReached = new CountDownLatch(1);
      CountDownLatch resume = new CountDownLatch(1);
      faults.onCommit((connection, commit) -> {
        commitReached.countDown();
        awaitLatch(resume);
        commit.run();
      });
      List<FutureTask<Void>> appends = new ArrayList<>();
      appends.add(start(begin(tx("first"))));
      awaitLatch(commitReached);
      appends.add(start(begin(tx("joined"))));
      for (int i = 0; i < 10; i++) {
        appends.add(start(begin(tx("neighbour-" + i))));
      }
      resume.countDown();
      for (FutureTask<Void> append : appends) {
        if (append == appends.get(1)) {
          assertThatThrownBy(() -> append.get(30, SECONDS))
              .hasCauseInstanceOf(LogUnavailableException.class);
        } else {
          append.get(30, SECONDS);
        }
      }
      application.rollback();
    }
    log.append(epoch, List.of(begin(tx("joined"))));
  }

  @Test
  void appends_wait_when_the_queue_is_full_and_all_are_written() throws Exception {
    try (JdbcHome ownHome =
            new JdbcHome(
                JdbcHome.postgres(), b -> b.batchBytesMax(64 << 10).queueBytesMax(64 << 10));
        JdbcTransactionLog smallQueueLog = ownHome.open()) {
      Epoch ownEpoch = smallQueueLog.acquire("node-1", LEASE);
      List<FutureTask<Void>> appends = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        LogRecord large = body(begin(tx("large-" + i)), new byte[i % 4 == 0 ? 200_000 : 30_000]);
        appends.add(start(smallQueueLog, ownEpoch, large));
      }
      for (FutureTask<Void> append : appends) {
        append.get(60, SECONDS);
      }
      for (int i = 0; i < 40; i++) {
        assertThat(smallQueueLog.read(tx("large-" + i))).hasSize(1);
      }
    }
  }

  @Test
  void no_more_bytes_are_queued_than_allowed() throws Exception {
    JdbcHome ownHome =
        new JdbcHome(JdbcHome.postgres(), b -> b.batchBytesMax(64 << 10).queueBytesMax(64 << 10));
    JdbcTransactionLog smallQueueLog = ownHome.open();
    Epoch ownEpoch = smallQueueLog.acquire("node-1", LEASE);
    smallQueueLog.append(ownEpoch, List.of(begin(tx("full"))));
    CountDownLatch commitReached = new CountDownLatch(1);
    CountDownLatch resume = new CountDownLatch(1);
    ownHome
        .faults(smallQueueLog)
        .onCommit((connection, commit) -> {
          commitReached.countDown();
          awaitLatch(resume);
          commit.run();
        });
    FutureTask<Void> first = start(smallQueueLog, ownEpoch, step(tx("full"), 1));
    awaitLatch(commitReached);
    List<FutureTask<Void>> waiting = new ArrayList<>();
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      LogRecord large = body(begin(tx("queued-" + i)), new byte[30_000]);
      FutureTask<Void> append =
          new FutureTask<>(() -> {
            smallQueueLog.append(ownEpoch, List.of(large));
            return null;
          });
      waiting.add(append);
      threads.add(Thread.ofPlatform().start(append));
    }
    for (Thread thread : threads) {
      await().until(() -> isInMethod(thread, "awaitUninterruptibly") || isInMethod(thread, "join"));
    }
    long waitingForSpace =
        threads.stream().filter(t -> isInMethod(t, "awaitUninterruptibly")).count();
    assertThat(waitingForSpace)
        .as("only two of the four 30 kB appends fit into the 64 KiB queue")
        .isEqualTo(2);
    resume.countDown();
    first.get(30, SECONDS);
    for (FutureTask<Void> append : waiting) {
      append.get(30, SECONDS);
    }
    smallQueueLog.close();
    ownHome.close();
  }

  @Test
  void close_reports_the_lazy_appends_that_a_failed_writer_lost() throws Exception {
    JdbcHome ownHome =
        new JdbcHome(JdbcHome.postgres(), b -> b.lazyFlushAfter(Duration.ofMinutes(1)));
    JdbcTransactionLog failingLog = ownHome.open();
    Epoch ownEpoch = failingLog.acquire("node-1", LEASE);
    failingLog.append(ownEpoch, List.of(begin(tx("a"))));
    failingLog.append(ownEpoch, List.of(begin(tx("b"))));
    CountDownLatch commitReached = new CountDownLatch(1);
    CountDownLatch resume = new CountDownLatch(1);
    ownHome
        .faults(failingLog)
        .onCommit((connection, commit) -> {
          commitReached.countDown();
          awaitLatch(resume);
          throw new IllegalStateException("a bug of the driver");
        });
    failingLog.append(ownEpoch, List.of(lazy(step(tx("a"), 1))));
    FutureTask<Void> forced = start(failingLog, ownEpoch, step(tx("b"), 1));
    awaitLatch(commitReached);
    failingLog.append(ownEpoch, List.of(lazy(step(tx("a"), 2))));
    failingLog.append(ownEpoch, List.of(lazy(step(tx("a"), 3))));
    resume.countDown();
    assertThatThrownBy(() -> forced.get(30, SECONDS))
        .hasCauseInstanceOf(IndeterminateException.class);
    ownHome.faults(failingLog).onCommit((connection, commit) -> commit.run());
    assertThatThrownBy(failingLog::close)
        .as("one was being written, two were queued")
        .isInstanceOf(LogUnavailableException.class)
        .hasMessageContaining("3 lazy appends")
        .hasMessageContaining("writer had died");
    ownHome.close();
  }

  private static boolean isInMethod(Thread thread, String method) {
    return List.of(thread.getStackTrace()).stream().anyMatch(f -> f.getMethodName().equals(method));
  }

  private FutureTask<Void> start(LogRecord record) {
    return start(log, epoch, record);
  }

  private static FutureTask<Void> start(JdbcTransactionLog log, Epoch epoch, LogRecord record) {
    FutureTask<Void> append =
        new FutureTask<>(() -> {
          log.append(epoch, List.of(record));
          return null;
        });
    Thread.ofVirtual().start(append);
    return append;
  }

  private static void awaitLatch(CountDownLatch latch) {
    try {
      assertThat(latch.await(60, SECONDS)).isTrue();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
