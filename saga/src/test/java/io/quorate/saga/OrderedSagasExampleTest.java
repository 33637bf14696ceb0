package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.machine.TxEvent;
import io.quorate.core.tx.runtime.ReusedIdException;
import io.quorate.harness.Postgres;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the guide's recipe for executing the sagas of one key in order, on PostgreSQL. */
@Tag("integration")
final class OrderedSagasExampleTest extends Running {
  private static final int ACCOUNTS = 40;
  private static final List<Integer> VALUES = List.of(1, 2, 3);
  private static final int POISON = -1;

  record Change(int account, long turn, int value) {}

  private final HikariDataSource pool = opened(new HikariDataSource());
  private final Map<Integer, List<Integer>> applied = new ConcurrentHashMap<>();
  private final Map<TxId, Integer> polls = new ConcurrentHashMap<>();
  private final CountDownLatch available = new CountDownLatch(1);
  private final Step<Change, Void> apply =
      Step.on(Change.class).pivot("apply", this::write).retry(THRICE).timeout(ofMinutes(5));

  private final SagaDefinition<Change> update = definition(Step.on(Change.class));

  private SagaDefinition<Change> definition(Steps<Change> steps) {
    // #region saga-order-definition
    var ok = new Verdict.Ok(new byte[0]);
    Step.Call<Change> poll =
        (call, change) -> {
          String earlier = "select count(*) from turns where account = ? and n < ?";
          long ahead = sql(earlier, change.account(), change.turn());
          return ahead == 0 ? ok : new Verdict.Ongoing(ofMillis(50 * ahead));
        };
    var turn = steps.compensatableCall("turn", Codec.nothing(), poll, (call, change, none) -> ok);
    var end = steps.retriable("end", (call, c) -> sql("delete from turns where n = ?", c.turn()));
    return SagaDefinition.named("update", 1, Change.class)
        .then(turn.unchecked().retry(Retry.forever()))
        .then(apply)
        .onEnd(end.unchecked())
        .build();
    // #endregion
  }

  private void start(SagaCoordinator sagas, Connection tx, int account, int value)
      throws SQLException {
    TxId id = id(account, value);
    // #region saga-order-start
    sql(tx, "select 1 from accounts where id = ? for update", account);
    long turn = sql(tx, "insert into turns (account) values (?) returning n", account);
    sagas.startWithin(update, id, new Change(account, turn, value), tx);
    // #endregion
  }

  OrderedSagasExampleTest() throws SQLException {
    pool.setDataSource(Postgres.shared().newDatabase());
    sql("create table accounts (id int primary key)");
    sql("insert into accounts select generate_series(1, ?)", ACCOUNTS);
    sql("create table turns (n bigserial primary key, account int)");
    sql("create index on turns (account, n)");
  }

  @Test
  void two_replicas_apply_the_changes_of_each_account_in_order() throws Exception {
    List<SagaCoordinator> replicas = List.of(replica(update), replica(update));
    for (int value : VALUES) {
      for (int account = 1; account <= ACCOUNTS; account++) {
        commit(replicas.get((account + value) % 2), account, value);
      }
    }
    available.countDown();
    awaitAllEnded(replicas.getFirst());

    System.out.printf("in order: %d of %d accounts wrong%n", wrongAccounts(), ACCOUNTS);
    assertThat(wrongAccounts()).isZero();
    assertThat(sql("select count(*) from turns")).isZero();
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "300, " + ACCOUNTS})
  void a_semantic_lock_lets_later_changes_overtake_one_that_reaches_it_late(
      long delayMillis, long wrong) {
    available.countDown();
    Steps<Change> steps = Step.on(Change.class);
    var hold = steps.compensatable("hold", (call, change) -> {}, (call, change) -> {});
    var locking =
        SagaDefinition.named("update", 1, Change.class)
            .then(
                steps.sleepFor(
                    "check", (call, change) -> ofMillis(change.value() == 1 ? delayMillis : 0)))
            .then(hold.lock(change -> "account:" + change.account()))
            .then(steps.sleep("work", ofSeconds(1)))
            .then(apply)
            .build();
    TestSagas test = opened(TestSagas.open(locking));
    for (int value : VALUES) {
      for (int account = 1; account <= ACCOUNTS; account++) {
        test.run(locking, id(account, value), new Change(account, 0, value));
      }
      test.advance(ofMillis(200));
    }
    test.advance(ofMinutes(1));

    System.out.printf("with a lock: %d of %d accounts wrong%n", wrongAccounts(), ACCOUNTS);
    assertThat(applied.values()).allSatisfy(values -> assertThat(values).hasSameSizeAs(VALUES));
    assertThat(wrongAccounts()).isEqualTo(wrong);
  }

  @Test
  void a_start_waits_for_an_uncommitted_start_of_the_same_account() throws Exception {
    SagaCoordinator sagas = replica(update);
    available.countDown();
    var second = new FutureTask<>(() -> commit(sagas, 1, 2));
    try (Connection first = pool.getConnection()) {
      first.setAutoCommit(false);
      start(sagas, first, 1, 1);
      Thread.startVirtualThread(second);
      String blocked =
          "select count(*) from pg_stat_activity"
              + " where datname = current_database() and wait_event_type = 'Lock'"
              + " and query like '%from accounts%'";
      await().until(() -> sql(blocked) > 0 || applied.containsKey(1));
      first.commit();
    }
    second.get();
    awaitAllEnded(sagas);

    assertThat(applied.get(1)).containsExactly(1, 2);
  }

  @Test
  void a_cancelled_saga_gives_up_its_turn() throws Exception {
    SagaCoordinator sagas = replica(update);
    for (int value : VALUES) {
      commit(sagas, 1, value);
    }
    sagas.cancel(id(1, 2), "withdrawn").get();
    available.countDown();
    awaitAllEnded(sagas);

    assertThat(applied.get(1)).containsExactly(1, 3);
  }

  @Test
  void a_parked_or_abandoned_saga_blocks_its_account_until_its_turn_is_deleted() throws Exception {
    SagaCoordinator sagas = replica(update);
    available.countDown();
    TxId parked = commit(sagas, 1, POISON);
    TxId next = commit(sagas, 1, 2);
    await().until(() -> sagas.outcome(parked).orElseThrow() instanceof Outcome.Parked);
    assertKeepsPolling(next);

    // Only a coordinator that lacks the definition can abandon a saga.
    SagaCoordinator other = replica(saga(1, steps.pivot("other", (call, input) -> {})));
    other.operator().abandon(parked, "ann", "repaired by hand");
    assertKeepsPolling(next);

    sql("delete from turns where n = (select min(n) from turns where account = 1)");
    awaitAllEnded(sagas);
    assertThat(applied.get(1)).containsExactly(2);
  }

  @Test
  void a_repeated_start_throws_and_its_rollback_leaves_no_turn() throws Exception {
    SagaCoordinator sagas = replica(update);
    available.countDown();
    commit(sagas, 1, 1);
    awaitAllEnded(sagas);

    assertThatThrownBy(() -> commit(sagas, 1, 1)).isInstanceOf(ReusedIdException.class);
    assertThat(sql("select count(*) from turns")).isZero();
  }

  private void write(StepContext call, Change change) throws InterruptedException {
    if (change.value() == POISON) {
      throw new IllegalStateException("no response");
    }
    // Holding up only the first change lets the later ones overtake it, if anything allows that.
    if (change.value() == 1) {
      available.await();
    }
    applied.computeIfAbsent(change.account(), any -> new CopyOnWriteArrayList<>());
    applied.get(change.account()).add(change.value());
  }

  private long wrongAccounts() {
    return IntStream.rangeClosed(1, ACCOUNTS)
        .filter(account -> !VALUES.equals(applied.get(account)))
        .count();
  }

  private void assertKeepsPolling(TxId waiting) {
    int before = polls.getOrDefault(waiting, 0);
    await().until(() -> polls.getOrDefault(waiting, 0) > before + 2 || !applied.isEmpty());
    assertThat(applied).isEmpty();
  }

  private static void awaitAllEnded(SagaCoordinator sagas) {
    await().pollInterval(ofMillis(20)).until(() -> sagas.operator().unfinished(1).isEmpty());
  }

  private static TxId id(int account, int value) {
    return new TxId("change/" + account + "/" + value);
  }

  private SagaCoordinator replica(SagaDefinition<?> saga) {
    var log =
        opened(JdbcTransactionLog.open(JdbcLogConfig.builder(pool).createTables(true).build()));
    var config =
        QUICK
            .withLease(ofMinutes(5))
            .withObserver(event -> {
              if (event instanceof TxEvent.Answered answered
                  && answered.verdict() instanceof Verdict.Ongoing) {
                polls.merge(answered.tx(), 1, Integer::sum);
              }
            });
    return opened(SagaCoordinator.share(log, config, saga));
  }

  /** Starts a saga in its own transaction, which the pool rolls back after an exception. */
  private TxId commit(SagaCoordinator sagas, int account, int value) throws SQLException {
    try (Connection tx = pool.getConnection()) {
      tx.setAutoCommit(false);
      start(sagas, tx, account, value);
      tx.commit();
    }
    sagas.nudge();
    return id(account, value);
  }

  private long sql(String text, Object... parameters) throws SQLException {
    try (Connection connection = pool.getConnection()) {
      return sql(connection, text, parameters);
    }
  }

  /** Runs a statement, and returns the number that it selects, or 0 if it is not a query. */
  private static long sql(Connection connection, String text, Object... parameters)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(text)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setObject(i + 1, parameters[i]);
      }
      if (!statement.execute()) {
        return 0;
      }
      try (ResultSet rows = statement.getResultSet()) {
        rows.next();
        return rows.getLong(1);
      }
    }
  }
}
