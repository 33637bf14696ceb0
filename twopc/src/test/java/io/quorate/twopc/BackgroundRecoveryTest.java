package io.quorate.twopc;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.TxId;
import io.quorate.harness.Postgres;
import io.quorate.testsupport.Thrown;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** One faulty database stops neither expiry nor the recovery of the others. */
@Timeout(300)
final class BackgroundRecoveryTest {
  @RegisterExtension final AutoCloser opened = new AutoCloser();
  private SqlInterceptor first;
  private Banks banks;

  @BeforeEach
  void open(@TempDir Path directory) throws Exception {
    first = new SqlInterceptor(Postgres.shared().newDatabase());
    banks =
        opened.add(
            new Banks(
                directory, Banks.CONFIG, first.dataSource(), Postgres.shared().newDatabase()));
  }

  @Test
  void a_transaction_expires_while_recovery_hangs() throws Exception {
    CountDownLatch hanging = new CountDownLatch(1);
    CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    first.watch(sql -> {
      hanging.countDown();
      resumed.join();
    });
    banks.coordinator.startLoops();
    hanging.await();

    try (TwoPhaseTransaction tx = banks.coordinator.begin()) {
      banks.nanos.addAndGet(Banks.CONFIG.timeout().toNanos() + 1);
      await().until(tx::isRollbackOnly);
    } finally {
      resumed.complete(true);
    }
  }

  @Test
  void an_error_in_one_database_does_not_skip_the_next() throws Exception {
    String gid = new BranchId(new TxId("bank.0.background"), "b").gid();
    Sql.execute(banks.b, "begin; update account set cents = 0; prepare transaction '" + gid + "'");
    first.watch(sql -> {
      throw Thrown.ERROR.raise();
    });

    banks.sweep();

    assertThat(banks.atB.store().prepared()).isEmpty();
  }
}
