package io.quorate.twopc;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.runtime.CoordinatorState;
import io.quorate.core.tx.runtime.Operator;
import io.quorate.harness.Postgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import javax.transaction.xa.XAException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two-phase coordinators as equal replicas on PostgreSQL. */
@Timeout(300)
@Tag("integration")
class TwoPhaseReplicasTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final TwoPhaseConfig CONFIG =
      Banks.CONFIG
          .withRuntime(Banks.CONFIG.runtime().withLease(LONG))
          .withParallel(false)
          .withCommitWait(LONG)
          .withTimeout(LONG);

  @RegisterExtension final AutoCloser opened = new AutoCloser();
  private final CompletableFuture<Void> resumed = new CompletableFuture<>();
  private Banks banks;
  private SqlInterceptor second;
  private DataSource storage;

  @BeforeEach
  void createBanks(@TempDir Path directory) throws Exception {
    second = new SqlInterceptor(Postgres.shared().newDatabase());
    banks =
        opened.add(
            new Banks(directory, CONFIG, Postgres.shared().newDatabase(), second.dataSource()));
    storage = newLogDatabase();
  }

  DataSource newLogDatabase() throws SQLException {
    return second.real;
  }

  /** Returns a statement that removes one member from the log's tables. */
  String deleteMember(long number) {
    return "delete from tx_member where number = " + number;
  }

  private JdbcTransactionLog openLog() {
    return opened.add(
        JdbcTransactionLog.open(JdbcLogConfig.builder(storage).createTables(true).build()));
  }

  private TwoPhaseCoordinator replica() {
    return opened.add(
        TwoPhaseCoordinator.share(openLog(), CONFIG, banks.nanos::get, banks.atA, banks.atB));
  }

  /** Starts a transfer, and pauses it before it sends SQL containing {@code fragment} to bank b. */
  private Future<Outcome<String>> transferUntil(String fragment, TwoPhaseCoordinator on)
      throws Exception {
    CompletableFuture<Void> reached = new CompletableFuture<>();
    second.watch(sql -> {
      if (sql.toLowerCase(Locale.ROOT).contains(fragment) && reached.complete(null)) {
        resumed.join();
      }
    });
    var transfer = new FutureTask<>(() -> on.run(tx -> banks.work(tx, 30)));
    Thread.ofPlatform().daemon().start(transfer);
    reached.get();
    return transfer;
  }

  private void sweep(TwoPhaseCoordinator on) {
    banks.nanos.addAndGet(CONFIG.sweepEvery().toNanos());
    on.runMaintenance();
  }

  private void removeOldestMember() throws SQLException {
    Sql.execute(storage, deleteMember(Sql.number(storage, "select min(number) from tx_member")));
  }

  private void assertMoved(int cents) throws SQLException {
    assertThat(banks.cents(banks.a)).isEqualTo(100 - cents);
    assertThat(banks.cents(banks.b)).isEqualTo(100 + cents);
    assertThat(banks.prepared()).isZero();
  }

  @Test
  void the_prepared_branch_of_a_live_replica_is_never_presumed_aborted() throws Exception {
    TwoPhaseCoordinator older = replica();
    var transfer = transferUntil("prepare transaction", replica());

    for (TwoPhaseCoordinator other : List.of(older, replica())) {
      sweep(other);
      assertThat(other.inDoubt().branches())
          .extracting(InDoubt.Prepared::fate)
          .containsExactly(InDoubt.Fate.UNDER_WAY);
    }
    resumed.complete(null);

    assertThat(transfer.get()).isInstanceOf(Outcome.Done.class);
    assertMoved(30);
  }

  @Test
  void a_removed_replica_cannot_commit_what_was_presumed_aborted_and_rejoins() throws Exception {
    TwoPhaseCoordinator frozen = replica();
    TwoPhaseCoordinator survivor = replica();
    var transfer = transferUntil("prepare transaction", frozen);

    removeOldestMember();
    sweep(survivor);
    assertThat(banks.prepared()).isZero();
    resumed.complete(null);

    assertThat(transfer.get()).isNotInstanceOf(Outcome.Done.class);
    sweep(survivor);
    assertMoved(0);
    await()
        .until(() ->
            frozen.state().status() == CoordinatorState.Status.RUNNING
                && Sql.number(storage, "select count(*) from tx_member") == 2);
    assertThat(frozen.run(tx -> banks.work(tx, 5))).isInstanceOf(Outcome.Done.class);
    assertMoved(5);
  }

  @Test
  void a_survivor_completes_the_commit_of_a_removed_replica() throws Exception {
    var transfer = transferUntil("commit prepared", replica());
    TwoPhaseCoordinator survivor = replica();

    removeOldestMember();
    await().until(() -> survivor.operator().unfinished(1).isEmpty());

    assertMoved(30);
    resumed.complete(null);
    assertThat(transfer.get()).isInstanceOfAny(Outcome.Done.class, Outcome.Pending.class);
  }

  @Test
  void replicas_commit_with_the_database_of_their_log_as_the_last_resource() throws Exception {
    storage = banks.a;

    for (TwoPhaseCoordinator each : List.of(replica(), replica())) {
      assertThat(each.run(tx -> banks.work(tx, 10))).isInstanceOf(Outcome.Done.class);
      await().until(() -> each.operator().unfinished(1).isEmpty());
    }

    assertMoved(20);
  }

  @Test
  void a_parked_transaction_stays_with_the_replica_that_has_its_resources() throws Exception {
    TwoPhaseTransaction tx = replica().begin();
    tx.enlist(new ScriptedXaResource());
    tx.enlist(new ScriptedXaResource().fails("commit", XAException.XA_HEURRB));
    assertThat(tx.commit()).isInstanceOf(Outcome.Hazard.class);
    Operator other = replica().operator();
    String branch = other.show(tx.id()).orElseThrow().standing().branches().getLast().name();

    other.resolve(
        tx.id(), new Resolution(branch, Resolution.Action.TAKE_AS_DONE, "support", "booked"));

    await().until(() -> other.unfinished(1).isEmpty());
    assertThat(Sql.number(storage, "select held from tx_head"))
        .isEqualTo(Sql.number(storage, "select min(number) from tx_member"));
  }

  @Test
  void a_decision_waits_for_a_replica_that_has_all_its_participants() throws Exception {
    TwoPhaseCoordinator first = replica();
    var transfer = transferUntil("commit prepared", first);
    var log = opened.add(JdbcTransactionLog.open(JdbcLogConfig.builder(storage).build()));
    var partial = opened.add(TwoPhaseCoordinator.share(log, CONFIG, banks.nanos::get, banks.atB));
    first.close();

    await().until(() -> !partial.operator().setAside(null, 1).isEmpty());
    sweep(partial);
    assertThat(partial.inDoubt().branches())
        .extracting(InDoubt.Prepared::fate)
        .containsExactly(InDoubt.Fate.UNDER_WAY);

    TwoPhaseCoordinator complete = replica();
    await().until(() -> complete.operator().unfinished(1).isEmpty());
    assertMoved(30);
    resumed.complete(null);
    assertThat(transfer.get()).isNotInstanceOf(Outcome.Undone.class);
  }

  @Test
  void no_id_is_reused_after_the_log_went_back_in_time() throws Exception {
    TwoPhaseCoordinator replica = replica();
    TxId before = replica.run(tx -> banks.work(tx, 10)).id();
    await().until(() -> replica.operator().unfinished(1).isEmpty());
    long member = Sql.number(storage, "select number from tx_member");

    // Simulate a restore from before the replica joined, which would reissue its member number.
    try (Connection connection = storage.getConnection()) {
      connection.setAutoCommit(false);
      Sql.execute(connection, "update tx_epoch set number = " + (member - 1));
      Sql.execute(connection, deleteMember(member));
      connection.commit();
    }
    await()
        .until(() ->
            Sql.number(storage, "select count(*) from tx_member") == 1
                && replica.state().status() == CoordinatorState.Status.RUNNING);
    Outcome<String> after = replica.run(tx -> banks.work(tx, 5));

    assertThat(after).isInstanceOf(Outcome.Done.class);
    assertThat(after.id()).isNotEqualTo(before);
    assertThat(Sql.number(storage, "select number from tx_member")).isGreaterThan(member);
    assertMoved(15);
  }

  @ParameterizedTest
  @CsvSource({"prepare transaction, 0", "commit prepared, 30"})
  void the_successor_of_a_sole_coordinator_commits_only_decided_transactions(
      String pausedAt, int cents) throws Exception {
    var transfer = transferUntil(pausedAt, opened.add(banks.open(openLog())));
    TwoPhaseCoordinator successor = opened.add(banks.open(openLog()));
    Transfers.settle(successor, banks.nanos);
    assertMoved(cents);

    resumed.complete(null);
    assertThat(transfer.get())
        .isNotInstanceOf(cents == 0 ? Outcome.Done.class : Outcome.Undone.class);
    Transfers.settle(successor, banks.nanos);
    assertMoved(cents);
  }
}
