package io.quorate.twopc;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.commitment.BranchPlan;
import io.quorate.core.tx.commitment.Opening;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.machine.Input;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.machine.TxEvent;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is left of transactions whose coordinator, connection or administrator did something. */
@Timeout(300)
class RecoveryTest {
  @TempDir Path directory;
  private @Nullable Banks opened;
  private final AtomicReference<@Nullable Runnable> onDecision = new AtomicReference<>();

  private Banks banks(TwoPhaseConfig config) throws Exception {
    opened = new Banks(directory, config);
    return opened;
  }

  /** Something happens once it is durable that all commit, and before any has. */
  private TwoPhaseConfig atDecision() {
    return Banks.CONFIG.withRuntime(
        Banks.CONFIG
            .runtime()
            .observedBy(
                event -> {
                  Runnable act = onDecision.get();
                  if (event instanceof TxEvent.Decided decided
                      && decided.forward()
                      && act != null) {
                    act.run();
                  }
                }));
  }

  @AfterEach
  void close() throws Exception {
    if (opened != null) {
      opened.close();
    }
  }

  private static void prepare(Banks banks, javax.sql.DataSource at, String gid)
      throws SQLException {
    try (Connection connection = at.getConnection()) {
      connection.setAutoCommit(false);
      Sql.execute(connection, "update account set cents = cents + 1");
      Sql.execute(connection, "prepare transaction '" + gid + "'");
      connection.setAutoCommit(true);
    }
    assertThat(banks.prepared()).isPositive();
  }

  /** What the log does not know is rolled back, what is not ours is not. */
  @Test
  @Tag("trap-4")
  @Tag("trap-33")
  @Tag("trap-39")
  void a_branch_of_an_earlier_epoch_that_the_log_does_not_know_is_rolled_back() throws Exception {
    Banks banks = banks(Banks.CONFIG);
    banks.reopen();
    prepare(banks, banks.a, "quorate:bank.1.77:a");
    prepare(banks, banks.b, "quorate:other.1.77:b");
    assertThat(banks.coordinator.inDoubt().branches())
        .extracting(InDoubt.Prepared::fate)
        .containsExactly(InDoubt.Fate.ROLLS_BACK, InDoubt.Fate.FOREIGN);

    banks.sweep();

    assertThat(banks.cents(banks.a)).isEqualTo(100);
    assertThat(Sql.texts(banks.b, "select gid from pg_prepared_xacts where gid like '%other%'"))
        .containsExactly("quorate:other.1.77:b");
    Sql.execute(banks.b, "rollback prepared 'quorate:other.1.77:b'");
  }

  /**
   * A coordinator that was replaced, and does not know it, prepares after the new one has looked.
   */
  @Test
  @Tag("trap-30")
  void a_late_prepare_of_a_former_coordinator_does_not_stay() throws Exception {
    Banks banks = banks(Banks.CONFIG);
    banks.reopen();
    banks.sweep();
    prepare(banks, banks.a, "quorate:bank.1.zz:a");
    banks.sweep();
    assertThat(banks.prepared()).isZero();
  }

  /** A sweep leaves alone what is being prepared right now. */
  @Test
  @Tag("trap-32")
  void a_sweep_during_a_commit_does_not_touch_it() throws Exception {
    Banks banks = banks(atDecision());
    onDecision.set(banks::sweep);
    assertThat(banks.transfer(10)).isInstanceOf(Outcome.Done.class);
    assertThat(banks.cents(banks.a) + banks.cents(banks.b)).isEqualTo(200);
  }

  /** Before the log knows of anything. */
  @Test
  @Tag("trap-32")
  void a_sweep_between_two_prepares_does_not_touch_the_first() throws Exception {
    Banks banks = banks(Banks.CONFIG);
    TwoPhaseTransaction tx = banks.coordinator.begin();
    Sql.execute(tx.connection(banks.atA), "update account set cents = 1");
    tx.enlist(
        new Scripted()
            .whilePreparing(
                () -> {
                  assertThat(banks.coordinator.inDoubt().branches())
                      .extracting(InDoubt.Prepared::fate)
                      .containsExactly(InDoubt.Fate.UNDER_WAY);
                  banks.sweep();
                }));
    assertThat(tx.commit()).isInstanceOf(Outcome.Done.class);
    assertThat(banks.cents(banks.a)).isEqualTo(1);
  }

  /** The connections die between the decision and the commit. */
  @Test
  @Tag("trap-36")
  void connections_that_die_after_the_decision_do_not_change_it() throws Exception {
    Banks banks = banks(atDecision());
    onDecision.set(
        () -> {
          try {
            long ended =
                Sql.number(
                    banks.a,
                    "select count(pg_terminate_backend(pid)) from pg_stat_activity"
                        + " where pid <> pg_backend_pid() and datname is not null");
            assertThat(ended).isPositive();
          } catch (SQLException e) {
            throw new AssertionError(e);
          }
        });
    assertThat(banks.transfer(10)).isInstanceOf(Outcome.Done.class);
    assertThat(banks.prepared()).isZero();
    assertThat(banks.cents(banks.a)).isEqualTo(90);
    assertThat(banks.cents(banks.b)).isEqualTo(110);
  }

  /** An administrator rolls back by hand what was to be committed. */
  @Test
  @Tag("trap-41")
  void what_an_administrator_rolled_back_is_a_hazard_and_not_a_success() throws Exception {
    Banks banks = banks(atDecision());
    onDecision.set(
        () -> {
          try {
            for (String gid : Sql.texts(banks.b, "select gid from pg_prepared_xacts")) {
              if (gid.endsWith(":b")) {
                Sql.execute(banks.b, "rollback prepared '" + gid + "'");
              }
            }
          } catch (SQLException e) {
            throw new AssertionError(e);
          }
        });
    Outcome<String> outcome = banks.transfer(10);
    assertThat(outcome).isInstanceOf(Outcome.Hazard.class);
    assertThat(((Outcome.Hazard<String>) outcome).facts())
        .anySatisfy(fact -> assertThat(fact).startsWith("b: ").contains("rolled back outside"))
        .anySatisfy(fact -> assertThat(fact).startsWith("a: CONFIRM"));
    assertThat(banks.coordinator.operator().parked(10)).hasSize(1);
  }

  /** The connection dies while the only writer commits. */
  @Test
  @Tag("trap-42")
  void what_became_of_a_single_commit_is_asked_of_the_database() throws Exception {
    Banks banks = banks(Banks.CONFIG);
    for (boolean committed : new boolean[] {true, false}) {
      Sql.execute(banks.a, "update account set cents = 100");
      TwoPhaseTransaction tx = banks.coordinator.begin();
      Sql.execute(tx.connection(banks.atA), "update account set cents = 7");
      EnlistedBranch part = tx.parts()[0];
      assertThat(part.branch().hasOnlyRead()).isFalse();
      PostgresBranch branch = (PostgresBranch) part.branch();
      if (committed) {
        branch.own().commit();
      }
      branch.own().abort(Runnable::run);
      Outcome<TxId> outcome = tx.commit();
      assertThat(outcome).isInstanceOf(committed ? Outcome.Done.class : Outcome.Undone.class);
      assertThat(banks.cents(banks.a)).isEqualTo(committed ? 7 : 100);
    }
  }

  /** A participant is unavailable for the rest of the coordinator's life. */
  @Test
  @Tag("trap-5")
  @Tag("trap-34")
  void a_decision_is_delivered_by_the_next_coordinator() throws Exception {
    Banks banks = banks(atDecision().withAnswerWithin(Duration.ofMillis(300)));
    CountDownLatch back = new CountDownLatch(1);
    String name = Sql.texts(banks.b, "select current_database()").getFirst();
    onDecision.set(
        () -> {
          try {
            Sql.execute(banks.a, "alter database " + name + " allow_connections false");
            long unused =
                Sql.number(
                    banks.a,
                    "select count(pg_terminate_backend(pid)) from pg_stat_activity"
                        + " where datname = '"
                        + name
                        + "'");
          } catch (SQLException e) {
            throw new AssertionError(e);
          }
          back.countDown();
        });
    Outcome<String> outcome = banks.transfer(10);
    back.await();
    assertThat(outcome).isInstanceOf(Outcome.Pending.class);
    // Where preparing took long, its caller was told before the decision.
    Outcome<TxId> decided = banks.coordinator.outcome(outcome.id()).orElseThrow();
    assertThat(((Outcome.Pending<TxId>) decided).direction()).isEqualTo(Outcome.Direction.FORWARD);
    onDecision.set(null);

    Sql.execute(banks.a, "alter database " + name + " allow_connections true");
    banks.reopen();
    await().until(() -> banks.prepared() == 0);
    assertThat(banks.cents(banks.a)).isEqualTo(90);
    assertThat(banks.cents(banks.b)).isEqualTo(110);
    assertThat(banks.log.read(outcome.id()))
        .extracting(LogRecord::kind)
        .startsWith(LogRecord.Kind.BEGIN, LogRecord.Kind.DECIDE);
  }

  /** Where the branches decide: a coordinator dies before the decision is on record. */
  @ParameterizedTest
  @Tag("trap-4")
  @ValueSource(booleans = {true, false})
  void what_was_staged_commits_if_all_are_prepared_and_else_none_can_be(boolean all)
      throws Exception {
    Banks banks = banks(Banks.CONFIG);
    TxId tx = new TxId("bank.1.77");
    try (Connection a = banks.a.getConnection();
        Connection b = banks.b.getConnection()) {
      List<BranchPlan> plans = List.of(work(a, "a", -10), work(b, "b", 10));
      Sql.execute(a, "prepare transaction '" + new BranchId(tx, "a").gid() + "'");
      if (all) {
        Sql.execute(b, "prepare transaction '" + new BranchId(tx, "b").gid() + "'");
      }
      banks.coordinator.close();
      stage(banks.protocol(), banks.log, tx, plans);
      banks.reopen();
      await().until(() -> banks.prepared() == 0);
      assertThat(b.isValid(60))
          .as("the session that could still prepare it is gone")
          .isEqualTo(all);
    }
    assertThat(banks.cents(banks.a)).isEqualTo(all ? 90 : 100);
    assertThat(banks.cents(banks.b)).isEqualTo(all ? 110 : 100);
  }

  private static BranchPlan work(Connection at, String branch, int cents) throws SQLException {
    at.setAutoCommit(false);
    Sql.execute(at, "update account set cents = cents + (" + cents + ") where id = 1");
    try (var statement = at.createStatement();
        var row = statement.executeQuery("select pg_current_xact_id(), " + XactId.LIFE)) {
      row.next();
      return new BranchPlan(
          branch, branch, new XactId(row.getString(1), row.getString(2), "").encode());
    }
  }

  /** Writes what the log holds once all branches are on record. */
  private static <S> void stage(
      TransactionProtocol<S> protocol, TransactionLog log, TxId tx, List<BranchPlan> plans)
      throws Exception {
    Epoch epoch = log.acquire("bank", Duration.ofSeconds(1));
    byte[] opening = Opening.staged(plans).encode();
    var begun = protocol.begin(tx, opening, epoch, log.now(), Map.of());
    log.append(epoch, begun.records());
    var staged = protocol.step(begun.next(), new Input.Tick(log.now()), Map.of());
    assertThat(staged.records()).hasSize(1);
    log.append(epoch, staged.records());
  }

  @Test
  void answered_early_it_commits_after_its_caller_has_heard() throws Exception {
    Banks banks = banks(atDecision().withAnswerEarly(true));
    CountDownLatch told = new CountDownLatch(1);
    onDecision.set(
        () -> {
          try {
            told.await();
          } catch (InterruptedException e) {
            throw new AssertionError(e);
          }
        });
    Outcome<String> outcome = banks.transfer(10);
    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    assertThat(banks.prepared()).isEqualTo(2);
    assertThat(banks.cents(banks.a)).isEqualTo(100);
    told.countDown();
    await().until(() -> banks.prepared() == 0);
    assertThat(banks.cents(banks.a)).isEqualTo(90);
    assertThat(banks.cents(banks.b)).isEqualTo(110);
  }

  @Test
  void a_participant_that_does_not_answer_is_named() throws Exception {
    Banks banks = banks(Banks.CONFIG);
    String name = Sql.texts(banks.b, "select current_database()").getFirst();
    Sql.execute(banks.a, "alter database " + name + " allow_connections false");
    assertThat(banks.coordinator.inDoubt().silent()).containsOnlyKeys("b");
    banks.sweep();
    Sql.execute(banks.a, "alter database " + name + " allow_connections true");
    assertThat(banks.coordinator.inDoubt().silent()).isEmpty();
  }

  /** Names fit where they go. */
  @Test
  @Tag("trap-46")
  void the_longest_names_fit_into_every_id() {
    TxNames names =
        new TxNames(
            "n".repeat(24),
            new io.quorate.core.tx.Epoch("owner", Long.MAX_VALUE),
            "identity",
            true);
    BranchId id = new BranchId(names.next(), "b".repeat(48));
    assertThat(id.tx().value().length()).isLessThanOrEqualTo(64);
    assertThat(id.xid().getBranchQualifier().length).isLessThanOrEqualTo(64);
    assertThat(id.gid().length()).isLessThan(200);
    assertThat(BranchId.of(id.gid())).isEqualTo(id);
    assertThat(BranchId.of(id.xid())).isEqualTo(id);
    assertThat(names.epoch(id.tx())).isEqualTo(Long.MAX_VALUE);
    assertThat(id.branch().length()).isLessThanOrEqualTo(BranchRef.BRANCH_LENGTH_MAX);
  }
}
