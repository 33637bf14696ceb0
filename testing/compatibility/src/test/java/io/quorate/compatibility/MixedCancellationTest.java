package io.quorate.compatibility;

import static io.quorate.compatibility.CancelledOrders.RUNNING;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.Postgres;
import io.quorate.harness.Release;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the last release honours the cancellations that this one records or forwards. */
@Tag("long")
@Tag("compatibility")
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class MixedCancellationTest {
  @Test
  void the_last_release_rolls_back_what_an_operator_of_this_one_has_cancelled(
      @TempDir Path directory) throws Exception {
    var orders = new CancelledOrders(true);
    try (var sagas = FileTransactionLog.open(directory.resolve("sagas"));
        var tcc = FileTransactionLog.open(directory.resolve("tcc"))) {
      orders.cancelSaga(sagas);
      orders.cancelTcc(tcc);
    }
    String url = Postgres.shared().url(Postgres.shared().newDatabase().getDatabaseName());
    Command earlier = ChildJvm.command(Release.last(CancelledOrders.class), CancelledOrders.class);

    try (ChildProcess owner = earlier.with(directory, url).start()) {
      assertThat(owner.awaitReady("outcome "))
          .isEqualTo("Undone[id=saga, why=cancelled: duplicate saga (by on-call)]");
      assertThat(owner.awaitReady("outcome "))
          .isEqualTo("Undone[id=tcc, why=cancelled: duplicate tcc (by support)]");

      owner.awaitReady("ready");
      try (var log = CancelledOrders.sharedLog(url);
          var replica = orders.share(log)) {
        replica.operator().cancel(RUNNING, "on-call", "duplicate");
        await().until(() -> replica.operator().show(RUNNING).orElseThrow().isEnded());
        assertThat(replica.outcome(RUNNING))
            .contains(new Outcome.Undone<>(RUNNING, "cancelled: duplicate (by on-call)"));
      }
    }
  }
}
