package io.quorate.testkit.log;

import static io.quorate.testkit.internal.TestRecords.begin;
import static io.quorate.testkit.internal.TestRecords.tx;
import static io.quorate.testsupport.Await.await;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the log's clock during PostgreSQL outages. The clock may not pass a ceiling that is stored
 * in the database, and which a background write raises.
 */
@Tag("integration")
final class JdbcLogClockTest {
  /** Long enough to move the clock past its ceiling. */
  private static final Duration PAST_CEILING = Duration.ofSeconds(10);

  private static final Duration CEILING = Duration.ofSeconds(2);
  private static final Duration RETRY = Duration.ofMillis(200);

  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger attempts = new AtomicInteger();
  private final FaultyDataSource source =
      new FaultyDataSource(PostgresServer.dataSource("clock"), () -> Duration.ZERO);
  private JdbcTransactionLog log;
  private Epoch epoch;

  @BeforeEach
  void open() throws Exception {
    log =
        JdbcTransactionLog.open(
            JdbcLogConfig.builder(source)
                .createTables(true)
                .shard(PostgresServer.uniqueName("clock-"))
                .ticker(nanos::get)
                .build());
    epoch = log.acquire("node-1", Duration.ofMinutes(1));
  }

  @AfterEach
  void close() {
    source.onConnect(() -> {});
    source.onStatement((connection, sql) -> {});
    log.close();
  }

  /**
   * Returns the time once no ceiling update is in flight. Callers would otherwise share that update
   * and miss the fault that the test injects next.
   */
  private Instant nowAfterCeilingUpdate() {
    Instant start = log.now();
    nanos.addAndGet(Duration.ofMillis(1).toNanos());
    await().until(() -> log.now().isAfter(start));
    return log.now();
  }

  @Test
  void callers_share_a_ceiling_update_that_is_in_flight() throws Exception {
    nowAfterCeilingUpdate();
    CountDownLatch committing = new CountDownLatch(1);
    CountDownLatch mayCommit = new CountDownLatch(1);
    source.onCommit((connection, commit) -> {
      committing.countDown();
      awaitLatch(mayCommit);
      commit.run();
    });
    // Near the ceiling, an update starts in advance.
    nanos.addAndGet(CEILING.minus(RETRY).toNanos());
    Instant before = log.now();
    try {
      awaitLatch(committing);
      source.onConnect(attempts::incrementAndGet);
      nanos.addAndGet(PAST_CEILING.toNanos());
      assertThat(log.now()).isBetween(before, before.plus(CEILING));
      assertThat(attempts).hasValue(0);
    } finally {
      mayCommit.countDown();
    }
    await().until(() -> !log.now().isBefore(before.plus(PAST_CEILING)));
  }

  @Test
  void reading_the_clock_does_not_hang_on_an_exhausted_pool() throws Exception {
    Instant before = nowAfterCeilingUpdate();
    nanos.addAndGet(PAST_CEILING.toNanos());
    CountDownLatch poolTimedOut = new CountDownLatch(1);
    source.onConnect(() -> {
      attempts.incrementAndGet();
      awaitLatch(poolTimedOut);
      throw new SQLTransientConnectionException("timed out waiting for a pooled connection");
    });
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Instant>> all = new ArrayList<>();
      for (int i = 0; i < 64; i++) {
        all.add(threads.submit(log::now));
      }
      try {
        for (Future<Instant> one : all) {
          assertThat(one.get(30, SECONDS)).isBetween(before, before.plus(CEILING));
        }
        // The callers may return before the update has started.
        await().until(() -> attempts.get() > 0);
        assertThat(attempts).as("callers share one ceiling update").hasValue(1);
      } finally {
        poolTimedOut.countDown();
      }
    }
  }

  @Test
  void during_an_outage_the_clock_stops_and_retries_with_backoff() throws Exception {
    Instant before = nowAfterCeilingUpdate();
    nanos.addAndGet(PAST_CEILING.toNanos());
    List<Thread> raising = new CopyOnWriteArrayList<>();
    source.onConnect(() -> {
      raising.add(Thread.currentThread());
      attempts.incrementAndGet();
      throw new SQLTransientConnectionException("the database is unavailable", "08001");
    });
    await().until(() -> !log.now().isAfter(before.plus(CEILING)) && attempts.get() == 1);
    raising.getLast().join(); // The backoff starts when the failed attempt ends.
    Instant frozenTime = log.now();
    for (int i = 0; i < 50; i++) {
      assertThat(log.now()).isEqualTo(frozenTime);
    }
    assertThat(attempts).hasValue(1);
    nanos.addAndGet(RETRY.toNanos());
    await().until(() -> log.now().equals(frozenTime) && attempts.get() == 2);
    raising.getLast().join();
    source.onConnect(() -> {});
    nanos.addAndGet(RETRY.toNanos());
    await().until(() -> log.now().isAfter(before.plus(PAST_CEILING)));
  }

  @Test
  void a_failed_ceiling_update_does_not_fail_the_next_append() throws Exception {
    nowAfterCeilingUpdate();
    nanos.addAndGet(PAST_CEILING.toNanos());
    source.onStatement((connection, sql) -> {
      if (sql.contains("set clock") && attempts.incrementAndGet() == 1) {
        try (Statement statement = connection.createStatement()) {
          statement.execute("select 1 / 0");
        }
      }
    });
    log.append(epoch, List.of(begin(tx("t"))));
    assertThat(attempts).hasValue(1);
    assertThat(log.read(tx("t"))).hasSize(1);
  }

  private static void awaitLatch(CountDownLatch latch) throws SQLException {
    try {
      assertThat(latch.await(60, SECONDS)).isTrue();
    } catch (InterruptedException e) {
      throw new SQLException(e);
    }
  }
}
