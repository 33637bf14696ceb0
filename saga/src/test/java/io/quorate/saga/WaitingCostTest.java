package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.time.Ticker;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.runtime.RuntimeConfig;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the statements and the waiting that starts, replies and backlogs cause on PostgreSQL. */
class WaitingCostTest extends LongRunning {
  private static final int BACKLOG = 3_000;
  private static final Verdict OK = new Verdict.Ok(new byte[0]);

  /** Periodic polls depend on the elapsed time, not on the work. */
  private static final RuntimeConfig QUIET =
      RuntimeConfig.defaults()
          .withLease(Duration.ofHours(1))
          .withPollInterval(Duration.ofMinutes(1));

  private final String shard = UUID.randomUUID().toString();
  private final Queue<String> statements = new ConcurrentLinkedQueue<>();
  private JdbcTransactionLog log;

  @BeforeEach
  void openLog() throws SQLException {
    DatabaseLink link = new DatabaseLink(server());
    link.hook =
        (sql, isResponse) -> {
          if (isResponse) {
            statements.add(sql);
          }
        };
    log = opened(JdbcTransactionLog.open(JdbcLogConfig.builder(link.source).shard(shard).build()));
  }

  private void commitStart(SagaCoordinator sagas, SagaDefinition<String> saga, String id)
      throws SQLException {
    try (Connection connection = server().getConnection()) {
      connection.setAutoCommit(false);
      sagas.startWithin(saga, new TxId(id), id, connection);
      connection.commit();
    }
  }

  @Test
  void a_nudge_after_a_start_needs_no_poll() throws Exception {
    Semaphore paid = new Semaphore(0);
    var order = saga(1, steps.pivot("pay", (c, input) -> paid.release()));
    SagaCoordinator sagas = opened(SagaCoordinator.share(log, QUIET, order));
    for (int i = 0; i < 30; i++) {
      commitStart(sagas, order, "new/" + i);
      sagas.nudge();
      paid.acquire();
    }

    // The polls of the start-up may have found the first saga.
    assertThat(statements).filteredOn(DatabaseLink::isPoll).hasSizeLessThan(15);
  }

  @Test
  void a_nudge_finds_several_starts_and_those_of_other_coordinators() throws Exception {
    var order = saga(1, pay);
    SagaCoordinator sagas = opened(SagaCoordinator.share(log, QUIET, order));
    SagaCoordinator other = opened(SagaCoordinator.share(log, QUIET, order));
    commitStart(sagas, order, "a");
    commitStart(sagas, order, "b");
    sagas.nudge();
    await().until(() -> calls.size() == 2);

    try (Connection connection = server().getConnection()) {
      connection.setAutoCommit(false);
      sagas.startWithin(order, new TxId("c"), "rolled back", connection);
      connection.rollback();
    }
    commitStart(other, order, "c");
    sagas.nudge();
    await().until(() -> calls.size() == 3);

    assertThat(sagas.run(order, new TxId("c"), "c")).isInstanceOf(Outcome.Done.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_new_order_does_not_wait_behind_the_reminders_of_its_definition(boolean isReplica)
      throws Exception {
    CompletableFuture<Integer> remindedBefore = new CompletableFuture<>();
    var order =
        SagaDefinition.named("order", 1, String.class)
            .then(
                steps.pivot(
                    "pay",
                    (c, input) -> {
                      if (input.equals("new")) {
                        remindedBefore.complete(calls.size());
                      }
                    }))
            .then(steps.sleep("pause", FORTNIGHT))
            .then(steps.retriable("remind", (c, input) -> calls.add("remind")))
            .build();
    try (var sagas = SagaCoordinator.share(log, QUIET, order)) {
      sagas.start(order, ID, "old");
      await().until(() -> log.read(ID).getLast().due() != null && log.read(ID).size() > 1);
    }
    copyFirstSaga();
    var later =
        opened(
            JdbcTransactionLog.open(
                JdbcLogConfig.builder(server())
                    .shard(shard)
                    .ticker(() -> Ticker.system().nanos() + offsetNanos[0].get())
                    .build()));
    advance(FORTNIGHT);
    later.submit(
        order.protocol().enlist(new TxId("new"), order.input().encode("new"), later.now()));

    opened(isReplica ? SagaCoordinator.share(later, order) : SagaCoordinator.open(later, order));

    assertThat(remindedBefore.get()).isLessThan(BACKLOG / 2);
    await().until(() -> !calls.isEmpty());
  }

  private void copyFirstSaga() throws SQLException {
    try (Connection connection = server().getConnection();
        var statement = connection.createStatement()) {
      String copies = ", generate_series(2, " + BACKLOG + ") n where shard = '" + shard + "'";
      statement.execute(
          "insert into tx_head select shard, 'r' || n, seq, status, due, held, epoch, started,"
              + " changed from tx_head"
              + copies);
      statement.execute(
          "insert into tx_log select shard, 'r' || n, seq, kind, forced, due, locks, epoch, body"
              + " from tx_log"
              + copies);
    }
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(ints = {30, 900})
  void the_statements_per_reply_do_not_grow_with_a_list(int items) throws Exception {
    var request = steps.request("ask", Void.class, (c, input) -> {}, (c, input, done) -> {});
    var order =
        SagaDefinition.named("order", 1, String.class)
            .forEach("line", input -> Collections.nCopies(items, "lamp"), request)
            .build();
    var sagas = opened(SagaCoordinator.share(log, QUIET, order));
    var uncounted =
        opened(JdbcTransactionLog.open(JdbcLogConfig.builder(server()).shard(shard).build()));
    sagas.start(order, ID, "");
    for (int item = 0; item < items; item++) {
      // Once its wait is recorded the saga has left memory, so every reply loads it.
      int waiting = 2 * item + 1;
      await().until(() -> uncounted.head(ID).orElseThrow().seq() >= waiting);
      sagas.reply(ID + "#line/" + item + "/" + Phase.TRY, OK);
    }

    assertThat(sagas.outcome(ID)).containsInstanceOf(Outcome.Done.class);
    assertThat(statements.size() / items).isLessThan(30);
  }
}
