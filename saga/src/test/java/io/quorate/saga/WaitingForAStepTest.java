package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.Postgres;
import io.quorate.saga.Replicas.Instance;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the callers of {@link SagaCoordinator#result} cost the database, and get without it. */
@Tag("integration")
@Timeout(120)
final class WaitingForAStepTest {
  private static final Duration LONG = Duration.ofHours(1);

  private final HikariDataSource database =
      Replicas.prepare(
          Postgres.shared().url(requireNonNull(Postgres.shared().newDatabase().getDatabaseName())));
  private final Replicas replicas = new Replicas(database);
  private final CountDownLatch gate = new CountDownLatch(1);
  private final Steps<String> steps = Step.on(String.class);
  private final Step<String, Void> hold =
      steps.compensatable("hold", (_, _) -> gate.await(), (_, _) -> {}).timeout(LONG).atMost(100);
  private final SagaDefinition<String> saga =
      Running.saga(1, hold, steps.await("card", String.class));

  WaitingForAStepTest() throws SQLException {}

  @AfterEach
  void close() {
    gate.countDown();
    replicas.close();
    database.close();
  }

  private Future<StepOutcome<Void>> ask(Instance replica, TxId id) {
    var result = new FutureTask<>(() -> replica.sagas().result(id, hold, LONG));
    Thread.startVirtualThread(result);
    return result;
  }

  private static boolean readsHistory(String sql) {
    return sql.startsWith("select seq, kind");
  }

  /** On another replica, the watcher also reads each history at first, and when it has grown. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_caller_reads_once_however_many_polls_pass(boolean isOnOwner) throws Exception {
    int callers = 50;
    Instance owner = replicas.start(saga);
    Instance asked = isOnOwner ? owner : replicas.start(saga);
    for (int i = 0; i < callers; i++) {
      owner.sagas().start(saga, replicas.id("order-" + i), "lamp");
    }
    var reads = new AtomicInteger();
    var polls = new AtomicInteger();
    asked.link().hook =
        (sql, isResponse) -> {
          if (isResponse && readsHistory(sql)) {
            reads.incrementAndGet();
          } else if (isResponse && DatabaseLink.isPoll(sql)) {
            polls.incrementAndGet();
          }
        };
    List<Future<StepOutcome<Void>>> results = new ArrayList<>();
    for (int i = 0; i < callers; i++) {
      results.add(ask(asked, replicas.id("order-" + i)));
    }
    await().until(() -> reads.get() >= callers);
    polls.set(0);
    await().until(() -> polls.get() >= 20);
    assertThat(reads.get()).isLessThanOrEqualTo((isOnOwner ? 1 : 2) * callers);

    gate.countDown();

    for (var result : results) {
      assertThat(result.get()).isInstanceOf(StepOutcome.Succeeded.class);
    }
    assertThat(reads.get()).isLessThanOrEqualTo(3 * callers);
  }

  @Test
  void a_lost_database_ends_the_wait_on_another_replica() throws Exception {
    Instance owner = replicas.start(saga);
    TxId id = replicas.id("order");
    owner.sagas().start(saga, id, "lamp");
    var link = new DatabaseLink(database);
    link.hook =
        (sql, isResponse) -> {
          if (isResponse && readsHistory(sql)) {
            link.hook = DatabaseLink.DOWN;
          }
        };
    var config = replicas.logOn(link.source).unavailableAfter(Duration.ofMillis(100)).build();

    try (var log = JdbcTransactionLog.open(config);
        var asked = SagaCoordinator.share(log, Replicas.CONFIG, saga)) {
      assertThat(asked.result(id, hold, LONG)).isInstanceOf(StepOutcome.Unfinished.class);
      link.hook = DatabaseLink.HEALTHY;
    }
  }

  @Test
  void a_start_that_is_not_committed_is_unknown() throws Exception {
    SagaCoordinator sagas = replicas.start(saga).sagas();
    TxId id = replicas.id("order");
    gate.countDown();

    try (Connection connection = database.getConnection()) {
      connection.setAutoCommit(false);
      sagas.startWithin(saga, id, "lamp", connection);
      assertThatIllegalArgumentException().isThrownBy(() -> sagas.result(id, hold, LONG));
      connection.commit();
    }

    assertThat(sagas.result(id, hold, LONG)).isInstanceOf(StepOutcome.Succeeded.class);
  }
}
