package io.quorate.twopc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.LogRecord;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests transactions across two PostgreSQL databases, without crashes. */
@Timeout(300)
class TwoPhaseCoordinatorTest {
  @TempDir Path directory;
  private Banks banks;

  @BeforeEach
  void open() throws Exception {
    banks = new Banks(directory, Banks.CONFIG);
  }

  @AfterEach
  void close() throws Exception {
    assertThat(banks.prepared()).isZero();
    banks.close();
  }

  @Test
  void both_databases_commit_and_the_decision_is_fsynced() throws Exception {
    Outcome<String> outcome = banks.transfer(30);

    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    assertThat(((Outcome.Done<String>) outcome).value()).isEqualTo("moved 30");
    assertThat(banks.cents(banks.a)).isEqualTo(70);
    assertThat(banks.cents(banks.b)).isEqualTo(130);
    assertThat(banks.coordinator.outcome(outcome.id())).isPresent();
    assertThat(banks.log.read(outcome.id()))
        .extracting(LogRecord::force)
        .containsSubsequence(LogRecord.Force.LAZY, LogRecord.Force.FORCED);
    assertThat(banks.coordinator.inDoubt().branches()).isEmpty();
  }

  @Test
  void a_swallowed_sql_error_rolls_back_all_branches() throws Exception {
    Outcome<String> outcome =
        banks.coordinator.run(tx -> {
          String moved = banks.work(tx, 10);
          assertThatThrownBy(() -> Sql.execute(tx.connection(banks.atA), "select 1/0"))
              .isInstanceOf(SQLException.class);
          return moved;
        });

    assertThat(outcome).isInstanceOf(Outcome.Undone.class);
    assertThat(((Outcome.Undone<String>) outcome).why())
        .isEqualTo("a: current transaction is aborted by an earlier error");
    assertThat(banks.cents(banks.a)).isEqualTo(100);
    assertThat(banks.cents(banks.b)).isEqualTo(100);
  }

  /** The statement fails after the read-only check and bypasses the connection proxy. */
  @Test
  void prepare_votes_no_for_an_aborted_transaction() throws Exception {
    try (TwoPhaseTransaction tx = banks.coordinator.begin()) {
      Sql.execute(tx.connection(banks.atA), "update account set cents = 1");
      PostgresBranch branch = (PostgresBranch) tx.parts()[0].branch();
      assertThat(branch.hasOnlyRead()).isFalse();
      assertThatThrownBy(() -> Sql.execute(branch.rawConnection(), "select 1/0"))
          .isInstanceOf(SQLException.class);
      assertThat(branch.prepare()).isInstanceOf(Verdict.No.class);
    }
    assertThat(banks.cents(banks.a)).isEqualTo(100);
  }

  @Test
  void a_deferred_constraint_violation_rolls_back_all_branches() throws Exception {
    Sql.execute(
        banks.b,
        "alter table account add parent int references account deferrable initially deferred");
    Outcome<String> outcome =
        banks.coordinator.run(tx -> {
          Sql.execute(tx.connection(banks.atB), "insert into account values (2, 0, 77)");
          return banks.work(tx, 10);
        });

    assertThat(outcome).isInstanceOf(Outcome.Undone.class);
    assertThat(((Outcome.Undone<String>) outcome).why()).isEqualTo("b refused");
    assertThat(banks.coordinator.outcome(outcome.id())).get().isEqualTo(outcome);
    assertThat(banks.coordinator.operator().show(outcome.id()))
        .get()
        .asString()
        .contains("foreign key");
    assertThat(banks.cents(banks.a)).isEqualTo(100);
  }

  @Test
  void a_transaction_with_at_most_one_writer_is_not_logged() throws Exception {
    Outcome<Long> read =
        banks.coordinator.run(tx ->
            Sql.number(tx.connection(banks.atA), "select cents from account")
                + Sql.number(tx.connection(banks.atB), "select cents from account"));
    assertThat(read).isInstanceOf(Outcome.Done.class);
    assertThat(banks.log.read(read.id())).isEmpty();

    Outcome<Long> one =
        banks.coordinator.run(tx -> {
          Sql.execute(tx.connection(banks.atA), "update account set cents = 5");
          return Sql.number(tx.connection(banks.atB), "select cents from account");
        });
    assertThat(one).isInstanceOf(Outcome.Done.class);
    assertThat(banks.cents(banks.a)).isEqualTo(5);
    assertThat(banks.log.read(one.id())).isEmpty();
  }

  @Test
  void a_refusal_returns_undone_and_other_exceptions_propagate() throws Exception {
    Outcome<String> refused =
        banks.coordinator.run(tx -> {
          banks.work(tx, 10);
          throw new Refusal("too late in the day");
        });
    assertThat(refused).isEqualTo(new Outcome.Undone<>(refused.id(), "too late in the day"));

    assertThatThrownBy(() -> banks.transfer(101))
        .isInstanceOf(SQLException.class)
        .hasMessageContaining("check constraint");
    assertThat(banks.cents(banks.a)).isEqualTo(100);
  }

  @Test
  void the_application_cannot_commit_or_close_an_enlisted_connection() throws Exception {
    try (TwoPhaseTransaction tx = banks.coordinator.begin()) {
      Connection connection = tx.connection(banks.atA);
      connection.close();
      assertThat(connection.isClosed()).isFalse();
      assertThat(tx.connection(banks.atA)).isSameAs(connection);
      assertThatThrownBy(connection::commit)
          .hasMessageContaining("commit: not allowed on this connection");
      assertThatThrownBy(connection::rollback).isInstanceOf(SQLException.class);
      assertThatThrownBy(() -> connection.setAutoCommit(true)).isInstanceOf(SQLException.class);
      tx.rollback("enough");
      assertThatThrownBy(connection::createStatement).hasMessageContaining("has ended");
      assertThatThrownBy(() -> tx.connection(banks.atA)).isInstanceOf(IllegalStateException.class);
      assertThatThrownBy(tx::commit).isInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void a_timed_out_transaction_rolls_back_and_reports_the_reason() throws Exception {
    TwoPhaseTransaction tx = banks.coordinator.begin(Duration.ofSeconds(5));
    banks.work(tx, 10);
    banks.nanos.addAndGet(Duration.ofSeconds(6).toNanos());
    banks.coordinator.runMaintenance();

    assertThat(tx.isRollbackOnly()).isTrue();
    assertThat(tx.commit()).isEqualTo(new Outcome.Undone<TxId>(tx.id(), "out of time"));
    assertThat(banks.cents(banks.a)).isEqualTo(100);
  }

  @Test
  void commit_succeeds_on_an_interrupted_thread_and_preserves_the_interrupt() throws Exception {
    var thread =
        Thread.ofVirtual()
            .unstarted(() -> {
              try (TwoPhaseTransaction tx = banks.coordinator.begin()) {
                banks.work(tx, 10);
                Thread.currentThread().interrupt();
                assertThat(tx.commit()).isInstanceOf(Outcome.Done.class);
                assertThat(Thread.interrupted()).isTrue();
              } catch (SQLException e) {
                throw new AssertionError(e);
              }
            });
    var thrown = new java.util.concurrent.atomic.AtomicReference<Throwable>();
    thread.setUncaughtExceptionHandler((in, e) -> thrown.set(e));
    thread.start();
    thread.join();
    assertThat(thrown).hasValue(null);
    assertThat(banks.cents(banks.a)).isEqualTo(90);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void work_that_throws_after_its_own_commit_is_a_hazard(boolean refuses) throws Exception {
    Outcome<String> outcome =
        banks.coordinator.run(tx -> {
          banks.work(tx, 30);
          assertThat(tx.commit()).isInstanceOf(Outcome.Done.class);
          throw refuses ? new Refusal("too late") : new IllegalStateException("too late");
        });

    assertThat(outcome).isInstanceOf(Outcome.Hazard.class).asString().contains("Done", "too late");
    assertThat(banks.cents(banks.b)).isEqualTo(130);
  }

  @Test
  void work_that_refuses_after_its_own_commit_rolled_back_is_undone() throws Exception {
    Outcome<String> outcome =
        banks.coordinator.run(tx -> {
          banks.work(tx, 30);
          tx.setRollbackOnly("no");
          assertThat(tx.commit()).isInstanceOf(Outcome.Undone.class);
          throw new Refusal("sold out");
        });

    assertThat(outcome).isEqualTo(new Outcome.Undone<>(outcome.id(), "sold out"));
    assertThat(banks.cents(banks.b)).isEqualTo(100);
  }
}
