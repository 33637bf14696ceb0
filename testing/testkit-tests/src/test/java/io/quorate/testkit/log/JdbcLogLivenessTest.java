package io.quorate.testkit.log;

import static io.quorate.testkit.internal.TestRecords.begin;
import static io.quorate.testkit.internal.TestRecords.due;
import static io.quorate.testkit.internal.TestRecords.tx;
import static io.quorate.testkit.log.JdbcDatabases.number;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.log.EpochHeldException;
import io.quorate.core.tx.log.FencedException;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that an instance that stops responding in the middle of a database transaction cannot block
 * other instances for long.
 */
@Timeout(300)
@Tag("integration")
final class JdbcLogLivenessTest {
  private static final Duration LEASE = Duration.ofSeconds(1);

  /** A lease also limits the network timeout, and an acquire that times out may skip an epoch. */
  private static final Duration LONG_LEASE = Duration.ofMinutes(1);

  /** Tables of their own: the sessions that other tests hold on purpose must not be terminated. */
  private static final String PREFIX = "liveness_";

  private final JdbcHome home = new JdbcHome(JdbcHome.postgres(), log -> log.tablePrefix(PREFIX));
  private final CountDownLatch silent = new CountDownLatch(1);
  private final CompletableFuture<Void> testIsOver = new CompletableFuture<>();
  private JdbcTransactionLog first;
  private JdbcTransactionLog second;

  @BeforeEach
  void open() throws SQLException {
    first = home.open();
    second = home.open();
  }

  @AfterEach
  void close() throws IOException {
    testIsOver.complete(null);
    first.close();
    second.close();
    home.close();
  }

  /** Starts work that hangs before it commits a writing transaction, and waits until it hangs. */
  private void freezeDuring(JdbcTransactionLog log, Callable<?> work) throws InterruptedException {
    home.faults(log)
        .onCommit((connection, commit) -> {
          if (number(connection, "select count(txid_current_if_assigned())") > 0) {
            silent.countDown();
            testIsOver.join();
          }
          commit.run();
        });
    Thread.startVirtualThread(new FutureTask<>(work));
    silent.await();
  }

  private Epoch takeOver(Duration lease) {
    return await()
        .pollInterval(Duration.ofMillis(50))
        .ignoreExceptionsInstanceOf(EpochHeldException.class)
        .until(() -> second.acquire("second", lease), Objects::nonNull);
  }

  @ParameterizedTest
  @ValueSource(strings = {"renew", "release", "acquire"})
  void a_holder_that_freezes_before_its_commit_is_replaced(String operation) throws Exception {
    Epoch epoch = first.acquire("first", LEASE);
    freezeDuring(
        first,
        () -> {
          switch (operation) {
            case "renew" -> first.renew(epoch);
            case "release" -> first.release(epoch);
            default -> first.acquire("first", LEASE);
          }
          return null;
        });

    Epoch next = takeOver(LONG_LEASE);

    assertThat(next.number()).isEqualTo(epoch.number() + 1);
  }

  @Test
  void a_holder_that_freezes_before_it_sends_an_append_is_replaced_and_fenced() throws Exception {
    Epoch epoch = first.acquire("first", LEASE);
    home.faults(first)
        .onStatement((connection, sql) -> {
          if (sql.contains("insert")) {
            silent.countDown();
            testIsOver.join();
          }
        });
    FutureTask<?> append =
        new FutureTask<>(() -> {
          first.append(epoch, List.of(begin(tx("t"))));
          return null;
        });
    Thread.startVirtualThread(append);
    silent.await();

    assertThat(takeOver(LONG_LEASE).number()).isEqualTo(epoch.number() + 1);
    testIsOver.complete(null);

    assertThatThrownBy(append::get).hasCauseInstanceOf(FencedException.class);
    assertThat(second.read(tx("t"))).isEmpty();
  }

  @Test
  void a_last_resource_that_never_commits_is_rolled_back_by_the_server() throws Exception {
    Epoch epoch = first.acquire("first", LONG_LEASE);
    try (Connection branch = home.connection()) {
      branch.setAutoCommit(false);
      long pid = number(branch, "select pg_backend_pid()");
      first.append(branch, epoch, due(begin(tx("decision")), first.now()));

      String idleTimeout = " from pg_settings where name = 'idle_in_transaction_session_timeout'";
      assertThat(number(branch, "select setting::int8" + idleTimeout))
          .isEqualTo(LONG_LEASE.toMillis() * 2 / 3);

      // Shortened only now, because a short lease could end the session during the append.
      number(branch, "select length(set_config(name, '50ms', true))" + idleTimeout);
      try (Connection observer = home.connection()) {
        await()
            .until(() ->
                number(observer, "select count(*) from pg_stat_activity where pid = " + pid) == 0);
      }

      assertThatThrownBy(branch::commit).isInstanceOf(SQLException.class);
    }
  }

  /** Locks the row as an older release does: with no timeout of its own. */
  private Connection silentSession(String lock) throws SQLException {
    Connection session = home.connection();
    session.setAutoCommit(false);
    number(
        session,
        "select number from %sepoch where shard = '%s' %s".formatted(PREFIX, home.shard(), lock));
    return session;
  }

  @Test
  void a_silent_holder_without_an_idle_timeout_is_terminated() throws Exception {
    Epoch epoch = first.acquire("first", LEASE);
    try (Connection session = silentSession("for share")) {
      assertThat(takeOver(LEASE).number()).isGreaterThan(epoch.number());
      assertThatThrownBy(session::commit).isInstanceOf(SQLException.class);
    }
  }

  @Test
  void a_takeover_spares_the_sessions_that_share_the_row_of_another_shard() throws Exception {
    first.acquire("first", LEASE);
    try (JdbcHome other = new JdbcHome(JdbcHome.postgres(), log -> log.tablePrefix(PREFIX));
        Connection one = other.connection();
        Connection two = other.connection()) {
      other.open().close();
      for (Connection session : List.of(one, two)) {
        session.setAutoCommit(false);
        number(
            session,
            "select number from %sepoch where shard = '%s' for key share"
                .formatted(PREFIX, other.shard()));
      }
      try (Connection blocking = silentSession("for share")) {
        takeOver(LEASE);
        assertThatThrownBy(blocking::commit).isInstanceOf(SQLException.class);
      }

      assertThat(number(one, "select 1") + number(two, "select 1")).isEqualTo(2);
    }
  }

  @Test
  void a_silent_standby_is_terminated_and_the_applications_transactions_are_not() throws Exception {
    Epoch epoch = first.acquire("first", LEASE);
    try (Connection application = home.connection();
        Connection session = silentSession("for update")) {
      application.setAutoCommit(false);
      second.append(application, due(begin(tx("enlisted")), second.now()));

      first.renew(epoch);

      assertThatThrownBy(session::commit).isInstanceOf(SQLException.class);
      application.commit();
    }
    assertThat(first.read(tx("enlisted"))).hasSize(1);
  }

  @Test
  void a_standby_locks_and_writes_nothing_while_the_lease_runs() throws Exception {
    first.acquire("first", Duration.ofHours(1));
    List<String> statements = new CopyOnWriteArrayList<>();
    home.faults(second).onStatement((connection, sql) -> statements.add(sql));

    assertThatThrownBy(() -> second.acquire("second", Duration.ofHours(1)))
        .isInstanceOf(EpochHeldException.class);
    home.advance(Duration.ofSeconds(10));
    second.now();

    assertThat(statements).isNotEmpty().noneMatch(sql -> sql.contains("update"));
  }

  @Test
  void a_holder_waits_for_a_dead_connection_no_longer_than_its_lease() throws Exception {
    Epoch epoch = first.acquire("first", Duration.ofSeconds(20));
    List<Integer> timeouts = new CopyOnWriteArrayList<>();
    home.faults(first)
        .onStatement((connection, sql) -> timeouts.add(connection.getNetworkTimeout()));

    first.append(epoch, List.of(begin(tx("t"))));
    first.read(tx("t"));

    assertThat(timeouts).containsOnly(20_000);
  }
}
