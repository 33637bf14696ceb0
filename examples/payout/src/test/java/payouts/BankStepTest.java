package payouts;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.TestSagas;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.util.FileSystemUtils;
import payouts.MockBank.Fault;

/** Runs only the bank's step, on logs that a test can replace, and at a bank without keys. */
class BankStepTest extends PayoutFixture {
  @Autowired private Bank client;
  @TempDir private Path directory;

  @Test
  void a_bank_without_keys_gets_one_request_even_if_that_is_in_flight_for_45_seconds() {
    var saga = sagaOf(client.pay(Bank.API.withKeyLifetime(Duration.ZERO)));
    try (var sagas = TestSagas.open(saga)) {
      bank.reset(sagas::now);
      bank.set(it -> it.keyLifetime = Duration.ZERO);
      bank.failNextPost(Fault.SLOW);
      sagas.run(saga, id, payout);
      sagas.advance(MINUTE.multipliedBy(5));

      expectOnePayment(sagas.outcome(id));
    }
  }

  @Test
  void an_id_that_starts_again_after_the_retention_finds_its_transfer() {
    var saga = sagaOf(client.pay(Bank.API));
    try (var sagas = TestSagas.open(saga)) {
      sagas.run(saga, id, payout);
    }
    clock.advance(Duration.ofDays(8)); // The bank has forgotten the key too.

    try (var sagas = TestSagas.open(saga)) {
      expectOnePayment(sagas.run(saga, id, payout));
    }
  }

  @Test
  void a_restored_log_finds_the_transfer_that_was_paid_after_its_backup() throws Exception {
    var saga = sagaOf(client.pay(Bank.API));
    Path backup = runAndCopyLog(saga);
    clock.advance(TWO_DAYS);
    bank.set(it -> it.decline = ACCOUNT_CLOSED);

    expectOnePayment(run(saga, backup));
  }

  @Test
  void a_true_decline_after_a_restart_is_parked() throws Exception {
    // These coordinators follow the real clock, so two attempts stand in for the hour.
    var twice = Retry.exponential(Duration.ofMillis(1), Duration.ofMillis(1)).attempts(2);
    var saga = sagaOf(client.pay(Bank.API).retry(twice));
    bank.set(it -> it.decline = ACCOUNT_CLOSED);
    Path crashed = runAndCopyLog(saga);

    assertThat(run(saga, crashed))
        .isInstanceOfSatisfying(
            Outcome.Parked.class, parked -> assertThat(parked.why()).contains("account is closed"));
    assertThat(bank.statement()).isEmpty();
  }

  /** Runs the payout to its end, and returns a copy of the log from before its first request. */
  private Path runAndCopyLog(SagaDefinition<Payout> saga) throws Exception {
    Path log = directory.resolve("log");
    Path copy = directory.resolve("copy");
    bank.set(it -> it.beforeSearch = () -> copy(log, copy));
    assertThat(run(saga, log)).isInstanceOfAny(Outcome.Done.class, Outcome.Undone.class);
    bank.set(it -> it.beforeSearch = () -> {});
    return copy;
  }

  private Outcome<?> run(SagaDefinition<Payout> saga, Path logDirectory) throws Exception {
    try (var log = FileTransactionLog.open(logDirectory);
        var coordinator = SagaCoordinator.open(log, saga)) {
      return coordinator.run(saga, id, payout, MINUTE);
    }
  }

  private void expectOnePayment(Outcome<?> outcome) {
    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    assertThat(bank.statement()).containsExactly("paid");
    assertThat(bank.posts()).isOne();
  }

  private static SagaDefinition<Payout> sagaOf(Step<Payout, String> pay) {
    return SagaDefinition.named("transfer", 1, Payout.class).then(pay).build();
  }

  private static void copy(Path from, Path to) {
    try {
      FileSystemUtils.copyRecursively(from, to);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
