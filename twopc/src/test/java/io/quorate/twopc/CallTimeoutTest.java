package io.quorate.twopc;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.TxEvent;
import io.quorate.core.tx.machine.TxObserver;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the call timeout aborts a blocked prepare. An interrupt would not be enough, because
 * it does not unblock a platform thread that reads from a socket.
 */
@Timeout(300)
@Tag("repeat")
class CallTimeoutTest {

  @Test
  void a_prepare_that_hangs_is_aborted_and_the_transaction_is_undone(@TempDir Path directory)
      throws Exception {
    AtomicBoolean isFirstPrepared = new AtomicBoolean();
    TxObserver observer =
        event -> {
          if (event instanceof TxEvent.Answered answered
              && answered.ref().branch().equals("a")
              && answered.ref().phase() == Phase.TRY) {
            isFirstPrepared.set(answered.verdict() instanceof Verdict.Ok);
          }
        };
    TwoPhaseConfig config =
        Banks.CONFIG
            .withCallTimeout(Duration.ofSeconds(1))
            .withRuntime(Banks.CONFIG.runtime().withObserver(observer));
    try (Banks banks = new Banks(directory, config);
        Connection rival = banks.b.getConnection()) {
      Sql.execute(rival, "create table seat (id int unique deferrable initially deferred)");
      rival.setAutoCommit(false);
      Sql.execute(rival, "insert into seat values (1)");
      long before = banks.cents(banks.a);

      Outcome<String> outcome =
          banks.coordinator.run(tx -> {
            Sql.execute(tx.connection(banks.atB), "insert into seat values (1)");
            return banks.work(tx, 5);
          });
      rival.commit();

      assertThat(outcome).isInstanceOf(Outcome.Undone.class);
      assertThat(banks.cents(banks.a)).isEqualTo(before);
      if (isFirstPrepared.get()) {
        assertThat(banks.prepared()).isZero();
      } else {
        // On a slow disk the healthy prepare times out too, and may complete after its rollback.
        await()
            .until(() -> {
              banks.sweep();
              return banks.prepared() == 0;
            });
      }
    }
  }
}
