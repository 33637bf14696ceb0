package io.quorate.twopc;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.Command;
import io.quorate.harness.Postgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Tests commits under ambiguous errors, hangs and failovers, and the order of branch commits. */
@Timeout(300)
@Tag("integration")
class CommitFaultsTest {
  @RegisterExtension final AutoCloser opened = new AutoCloser();
  @TempDir Path directory;

  private final SqlInterceptor a = new SqlInterceptor(Postgres.shared().newDatabase());

  CommitFaultsTest() throws SQLException {}

  private Banks banks(TwoPhaseConfig config) throws Exception {
    return opened.add(
        new Banks(
            directory.resolve("log"), config, a.dataSource(), Postgres.shared().newDatabase()));
  }

  private static Outcome<TxId> withdraw(Banks banks) throws SQLException {
    TwoPhaseTransaction tx = banks.coordinator.begin();
    Sql.execute(tx.connection(banks.atA), "update account set cents = cents - 10");
    return tx.commit();
  }

  @ParameterizedTest
  @ValueSource(strings = {"XX000", "08P01", "57014"})
  void the_outcome_is_looked_up_after_an_error_that_may_come_from_a_pooler(String state)
      throws Exception {
    Banks banks = banks(Banks.CONFIG);
    a.state = state;
    a.disconnectAt("COMMIT", true);
    assertThat(withdraw(banks)).isInstanceOf(Outcome.Done.class);
    a.disconnectAt("COMMIT", false);
    assertThat(withdraw(banks)).isInstanceOf(Outcome.Undone.class);
    assertThat(banks.cents(banks.a)).isEqualTo(90);
  }

  @ParameterizedTest
  @ValueSource(strings = {"COMMIT", "prepare transaction", "commit prepared"})
  void a_hanging_database_yields_pending_and_the_outcome_is_available_later(String statement)
      throws Exception {
    Banks banks = banks(Banks.CONFIG.withParallel(false).withCommitWait(Duration.ofMillis(200)));
    CompletableFuture<Boolean> resume = new CompletableFuture<>();
    a.watch(sql -> {
      if (sql.contains(statement)) {
        resume.completeOnTimeout(false, 2, TimeUnit.MINUTES).join();
      }
    });
    Outcome<?> outcome = statement.equals("COMMIT") ? withdraw(banks) : banks.transfer(10);
    assertThat(outcome).isInstanceOf(Outcome.Pending.class);
    assertThat(banks.coordinator.outcome(outcome.id())).containsInstanceOf(Outcome.Pending.class);
    resume.complete(true);
    await()
        .until(() -> banks.coordinator.outcome(outcome.id()).orElse(null) instanceof Outcome.Done);
    assertThat(banks.cents(banks.a)).isEqualTo(90);
  }

  @Test
  void coordinator_and_log_close_while_the_database_hangs() throws Exception {
    var log =
        JdbcTransactionLog.open(JdbcLogConfig.builder(a.dataSource()).createTables(true).build());
    var coordinator = TwoPhaseCoordinator.open(log, Banks.CONFIG, () -> 0);
    CompletableFuture<Boolean> resume =
        new CompletableFuture<Boolean>().completeOnTimeout(false, 40, TimeUnit.SECONDS);
    a.watch(sql -> resume.join());
    coordinator.close();
    log.close();
    assertThat(resume.complete(true)).as("closed while the database was still hanging").isTrue();
  }

  @Test
  void transaction_ids_are_not_trusted_after_failover_to_a_copy() throws Exception {
    Path data = directory.resolve("first");
    Postgres.start(data).close();
    Path copy = directory.resolve("copy");
    Command.of("cp", "-a", data, copy).runSuccessfully();
    DataSource first = opened.add(Postgres.start(data)).dataSource();
    DataSource second = opened.add(Postgres.start(copy)).dataSource();
    Sql.execute(
        second,
        "do 'begin for i in 1..50 loop perform pg_current_xact_id(); commit; end loop; end'");
    a.real = first;
    Banks banks = banks(Banks.CONFIG);
    for (String statement : List.of("COMMIT", "commit prepared")) {
      a.real = first;
      a.disconnectAt(statement, false);
      a.watch(sql -> {
        if (sql.contains(statement)) {
          a.real = second;
        }
      });
      Outcome<?> outcome = statement.equals("COMMIT") ? withdraw(banks) : banks.transfer(10);
      assertThat(outcome).isInstanceOf(Outcome.Hazard.class).asString().contains("another server");
    }
  }

  @Test
  void a_read_only_server_is_not_trusted_for_the_outcome() throws Exception {
    PGSimpleDataSource replica = Postgres.shared().newDatabase();
    replica.setOptions("-c default_transaction_read_only=on");
    byte[] notReplayedYet = new XactId("999999999", "", "").encode();
    PostgresStore store = new PostgresStore(replica);
    assertThat(store.readBack(notReplayedYet)).isInstanceOf(Verdict.Unknown.class);
    assertThat(store.finish(new BranchId(new TxId("bank.1.zy"), "a"), true, notReplayedYet, 1))
        .isInstanceOf(Verdict.Unknown.class);
  }

  @ParameterizedTest
  @CsvSource({
    "select pg_advisory_xact_lock(1),true",
    "select pg_advisory_lock(1),false",
    "select 1 from account for update,true",
    "select 1 from account for update,false"
  })
  void a_lock_is_held_until_the_writing_branch_has_committed(String lock, boolean parallel)
      throws Exception {
    SqlInterceptor b = new SqlInterceptor(Postgres.shared().newDatabase());
    Banks banks =
        opened.add(
            new Banks(
                directory, Banks.CONFIG.withParallel(parallel), a.dataSource(), b.dataSource()));
    List<Long> seen = new CopyOnWriteArrayList<>();
    Connection reader = opened.add(b.real.getConnection());
    b.disconnectAt("commit prepared", false);
    a.watch(sql -> {
      try {
        if (sql.toLowerCase(Locale.ROOT).startsWith("commit")) {
          seen.add(Sql.number(reader, "select cents from account"));
        }
      } catch (SQLException e) {
        throw new AssertionError(e);
      }
    });
    TwoPhaseTransaction tx = banks.coordinator.begin();
    Sql.execute(tx.connection(banks.atA), lock);
    Sql.execute(tx.connection(banks.atB), "update account set cents = 7");
    assertThat(tx.commit()).isInstanceOf(Outcome.Done.class);
    assertThat(seen).containsExactly(7L);
  }

  @Test
  void the_log_database_does_not_commit_first_if_it_only_holds_a_lock() throws Exception {
    Banks banks = banks(Banks.CONFIG);
    Participant withLog = Participant.postgresWithLog("b", banks.b);
    var log =
        opened.add(
            JdbcTransactionLog.open(JdbcLogConfig.builder(banks.b).createTables(true).build()));
    var coordinator =
        opened.add(TwoPhaseCoordinator.open(log, Banks.CONFIG, () -> 0, withLog, banks.atA));
    TwoPhaseTransaction tx = coordinator.begin();
    Sql.execute(tx.connection(withLog), "select 1 from account for update");
    Sql.execute(tx.connection(banks.atA), "update account set cents = 7");
    a.watch(sql ->
        assertThatThrownBy(() -> Sql.execute(banks.b, "select 1 from account for update nowait"))
            .isInstanceOf(SQLException.class));
    assertThat(tx.commit()).isInstanceOf(Outcome.Done.class);
    assertThat(a.sent).endsWith("COMMIT");
  }

  @Test
  void locks_are_released_if_the_pre_commit_check_hangs() throws Exception {
    Banks banks = banks(Banks.CONFIG.withCommitWait(Duration.ofMillis(200)));
    CompletableFuture<Boolean> checkStarted = new CompletableFuture<>();
    CompletableFuture<Boolean> resume = new CompletableFuture<>();
    a.watch(sql -> {
      if (sql.contains("pg_current_xact_id")) {
        checkStarted.complete(true);
        resume.completeOnTimeout(false, 2, TimeUnit.MINUTES).join();
      }
    });
    assertThat(withdraw(banks)).isInstanceOf(Outcome.Pending.class);
    checkStarted.get();
    banks.sweep();
    Sql.execute(a.real, "set lock_timeout = '60s'", "select 1 from account for update");
    resume.complete(true);
    assertThat(banks.cents(a.real)).isEqualTo(100);
  }
}
