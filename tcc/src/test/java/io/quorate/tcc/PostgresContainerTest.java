package io.quorate.tcc;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.harness.Containers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.containers.GenericContainer;

/** The container of a participant's PostgreSQL is killed between its try and its confirm. */
@Tag("containers")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class PostgresContainerTest {
  private static final int TRANSFERS = 4;
  private static final long CENTS = 100;
  private static final long MONEY = 1_000;

  private final CountDownLatch databaseIsDown = new CountDownLatch(1);

  /** The second participant: it delays the decision until the database is down. */
  private final class Slow implements Resource<Integer, Integer> {
    @Override
    public Integer reserve(TccCall<Integer> call, Integer transfer) throws InterruptedException {
      databaseIsDown.await();
      if (transfer % 2 == 1) {
        throw new Refusal("declined");
      }
      return transfer;
    }

    @Override
    public void confirm(TccCall<Integer> call, Integer transfer) {}

    @Override
    public void cancel(TccCall<Integer> call, Integer transfer) {}
  }

  @Test
  void reservations_survive_the_crash_and_are_then_confirmed_or_cancelled(@TempDir Path directory)
      throws Exception {
    try (GenericContainer<?> postgres = Containers.postgres()) {
      postgres.start();
      Bank bank =
          PostgresBanks.at("bank", Containers.jdbcUrl(postgres), "read committed")
              .create()
              .with("ann", MONEY);
      Participant<Move, String> accounts = bank.participant();
      Participant<Integer, Integer> slow =
          Participant.named("slow", Integer.class, Integer.class).local(new Slow());
      try (var log = FileTransactionLog.open(directory);
          var tcc = TccCoordinator.open(log, accounts, slow);
          ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
        for (int i = 0; i < TRANSFERS; i++) {
          int transfer = i;
          var unused =
              callers.submit(() ->
                  tcc.run(
                      id(transfer),
                      Duration.ofMinutes(4),
                      accounts.with(Move.from("ann", CENTS)),
                      slow.with(transfer)));
        }
        await()
            .pollInterval(Duration.ofMillis(10))
            .atMost(Duration.ofMinutes(5))
            .until(() -> bank.undecided() >= TRANSFERS);
        Containers.kill(postgres);
        databaseIsDown.countDown();
        Containers.restartPostgres(postgres);

        await()
            .pollInterval(Duration.ofMillis(10))
            .atMost(Duration.ofMinutes(5))
            .until(() -> tcc.operator().unfinished(1).isEmpty());
        for (int i = 0; i < TRANSFERS; i++) {
          assertThat(tcc.outcome(id(i)))
              .containsInstanceOf(i % 2 == 0 ? Outcome.Done.class : Outcome.Undone.class);
        }
      }
      // With a new pool: the old one may still hold connections from before the crash.
      Bank after = PostgresBanks.at("bank", Containers.jdbcUrl(postgres), "read committed");
      assertThat(after.held()).isZero();
      assertThat(after.free()).isEqualTo(MONEY - CENTS * TRANSFERS / 2);
    }
  }

  private static TxId id(int transfer) {
    return new TxId("transfer/" + transfer);
  }
}
