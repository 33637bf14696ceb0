package io.quorate.testkit.host;

import static io.quorate.core.tx.runtime.CoordinatorState.Status.LOG_AWAY;
import static io.quorate.core.tx.runtime.CoordinatorState.Status.RUNNING;
import static io.quorate.core.tx.runtime.CoordinatorState.Status.STOPPED;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.EnumSource.Mode.MATCH_ANY;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.ResolutionRefusedException;
import io.quorate.core.tx.runtime.CoordinatorState;
import io.quorate.core.tx.runtime.CoordinatorStoppedException;
import io.quorate.core.tx.runtime.Operator;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.harness.Postgres;
import io.quorate.testkit.host.CoordinatorUnderTest.Mode;
import io.quorate.testkit.log.FaultyDataSource;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that saga, TCC and two-phase coordinators behave alike in each of their modes: their
 * lifecycle state, listeners, {@code Pending} outcomes and operator API.
 */
@Tag("integration")
class CoordinatorContractTest {
  private static final String ON_A_DATABASE = ".*_(OPEN|JOIN|SHARE)";
  private static final String REACQUIRING = ".*_(JOIN|SHARE)";
  private static DataSource database;

  private final String shard = UUID.randomUUID().toString();
  private final List<CoordinatorState.Status> notified = new CopyOnWriteArrayList<>();
  private final CountDownLatch lastCallFailed = new CountDownLatch(1);
  private final FaultyDataSource link = new FaultyDataSource(database, () -> Duration.ZERO);
  private final JdbcTransactionLog log =
      JdbcTransactionLog.open(
          JdbcLogConfig.builder(link)
              .shard(shard)
              .unavailableAfter(Duration.ofMillis(100))
              .build());
  private volatile boolean failsLastCall;
  private CoordinatorUnderTest subject;
  private Thread caller;

  @BeforeAll
  static void createTables() throws SQLException {
    database = Postgres.shared().newDatabase();
    JdbcTransactionLog.createTables(database, "tx_");
    execute("create table booking (id serial)");
  }

  @AfterEach
  void close() throws SQLException {
    link.refuse(false);
    subject.close().run();
    log.close();
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "select gid from pg_prepared_xacts where database = current_database()")) {
      while (row.next()) {
        execute("rollback prepared '" + row.getString(1) + "'");
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void a_closed_coordinator_is_stopped_and_rejects_work(Mode mode) throws Exception {
    openActive(mode);
    assertThat(subject.state().get()).isEqualTo(new CoordinatorState(RUNNING, ""));

    subject.close().run();
    subject.close().run();

    assertThat(subject.state().get())
        .isEqualTo(new CoordinatorState(STOPPED, "the coordinator was closed"));
    assertThat(notified).isEqualTo(mode == Mode.TEST_SAGAS ? List.of() : List.of(STOPPED));
    assertThatThrownBy(subject.run()::call)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("closed");
  }

  @ParameterizedTest
  @EnumSource(mode = MATCH_ANY, names = ON_A_DATABASE)
  void an_outage_and_its_end_are_reported(Mode mode) throws Exception {
    openActive(mode);

    assertOutageIsReported();

    assertThat(subject.run().call()).isInstanceOf(Outcome.Done.class);
  }

  @ParameterizedTest
  @EnumSource(mode = MATCH_ANY, names = REACQUIRING)
  void a_standby_reports_an_outage_and_names_the_holder(Mode mode) throws Exception {
    giveLogTo("other");
    open(mode);

    assertOutageIsReported();

    assertThatThrownBy(() -> subject.operator().get().parked(1))
        .isInstanceOf(CoordinatorStoppedException.class)
        .hasMessageContaining("held by other");
  }

  @ParameterizedTest
  @EnumSource(mode = MATCH_ANY, names = ".*_OPEN")
  void fencing_stops_an_opened_coordinator(Mode mode) throws Exception {
    openActive(mode);

    giveLogTo("other");

    await().until(() -> notified.contains(STOPPED));
    subject.close().run();
    assertThat(notified).containsExactly(STOPPED);
    assertThat(subject.state().get().why()).contains("taken over");
  }

  @ParameterizedTest
  @EnumSource(mode = MATCH_ANY, names = REACQUIRING)
  void a_fenced_coordinator_reacquires_the_log_and_keeps_its_operator(Mode mode) throws Exception {
    Operator operator = openActive(mode);

    giveLogTo("other");
    await().until(() -> notified.size() == 2);
    giveLogTo("");
    awaitActive();

    assertThat(notified).containsExactly(LOG_AWAY, RUNNING);
    TxId id = subject.run().call().id();
    assertThat(operator.cancel(id, "ops", "too late").direction())
        .isEqualTo(Outcome.Direction.FORWARD);
  }

  @ParameterizedTest
  @EnumSource
  void a_caller_that_stops_waiting_receives_the_decision(Mode mode) throws Exception {
    Operator operator = openActive(mode);
    Future<Outcome<?>> result = runUntilDecided();
    TxId id = operator.unfinished(1).getFirst().tx();
    // The request is processed after the failed call, which evicts a saga.
    await()
        .until(() ->
            operator.cancel(id, "ops", "too late").branches().stream()
                .anyMatch(branch -> branch.attempts() > 0));

    caller.interrupt();

    assertPendingForward(result.get());
    assertPendingForward(subject.outcome().apply(id).orElseThrow());
  }

  @ParameterizedTest
  @EnumSource
  void closing_releases_callers_with_the_decision(Mode mode) throws Exception {
    openActive(mode);
    Future<Outcome<?>> result = runUntilDecided();

    subject.close().run();

    assertPendingForward(result.get());
  }

  @ParameterizedTest
  @EnumSource(mode = MATCH_ANY, names = ON_A_DATABASE)
  void fencing_releases_callers_with_the_decision(Mode mode) throws Exception {
    openActive(mode);
    Future<Outcome<?>> result = runUntilDecided();

    giveLogTo("other");

    assertPendingForward(result.get());
  }

  @ParameterizedTest
  @EnumSource
  void the_operator_refuses_commands_for_unknown_and_finished_transactions(Mode mode)
      throws Exception {
    Operator operator = openActive(mode);
    TxId unknown = new TxId("unknown");
    Resolution retry = new Resolution("ship", Resolution.Action.RETRY, "ops", "ticket");

    TxId id = subject.run().call().id();

    assertThatThrownBy(() -> operator.resolve(id, retry))
        .isInstanceOf(ResolutionRefusedException.class);
    assertThatThrownBy(() -> operator.resolve(unknown, retry))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(operator.show(unknown)).isEmpty();
    await().until(() -> operator.show(id).orElseThrow().isEnded());
    assertThat(operator.unfinished(1)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(mode = MATCH_ANY, names = REACQUIRING)
  void a_standby_that_can_never_acquire_the_log_is_not_running(Mode mode) throws Exception {
    giveLogTo("other");
    open(mode);

    log.close();

    await().until(() -> notified.contains(LOG_AWAY));
    assertThat(subject.state().get().why()).contains("closed");
  }

  private void open(Mode mode) throws Exception {
    RuntimeConfig config =
        RuntimeConfig.defaults()
            .withLease(Duration.ofMinutes(10))
            .withPollInterval(Duration.ofMillis(20))
            .withListener(state -> {
              throw new AssertionError("a failing listener does not affect the next one");
            })
            .withListener(state -> notified.add(state.status()));
    subject =
        CoordinatorUnderTest.create(
            mode,
            log,
            config,
            database,
            () -> {
              if (failsLastCall) {
                lastCallFailed.countDown();
                throw new SQLException("connection lost", "08006");
              }
            });
  }

  private Operator openActive(Mode mode) throws Exception {
    open(mode);
    awaitActive();
    return subject.operator().get();
  }

  private void awaitActive() {
    await()
        .ignoreException(CoordinatorStoppedException.class)
        .until(() -> subject.operator().get().parked(1).isEmpty());
  }

  private Future<Outcome<?>> runUntilDecided() throws InterruptedException {
    failsLastCall = true;
    FutureTask<Outcome<?>> result = new FutureTask<>(subject.run());
    caller = Thread.ofPlatform().daemon().start(result);
    lastCallFailed.await();
    return result;
  }

  private void assertOutageIsReported() {
    link.refuse(true);
    await().until(() -> notified.size() == 1);
    assertThat(subject.state().get().status()).isEqualTo(LOG_AWAY);

    link.refuse(false);
    await().until(() -> notified.size() == 2);
    assertThat(subject.state().get().status()).isEqualTo(RUNNING);
    assertThat(notified).containsExactly(LOG_AWAY, RUNNING);
  }

  private static void assertPendingForward(Outcome<?> outcome) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.Pending.class,
            pending -> assertThat(pending.direction()).isEqualTo(Outcome.Direction.FORWARD));
  }

  /** Starts a new epoch whose lease does not expire; the empty name frees the log. */
  private void giveLogTo(String owner) throws SQLException {
    execute(
        "update tx_epoch set number = number + 1, owner = '%s', lease = 1e6, expires = 1e10 where shard = '%s'"
            .formatted(owner, shard));
  }

  private static void execute(String sql) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}
