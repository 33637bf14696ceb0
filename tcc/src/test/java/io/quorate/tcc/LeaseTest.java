package io.quorate.tcc;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.remote.Inquiry;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.testkit.sim.SimTransactionLog;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests leases: a participant queries the outcome of overdue reservations and cancels orphans. */
@Timeout(300)
class LeaseTest {
  private static final Duration LEASE = Duration.ofMinutes(30);
  private static final Duration TIMEOUT = Duration.ofMinutes(20);
  private static final TxId TX = new TxId("transfer/1");
  private static final TccConfig LEASED =
      TccConfig.defaults()
          .withRuntime(RuntimeConfig.defaults().withCloseWait(Duration.ZERO))
          .leased(LEASE);

  /**
   * The log's clock is an hour behind the databases, so every reservation is overdue immediately.
   */
  private final SimTransactionLog log =
      SimTransactionLog.on(() -> Instant.now().minus(Duration.ofHours(1)));

  private final CountDownLatch tryStartedAtB = new CountDownLatch(1);
  private volatile CountDownLatch resumeB = new CountDownLatch(0);
  private volatile Instant startedAt = Instant.EPOCH;
  private Bank a;
  private Bank b;
  private Participant<Move, String> bankA;
  private Participant<Move, String> bankB;

  @BeforeEach
  void open() throws Exception {
    a = H2Banks.open("bank-a").with("alice", 1000);
    b = H2Banks.open("bank-b").with("bob", 0);
    bankA = a.participant();
    Accounts accounts = new Accounts();
    bankB =
        b.participant(
            new Resource<>() {
              @Override
              public String reserve(TccCall<String> call, Move move) throws Exception {
                startedAt = call.branch().startedAt();
                tryStartedAtB.countDown();
                TccCoordinatorTest.await(resumeB);
                return accounts.reserve(call, move);
              }

              @Override
              public void confirm(TccCall<String> call, Move move) throws Exception {
                accounts.confirm(call, move);
              }

              @Override
              public void cancel(TccCall<String> call, Move move) throws Exception {
                accounts.cancel(call, move);
              }
            });
  }

  @AfterEach
  void nothingIsLeft() throws Exception {
    assertThat(a.undecided() + b.undecided()).isZero();
  }

  /**
   * Disables polling for due transactions, which would persist the records that the crash must
   * lose.
   */
  private static TransactionLog withNothingDue(SimTransactionLog process) {
    return (TransactionLog)
        Proxy.newProxyInstance(
            TransactionLog.class.getClassLoader(),
            new Class<?>[] {TransactionLog.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("due")) {
                return List.of();
              }
              try {
                return method.invoke(process, arguments);
              } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
              }
            });
  }

  private TccCoordinator coordinator(TransactionLog process) throws Exception {
    return TccCoordinator.open(process, LEASED, bankA, bankB);
  }

  private CompletableFuture<Outcome<TccResults>> transfer(TccCoordinator tcc) {
    return tcc.runAsync(
        TX, TIMEOUT, bankA.with(Move.from("alice", 300)), bankB.with(Move.to("bob", 300)));
  }

  private HeldSweeper sweeper(Inquiry inquiry) {
    return HeldSweeper.start(inquiry, LEASE, bankA, bankB);
  }

  /** Crashes a coordinator after its tries have started and before its first record is durable. */
  private void orphanReservations() throws Exception {
    resumeB = new CountDownLatch(1);
    TccCoordinator first = coordinator(withNothingDue(log));
    var unused = transfer(first);
    tryStartedAtB.await();
    await().until(() -> a.undecided() > 0);
    log.crash(0);
    resumeB.countDown();
    await().until(() -> b.undecided() > 0);
    first.close();
    assertThat(a.held() + b.held()).isEqualTo(600);
  }

  @Test
  void only_the_decision_is_fsynced() throws Exception {
    try (var tcc = coordinator(log)) {
      assertThat(transfer(tcc).get()).isInstanceOf(Outcome.Done.class);
      assertThat(log.read(TX))
          .extracting(record -> record.kind() + " " + record.force())
          .containsExactly("BEGIN LAZY", "DECIDE FORCED", "END LAZY");
    }
  }

  @Test
  void reservations_of_a_transaction_lost_in_a_crash_are_cancelled() throws Exception {
    orphanReservations();
    try (var next = log.openAnother();
        var second = coordinator(next);
        var sweeper = sweeper(second::ask)) {
      assertThat(second.outcome(TX)).isEmpty();
      assertThat(sweeper.sweep()).isEqualTo(2);
      assertThat(a.free()).isEqualTo(1000);
      assertThat(a.held() + b.held()).isZero();
      assertThat(sweeper.sweep()).isZero();
      assertThat(transfer(second).get())
          .as("the cancelled branches refuse a rerun")
          .isInstanceOf(Outcome.Undone.class);
      assertThat(a.free()).isEqualTo(1000);
    }
  }

  @Test
  void reservations_of_a_running_transaction_are_not_cancelled() throws Exception {
    resumeB = new CountDownLatch(1);
    try (var tcc = coordinator(log);
        var sweeper = sweeper(tcc::ask)) {
      var result = transfer(tcc);
      tryStartedAtB.await();
      await().until(() -> a.undecided() > 0);
      assertThat(sweeper.sweep()).isZero();
      resumeB.countDown();
      assertThat(result.get()).isInstanceOf(Outcome.Done.class);
      assertThat(b.free()).isEqualTo(300);
    }
  }

  @Test
  void a_rerun_before_the_sweep_is_refused_and_the_orphans_are_released() throws Exception {
    orphanReservations();
    try (var next = log.openAnother();
        var second = coordinator(next)) {
      CompletableFuture<Outcome<TccResults>> again = new CompletableFuture<>();
      Inquiry overtaken =
          tx -> {
            Inquiry.Finding finding = second.ask(tx);
            if (!again.isDone()) {
              again.complete(transfer(second).get());
            }
            return finding;
          };
      try (var sweeper = sweeper(overtaken)) {
        assertThat(sweeper.sweep()).isEqualTo(2);
      }
      assertThat(again.get())
          .isInstanceOfSatisfying(
              Outcome.Undone.class,
              undone -> assertThat(undone.why()).contains("refused: id used by two transactions"));
      assertThat(a.free()).isEqualTo(1000);
      assertThat(a.held() + b.held() + b.free()).isZero();
    }
  }

  @Test
  void a_try_from_a_newer_epoch_fences_the_sweepers_cancel() throws Exception {
    orphanReservations();
    try (var next = log.openAnother();
        var second = coordinator(next)) {
      BranchRef again = new BranchRef(TX, "bank-a", Phase.TRY, 1, second.epoch(), startedAt);
      Inquiry overtaken =
          tx -> {
            Inquiry.Finding finding = second.ask(tx);
            bankA.handler().handle(again, payload());
            return finding;
          };
      try (var sweeper = HeldSweeper.start(overtaken, LEASE, bankA)) {
        assertThat(sweeper.sweep()).isZero();
        assertThat(a.held()).isEqualTo(300);
      }
      try (var sweeper = sweeper(second::ask)) {
        assertThat(sweeper.sweep()).as("without a concurrent try").isEqualTo(2);
      }
    }
  }

  private static byte[] payload() {
    return Codec.of(Move.class).encode(Move.from("alice", 300));
  }

  @Test
  void an_unknown_outcome_from_an_older_epoch_is_ignored() throws Exception {
    Epoch newer = new Epoch("newer", 9);
    BranchRef held = new BranchRef(TX, "bank-a", Phase.TRY, 1, newer, Instant.EPOCH);
    bankA.handler().handle(held, payload());
    Inquiry.Finding old = new Inquiry.Finding(Inquiry.Fate.UNKNOWN, 8);
    try (var sweeper = sweeper(tx -> old)) {
      assertThat(sweeper.sweep()).isZero();
      assertThat(a.held()).isEqualTo(300);
    }
    try (var sweeper = sweeper(tx -> new Inquiry.Finding(Inquiry.Fate.UNKNOWN, 9))) {
      assertThat(sweeper.sweep()).isEqualTo(1);
    }
  }

  @Test
  void a_reservation_of_a_committed_transaction_is_left_to_an_operator() throws Exception {
    BranchRef held = new BranchRef(TX, "bank-a", Phase.TRY, 1, new Epoch("one", 1), Instant.EPOCH);
    bankA.handler().handle(held, payload());
    try (var sweeper = sweeper(tx -> new Inquiry.Finding(Inquiry.Fate.DONE, 1))) {
      assertThat(sweeper.sweep()).isZero();
      assertThat(a.held()).isEqualTo(300);
      assertThat(a.state(TX.value())).as("confirmed, without an effect").isEqualTo(2);
    }
    try (var sweeper = sweeper(tx -> new Inquiry.Finding(Inquiry.Fate.UNKNOWN, 5))) {
      assertThat(sweeper.sweep()).as("after the log has purged the transaction").isZero();
    }
  }

  @Test
  void the_sweeper_ignores_saga_rows_in_the_same_table() throws Exception {
    BranchRef saga =
        new BranchRef(new TxId("saga/1"), "hold", Phase.TRY, 1, new Epoch("one", 1), Instant.EPOCH);
    a.barrier().execute(a.dataSource(), saga, connection -> new byte[200]);
    try (var sweeper = sweeper(tx -> new Inquiry.Finding(Inquiry.Fate.UNKNOWN, 5))) {
      assertThat(sweeper.sweep()).isZero();
    }
    assertThat(a.state("saga/1")).isEqualTo(1);
    try (Connection connection = a.dataSource().getConnection();
        var cleaned = connection.createStatement()) {
      cleaned.execute("delete from " + Bank.BARRIER);
    }
  }

  @Test
  void a_lease_requires_a_shorter_timeout_and_participants_that_query_outcomes() throws Exception {
    try (var tcc = coordinator(log)) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> tcc.run(TX, LEASE, bankA.with(Move.from("alice", 1))))
          .withMessage(
              "timeout: PT30M (expected: > 0, shorter than the participants' lease, PT30M)");
    }
    Participant<String, Long> waits = FakeResource.named("desk", 1).participant();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TccCoordinator.open(log.openAnother(), LEASED, bankA, waits))
        .withMessageContaining("participant desk: does not ask for outcomes");
    TccCoordinator.open(log.openAnother(), LEASED, bankA, waits.asking()).close();
  }
}
