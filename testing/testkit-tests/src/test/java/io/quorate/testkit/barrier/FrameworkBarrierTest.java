package io.quorate.testkit.barrier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.internal.tx.call.Check;
import io.quorate.core.internal.tx.call.Exchange;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Receipt;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.SqlWork;
import io.quorate.harness.Postgres;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The barrier in a framework's transaction, with work that writes only at the commit, like JPA. */
final class FrameworkBarrierTest {
  private static final byte[] RESULT = {7};

  private final Barrier barrier = Barrier.postgres();
  private final DataSource plain = Postgres.shared().newDatabase();
  private final DataSource joining = new TransactionAwareDataSourceProxy(plain);
  private final JdbcClient sql = JdbcClient.create(plain);
  private final PlatformTransactionManager manager = new DataSourceTransactionManager(plain);
  private final TransactionTemplate template = new TransactionTemplate(manager);
  private final Consumer<Runnable> commits =
      task -> template.executeWithoutResult(tx -> task.run());
  private final AtomicInteger runs = new AtomicInteger();

  /** The exchange that the coordinator recorded for the last call. */
  private Exchange recorded;

  FrameworkBarrierTest() throws SQLException {
    try (Connection connection = plain.getConnection()) {
      barrier.createTable(connection);
    }
    sql.sql("create table effect (id int)").update();
  }

  private Verdict execute(Consumer<Runnable> transactions, Phase phase, SqlWork<byte[]> work) {
    var ref = new BranchRef(new TxId("a"), "debit", phase, 1, new Epoch("test", 1), Instant.EPOCH);
    try (Attempt attempt = Attempt.ofStep(ref, new Check.Guarded(false))) {
      try {
        return barrier.execute(joining, transactions, ref, work);
      } finally {
        recorded = attempt.exchanges().getLast();
      }
    }
  }

  private static void beforeCommit(Runnable action) {
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void beforeCommit(boolean isReadOnly) {
            action.run();
          }
        });
  }

  private byte[] change(Connection connection) {
    runs.incrementAndGet();
    beforeCommit(() -> sql.sql("insert into effect values (1)").update());
    return RESULT;
  }

  private byte[] refuse(Connection connection) {
    change(connection);
    throw new Refusal("no funds");
  }

  private int count(String table) {
    return sql.sql("select count(*) from " + table).query(Integer.class).single();
  }

  @Test
  void a_duplicate_gets_the_stored_result_and_receipt_without_running() {
    for (int call = 0; call < 2; call++) {
      assertThat(execute(commits, Phase.TRY, this::change))
          .isInstanceOfSatisfying(
              Verdict.Ok.class, ok -> assertThat(ok.result()).isEqualTo(RESULT));
      assertThat(recorded.receipt()).isEqualTo(Receipt.APPLIED);
    }

    assertThat(runs).hasValue(1);
    assertThat(count("effect")).isEqualTo(1);
  }

  @Test
  void a_refusal_is_stored_without_the_pending_changes() {
    assertThat(execute(commits, Phase.TRY, this::refuse)).isEqualTo(new Verdict.No("no funds"));
    assertThat(recorded.receipt()).isEqualTo(Receipt.REFUSED);

    assertThat(execute(commits, Phase.TRY, this::change)).isEqualTo(new Verdict.No("no funds"));
    assertThat(execute(commits, Phase.CANCEL, this::change)).isInstanceOf(Verdict.Ok.class);
    assertThat(recorded.receipt()).isEqualTo(Receipt.EMPTY);
    assertThat(count("effect")).isZero();
  }

  @Test
  void a_cancel_before_its_try_undoes_nothing_and_blocks_the_try() {
    assertThat(execute(commits, Phase.CANCEL, this::change)).isInstanceOf(Verdict.Ok.class);
    assertThat(recorded.receipt()).isEqualTo(Receipt.EMPTY);

    assertThat(execute(commits, Phase.TRY, this::change)).isInstanceOf(Verdict.No.class);
    assertThat(runs).hasValue(0);
  }

  @ParameterizedTest
  @EnumSource(Phase.class)
  void a_silent_rollback_is_unknown_and_the_next_attempt_applies_the_work(Phase phase) {
    if (phase != Phase.TRY) {
      execute(commits, Phase.TRY, connection -> RESULT);
    }
    Consumer<Runnable> rollsBack =
        task ->
            template.executeWithoutResult(tx -> {
              task.run();
              tx.setRollbackOnly();
            });

    assertThat(execute(rollsBack, phase, this::change)).isInstanceOf(Verdict.Unknown.class);
    assertThat(recorded.receipt()).isEqualTo(Receipt.ROLLED_BACK);
    assertThat(count("effect")).isZero();

    assertThat(execute(commits, phase, this::change)).isInstanceOf(Verdict.Ok.class);
    assertThat(count("effect")).isEqualTo(1);
  }

  private static Runnable swallowing(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException swallowed) {
        // The fault under test.
      }
    };
  }

  @Test
  void a_swallowed_failure_of_the_commit_is_unknown() {
    Verdict verdict =
        execute(
            task -> swallowing(() -> commits.accept(task)).run(),
            Phase.TRY,
            connection -> {
              beforeCommit(() -> sql.sql("select 1 / 0").query().listOfRows());
              return RESULT;
            });

    assertThat(verdict).isInstanceOf(Verdict.Unknown.class);
    assertThat(count("tx_barrier")).isZero();
  }

  @Test
  void a_swallowed_failure_of_the_work_is_rethrown() {
    var failure = new IllegalArgumentException("broken");

    assertThatThrownBy(() ->
            execute(
                task -> swallowing(() -> commits.accept(task)).run(),
                Phase.TRY,
                connection -> {
                  throw failure;
                }))
        .isSameAs(failure);
    assertThat(recorded.isLostRace()).isFalse();
  }

  @Test
  void a_refusal_that_is_swallowed_and_committed_is_never_a_result() {
    assertThat(execute(task -> commits.accept(swallowing(task)), Phase.TRY, this::refuse))
        .isInstanceOf(Verdict.Unknown.class);

    assertThat(execute(commits, Phase.TRY, this::change))
        .isInstanceOfSatisfying(
            Verdict.Unknown.class, unknown -> assertThat(unknown.isInProgress()).isTrue());
    assertThat(recorded.receipt()).isNull();
    assertThat(runs).hasValue(1);
  }

  @Test
  void a_call_within_a_transaction_is_rejected_before_the_work() {
    assertThatIllegalStateException()
        .isThrownBy(() -> commits.accept(() -> execute(commits, Phase.TRY, this::change)))
        .withMessageStartingWith("dataSource: autocommit is off");
    assertThat(runs).hasValue(0);
  }

  @Test
  void a_connection_outside_the_transaction_is_rejected_before_the_work() {
    assertThatIllegalStateException()
        .isThrownBy(() -> execute(Runnable::run, Phase.TRY, this::change))
        .withMessageStartingWith("dataSource: autocommit is on inside the transaction");
    assertThat(runs).hasValue(0);
    assertThat(count("tx_barrier")).isZero();
  }

  @Test
  void a_task_on_another_thread_is_rejected_before_the_work() {
    Consumer<Runnable> elsewhere =
        task -> CompletableFuture.runAsync(swallowing(() -> commits.accept(task))).join();

    assertThatIllegalStateException()
        .isThrownBy(() -> execute(elsewhere, Phase.TRY, this::change))
        .withMessageStartingWith("transactions: did not run its task on the calling thread");
    assertThat(runs).hasValue(0);
  }

  @Test
  void a_transaction_that_is_left_open_yields_no_verdict() {
    List<TransactionStatus> open = new ArrayList<>();
    Consumer<Runnable> neverEnds =
        task -> {
          open.add(manager.getTransaction(null));
          task.run();
        };
    try {
      assertThatIllegalStateException()
          .isThrownBy(() -> execute(neverEnds, Phase.TRY, this::change))
          .withMessageStartingWith("transactions: left its transaction open");
    } finally {
      open.forEach(manager::rollback);
    }

    assertThat(count("tx_barrier")).isZero();
  }

  @Test
  void a_conflict_at_the_commit_is_a_lost_race() {
    SqlWork<byte[]> loses =
        connection -> {
          beforeCommit(() -> {
            throw new OptimisticLockingFailureException("another buyer was first");
          });
          return RESULT;
        };

    assertThatThrownBy(() -> execute(commits, Phase.TRY, loses))
        .isInstanceOf(OptimisticLockingFailureException.class);
    assertThat(recorded.isLostRace()).isTrue();
    assertThat(recorded.receipt()).isNull();
  }

  @Test
  void a_database_failure_is_unknown_and_a_deadlock_is_a_lost_race() {
    for (String state : List.of("40P01", "55P03", "22012")) {
      SqlWork<byte[]> fails =
          connection -> {
            throw new SQLException("failed", state);
          };

      assertThat(execute(commits, Phase.TRY, fails)).isInstanceOf(Verdict.Unknown.class);
      assertThat(recorded.isLostRace()).as(state).isEqualTo(state.equals("40P01"));
    }
    assertThat(count("tx_barrier")).isZero();
  }
}
