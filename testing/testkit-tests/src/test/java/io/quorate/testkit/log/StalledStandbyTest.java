package io.quorate.testkit.log;

import static io.quorate.testkit.internal.TestRecords.begin;
import static io.quorate.testkit.internal.TestRecords.tx;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.SqlChanges;
import io.quorate.core.tx.barrier.SqlWork;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.harness.Postgres;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.twopc.Participant;
import io.quorate.twopc.TwoPhaseCoordinator;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Commits whose wait for PostgreSQL's synchronous standby is cancelled or terminated. */
@Timeout(120)
@Tag("integration")
final class StalledStandbyTest {
  private static final Duration LONG = Duration.ofMinutes(10);
  private static final String WAITING = " from pg_stat_activity where wait_event = 'SyncRep'";
  private static final String CANCEL = "pg_cancel_backend";
  private static final String INSERT = "insert into effect values (1)";
  private static final SqlWork<byte[]> WORK = connection -> run(connection, INSERT);

  private static Postgres server;

  private final Barrier barrier = Barrier.postgres();
  private DataSource database;
  private Connection admin;

  @BeforeAll
  static void startServer(@TempDir Path data) throws Exception {
    server = Postgres.start(data);
    // Its commits would wait for the standby too.
    server.execute("alter system set autovacuum = off");
    server.execute("select pg_reload_conf()");
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.close();
  }

  @BeforeEach
  void createDatabase() throws Exception {
    database = server.newDatabase();
    admin = database.getConnection();
    run(admin, "set synchronous_commit = local");
    run(admin, "create table effect (n int); create table probe (n int)");
    barrier.createTable(admin);
  }

  @AfterEach
  void disconnect() throws Exception {
    resume();
    admin.close();
  }

  @ParameterizedTest
  @CsvSource({
    "pg_cancel_backend, false, false",
    "pg_cancel_backend, true, true",
    "pg_terminate_backend, true, false",
    "pg_terminate_backend, false, true"
  })
  void an_append_returns_only_after_a_commit_that_completed_its_wait(
      String signal, boolean isReplica, boolean isReplaced) throws Exception {
    // Time stands still, so the append and its revocations are the only commits.
    JdbcLogConfig config =
        JdbcLogConfig.builder(database)
            .createTables(true)
            .ticker(() -> 0)
            .purgeEvery(Duration.ZERO)
            .unavailableAfter(LONG)
            .build();
    var log = JdbcTransactionLog.open(config);
    try {
      Epoch epoch =
          isReplica ? log.joinGroup("a", LONG).orElseThrow().epoch() : log.acquire("a", LONG);
      log.append(epoch, List.of(begin(tx("first"))));
      stall();
      Future<?> append =
          start(() -> {
            log.append(epoch, List.of(begin(tx("second"))));
            return true;
          });

      assertThat(endWait(append, signal)).as("the batch waits").isTrue();
      assertThat(isWaiting(append)).as("the revocation waits").isTrue();
      if (isReplaced) {
        String replace =
            isReplica ? "delete from tx_member" : "update tx_epoch set number = number + 1";
        start(() -> run("set synchronous_commit = local; " + replace));
        await().until(() -> number("select count(*) from pg_locks where not granted") > 0);
      }
      for (int i = 0; i < 3; i++) {
        assertThat(endWait(append, signal)).as("revocation %d waits", i).isTrue();
      }

      resume();
      append.get();
      assertThat(log.read(tx("second"))).hasSize(1);
    } finally {
      // Closing writes, and would hang after a failed assertion.
      resume();
      log.close();
    }
  }

  @ParameterizedTest
  @CsvSource({"TRY, false", "TRY, true", "CONFIRM, true"})
  void a_barrier_reports_a_cancelled_wait_as_unknown(Phase phase, boolean isSqlOnly)
      throws Exception {
    SqlWork<byte[]> work = isSqlOnly ? SqlChanges.change(INSERT) : WORK;
    try (Connection connection = database.getConnection()) {
      // Unlike HikariCP, this keeps the connection's warnings from one call to the next.
      DataSource reused = new SingleConnectionDataSource(connection, true);
      if (phase == Phase.CONFIRM) {
        barrier.execute(reused, ref(Phase.TRY), SqlChanges.none());
      }
      stall();
      for (String attempt : List.of("first", "duplicate")) {
        Future<Verdict> call = start(() -> barrier.execute(reused, ref(phase), work));
        assertThat(endWait(call, CANCEL)).as(attempt).isTrue();
        assertThat(call.get()).as(attempt).isInstanceOf(Verdict.Unknown.class);
      }

      resume();
      assertThat(barrier.execute(reused, ref(phase), work)).isInstanceOf(Verdict.Ok.class);
      assertThat(number("select count(*) from effect")).isOne();
    }
  }

  @Test
  void another_warning_does_not_fail_a_commit_or_hide_a_cancelled_wait() throws Exception {
    run(
        """
        create function warn() returns trigger language plpgsql as
          $$ begin raise warning 'canceling wait for synchronous replication'; return new; end $$;
        create trigger warn before insert on effect for each row execute function warn()
        """);
    SqlChanges work = SqlChanges.change(INSERT);
    assertThat(barrier.execute(database, ref(Phase.TRY), work)).isInstanceOf(Verdict.Ok.class);

    stall();
    Future<Verdict> call = start(() -> barrier.execute(database, ref(Phase.CONFIRM), work));
    endWait(call, CANCEL);
    assertThat(call.get()).isInstanceOf(Verdict.Unknown.class);
  }

  @Test
  void the_repeat_of_a_timed_out_call_waits_for_the_standby_again() throws Exception {
    try (var pool = new HikariDataSource()) {
      pool.setDataSource(database);
      pool.setMaximumPoolSize(1);
      stall();
      for (String attempt : List.of("first", "duplicate", "second duplicate")) {
        var call = new FutureTask<>(() -> barrier.execute(pool, ref(Phase.TRY), WORK));
        Thread thread = Thread.startVirtualThread(call);
        assertThat(isWaiting(call)).as(attempt).isTrue();
        thread.interrupt();
        assertThat(call.get()).as(attempt).isInstanceOf(Verdict.Unknown.class);
        await().until(() -> number("select count(*)" + WAITING) == 0);
      }

      resume();
      assertThat(barrier.execute(pool, ref(Phase.TRY), WORK)).isInstanceOf(Verdict.Ok.class);
      assertThat(number("select count(*) from effect")).isOne();
    }
  }

  @Test
  void a_signal_on_a_standby_coordinator_waits_again_after_a_cancelled_wait() throws Exception {
    var approval = Step.on(String.class).await("approval", String.class, Duration.ofDays(1));
    var saga = SagaDefinition.named("order", 1, String.class).then(approval).build();
    // The log is held by a coordinator that never runs, so the signal is the only commit.
    var config =
        JdbcLogConfig.builder(database)
            .createTables(true)
            .ticker(() -> 0)
            .purgeEvery(Duration.ZERO)
            .unavailableAfter(LONG)
            .build();
    try (var active = JdbcTransactionLog.open(config);
        var log = JdbcTransactionLog.open(config)) {
      active.acquire("active", LONG);
      try (var standby =
          SagaCoordinator.join(log, RuntimeConfig.defaults().withLease(LONG), saga)) {
        standby.start(saga, tx("order"), "lamp");
        stall();
        Future<?> signal =
            start(() -> {
              standby.signal(tx("order"), approval, "yes");
              return true;
            });

        for (int i = 0; i < 3; i++) {
          assertThat(endWait(signal, CANCEL)).as("commit %d waits", i).isTrue();
        }

        resume();
        signal.get();
        assertThat(number("select count(*) from tx_signal")).isOne();
      } finally {
        resume();
      }
    }
  }

  /** A write within a query makes the branch read its transaction ID before it prepares. */
  @ParameterizedTest
  @ValueSource(strings = {INSERT, "with added as (" + INSERT + ") select 1"})
  void a_prepare_whose_wait_was_cancelled_does_not_count_as_a_yes_vote(
      String write, @TempDir Path directory) throws Exception {
    var stalled = Participant.postgres("stalled", database);
    var healthy = Participant.postgres("healthy", Postgres.shared().newDatabase());
    try (var log = FileTransactionLog.open(directory);
        var coordinator = TwoPhaseCoordinator.open(log, "bank", stalled, healthy)) {
      stall();
      Future<Outcome<byte[]>> transfer =
          start(() ->
              coordinator.run(tx -> {
                run(tx.connection(healthy), "create table effect (n int)");
                return run(tx.connection(stalled), write);
              }));
      assertThat(endWait(transfer, CANCEL)).isTrue();

      resume();
      assertThat(transfer.get()).isInstanceOf(Outcome.Undone.class);
      await().until(() -> number("select count(*) from pg_prepared_xacts") == 0);
      assertThat(number("select count(*) from effect")).isZero();
    }
  }

  /** Names a standby that does not exist, and returns once commits wait for it. */
  private void stall() throws SQLException {
    run(admin, "alter system set synchronous_standby_names = 'absent'");
    run(admin, "select pg_reload_conf()");
    await().until(() -> endWait(start(() -> run("insert into probe values (1)")), CANCEL));
  }

  private void resume() throws SQLException {
    run(admin, "alter system reset synchronous_standby_names");
    run(admin, "select pg_reload_conf()");
  }

  /** Returns true once a commit waits for the standby, or false if the call ends first. */
  private boolean isWaiting(Future<?> call) {
    await().until(() -> call.isDone() || number("select count(*)" + WAITING) > 0);
    return !call.isDone();
  }

  /** Ends the next wait for the standby. Returns false if the call ends without one. */
  private boolean endWait(Future<?> call, String signal) throws SQLException {
    if (!isWaiting(call)) {
      return false;
    }
    String xid = "backend_xid::text::int8";
    long ended = number("select " + xid + ", " + signal + "(pid)" + WAITING);
    await().until(() -> number("select count(*)" + WAITING + " and " + xid + " = " + ended) == 0);
    return true;
  }

  private static <T> Future<T> start(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  private static BranchRef ref(Phase phase) {
    Instant started = Instant.parse("2026-01-01T00:00:00Z");
    return new BranchRef(tx("order"), "stock", phase, 1, new Epoch("a", 1), started);
  }

  private long number(String sql) throws SQLException {
    return JdbcDatabases.number(admin, sql);
  }

  private byte[] run(String sql) throws SQLException {
    try (Connection connection = database.getConnection()) {
      return run(connection, sql);
    }
  }

  private static byte[] run(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
      return new byte[0];
    }
  }
}
