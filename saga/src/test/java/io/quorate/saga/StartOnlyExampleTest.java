package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.Postgres;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the guide's recipe for an instance that starts sagas but runs none, on PostgreSQL. */
@Tag("integration")
final class StartOnlyExampleTest extends Running {
  private static final List<TxId> ORDERS =
      IntStream.range(0, 30).mapToObj(i -> new TxId("order/" + i)).toList();

  private record Charge(String instance, String key) {}

  private final Map<TxId, Charge> charges = new ConcurrentHashMap<>();
  private final SagaDefinition<String> placeOrder = definition("web", 1);
  private final DataSource postgres;
  private final JdbcTransactionLog log;

  StartOnlyExampleTest() throws SQLException {
    postgres = Postgres.shared().newDatabase();
    log = newLog();
  }

  private void start(Connection connection, TxId id, String order)
      throws SQLException, SequenceConflictException {
    // #region saga-start-only
    var saga = placeOrder.inNamespace("shop"); // Only if the workers use this namespace.
    log.append(connection, saga.protocol().enlist(id, saga.input().encode(order), log.now()));
    // #endregion
  }

  @Test
  void the_workers_run_all_sagas_including_those_started_while_they_were_down() throws Exception {
    for (TxId id : ORDERS.subList(0, 15)) {
      commit(id);
    }
    SagaCoordinator worker = worker(definition("worker", 1));
    worker(definition("worker", 1));
    for (TxId id : ORDERS.subList(15, 30)) {
      commit(id);
    }
    ORDERS.forEach(id -> awaitDone(worker, id));

    long byWorkers = charges.values().stream().filter(c -> c.instance().equals("worker")).count();
    System.out.printf("start only: %d of %d run by the workers%n", byWorkers, ORDERS.size());
    assertThat(byWorkers).isEqualTo(ORDERS.size());
    assertThat(charges.values()).allSatisfy(c -> assertThat(c.key()).startsWith("shop::"));
  }

  @Test
  void a_rollback_starts_nothing() throws Exception {
    try (Connection connection = transaction()) {
      start(connection, ID, "sofa");
      connection.rollback();
    }

    assertThat(log.read(ID)).isEmpty();
  }

  @Test
  void the_workers_namespace_is_not_applied_to_a_saga_that_started_without_one() throws Exception {
    try (Connection connection = transaction()) {
      byte[] input = placeOrder.input().encode("sofa");
      log.append(connection, placeOrder.protocol().enlist(ID, input, log.now()));
      connection.commit();
    }
    awaitDone(worker(definition("worker", 1)), ID);

    assertThat(charges.get(ID).key()).doesNotContain("shop");
  }

  @Test
  void a_repeated_id_throws_for_any_input_and_leaves_the_transaction_usable() throws Exception {
    commit(ID);
    TxId other = new TxId("order/2");
    try (Connection connection = transaction()) {
      for (String order : List.of("sofa", "lamp")) {
        assertThatThrownBy(() -> start(connection, ID, order))
            .isInstanceOf(SequenceConflictException.class);
      }
      start(connection, other, "lamp");
      connection.commit();
    }

    assertThat(log.read(other)).hasSize(1);
  }

  @Test
  void a_saga_waits_for_a_worker_that_has_its_version() throws Exception {
    commit(ID);
    var newer = definition("newer worker", 2);
    worker(newer).run(newer, new TxId("order/2"), "lamp");
    assertThat(charges).doesNotContainKey(ID);

    awaitDone(worker(definition("worker", 1)), ID);
    assertThat(charges.get(ID).instance()).isEqualTo("worker");
  }

  @Test
  void the_callers_trace_is_stored_only_by_a_coordinator() throws Exception {
    var saga = definition("worker", 1);
    SagaCoordinator sagas = worker(saga);
    TxId traced = new TxId("order/2");
    var context =
        SpanContext.create(
            "1".repeat(32), "2".repeat(16), TraceFlags.getSampled(), TraceState.getDefault());
    try (var unused = Span.wrap(context).makeCurrent();
        Connection connection = transaction()) {
      start(connection, ID, "sofa");
      sagas.startWithin(saga, traced, "lamp", connection);
      connection.commit();
    }

    assertThat(saga.protocol().trace(log.read(traced).getFirst())).isPresent();
    assertThat(saga.protocol().trace(log.read(ID).getFirst())).isEmpty();
  }

  /** Returns one instance's copy of the definition, whose step records where it runs. */
  private SagaDefinition<String> definition(String instance, int version) {
    return saga(
        version,
        steps.pivot(
            "pay", (call, order) -> charges.put(call.tx(), new Charge(instance, call.key()))));
  }

  private SagaCoordinator worker(SagaDefinition<String> saga) {
    return opened(SagaCoordinator.share(newLog(), QUICK, saga.inNamespace("shop")));
  }

  private JdbcTransactionLog newLog() {
    return opened(
        JdbcTransactionLog.open(JdbcLogConfig.builder(postgres).createTables(true).build()));
  }

  private Connection transaction() throws SQLException {
    Connection connection = postgres.getConnection();
    connection.setAutoCommit(false);
    return connection;
  }

  private void commit(TxId id) throws SQLException, SequenceConflictException {
    try (Connection connection = transaction()) {
      start(connection, id, "sofa");
      connection.commit();
    }
  }

  private static void awaitDone(SagaCoordinator worker, TxId id) {
    await().until(() -> worker.outcome(id).orElseThrow() instanceof Outcome.Done);
  }
}
