package io.quorate.tcc;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.commitment.Terms;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.file.FileLogConfig;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.ResolutionRefusedException;
import io.quorate.core.wal.WalConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions whose confirm or cancel never succeeds. */
@Timeout(120)
final class FailingBranchTest {
  private static final TxId ID = new TxId("order/1");
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path directory;

  private final CountDownLatch repeated = new CountDownLatch(2);

  private Participant<String, String> stock(boolean holds) {
    return Participant.named("stock", String.class, String.class)
        .calls((ref, item) -> {
          if (ref.phase() == Phase.TRY) {
            return holds ? new Verdict.Ok(new byte[0]) : new Verdict.Unknown("timeout");
          }
          repeated.countDown();
          throw new IllegalStateException("no such article");
        })
        .on(new Terms(TIMEOUT, Retry.never(), Retry.forever()))
        .asking();
  }

  private FileTransactionLog open() throws Exception {
    return FileTransactionLog.open(
        directory, FileLogConfig.defaults().withWal(WalConfig.defaults().segmentBytes(1 << 20)));
  }

  @ParameterizedTest
  @CsvSource({"true, TAKE_AS_DONE, TAKE_AS_UNDONE", "false, TAKE_AS_UNDONE, TAKE_AS_DONE"})
  void an_operator_ends_it_as_decided_and_a_repeat_with_another_timeout_gets_that_outcome(
      boolean holds, Resolution.Action right, Resolution.Action wrong) throws Exception {
    var stock = stock(holds);
    try (var log = open();
        var tcc = TccCoordinator.open(log, stock)) {
      var first = tcc.runAsync(ID, TIMEOUT, stock.with("sofa"));
      repeated.await();

      assertThatThrownBy(() ->
              tcc.operator().resolve(ID, new Resolution("stock", wrong, "operator", "by hand")))
          .isInstanceOf(ResolutionRefusedException.class);
      tcc.operator().resolve(ID, new Resolution("stock", right, "operator", "by hand"));

      assertThat(first.get()).isInstanceOf(holds ? Outcome.Done.class : Outcome.Undone.class);
      assertThat(tcc.run(ID, TIMEOUT.minusSeconds(2), stock.with("sofa")))
          .hasSameClassAs(first.get());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_confirm_takes_effect_after_a_repair_unless_its_branch_was_resolved_first(
      boolean isResolvedFirst) throws Exception {
    var isBroken = new AtomicBoolean(true);
    var sold = new AtomicInteger();
    var stock =
        Participant.named("stock", String.class, String.class)
            .calls((ref, item) -> {
              if (ref.phase() == Phase.CONFIRM) {
                repeated.countDown();
                if (isBroken.get()) {
                  throw new IllegalStateException("no such article");
                }
                sold.incrementAndGet();
              }
              return new Verdict.Ok(new byte[0]);
            });
    try (var log = open()) {
      try (var tcc = TccCoordinator.open(log, stock)) {
        tcc.runAsync(ID, TIMEOUT, stock.with("sofa"));
        repeated.await();
        if (isResolvedFirst) {
          tcc.operator()
              .resolve(
                  ID, new Resolution("stock", Resolution.Action.TAKE_AS_DONE, "ann", "by hand"));
        }
      } // Closing waits for late calls.

      isBroken.set(false);
      try (var tcc = TccCoordinator.open(log, stock)) {
        await().until(() -> tcc.operator().unfinished(1).isEmpty());
        assertThat(tcc.outcome(ID)).containsInstanceOf(Outcome.Done.class);
      }
    }

    // Selling by hand would therefore sell twice, unless the branch was resolved first.
    assertThat(sold).hasValue(isResolvedFirst ? 0 : 1);
  }

  @Test
  void a_long_outage_leaves_a_short_history_from_which_a_restart_continues() throws Exception {
    var outage = new Outage();
    try (var log = open();
        var tcc = TccCoordinator.open(log, outage.stock)) {
      var unused = tcc.runAsync(ID, TIMEOUT, outage.stock.with("sofa"));
      outage.awaitCalls(200);
    }
    int attempts = outage.calls.size();
    outage.calls.clear();

    try (var log = open();
        var tcc = TccCoordinator.open(log, outage.stock)) {
      outage.awaitCalls(1);
      outage.isRepaired = true;

      assertThat(tcc.run(ID, TIMEOUT, outage.stock.with("sofa"))).isInstanceOf(Outcome.Done.class);
      assertThat(outage.calls.getFirst().attempt()).isBetween(129, attempts + 1);
      assertThat(log.read(ID)).hasSizeLessThan(50);
    }
  }

  @Test
  void a_leased_transaction_is_fsynced_before_it_is_reported_as_pending() throws Exception {
    var stock = stock(false);
    try (var log = open();
        var tcc =
            TccCoordinator.open(log, TccConfig.defaults().leased(Duration.ofHours(1)), stock)) {
      Thread.currentThread().interrupt();
      Outcome<?> outcome = tcc.run(ID, TIMEOUT, stock.with("sofa"));

      assertThat(Thread.interrupted()).isTrue();
      assertThat(outcome).isInstanceOf(Outcome.Pending.class);
      assertThat(log.read(ID))
          .extracting(LogRecord::force)
          .startsWith(LogRecord.Force.LAZY)
          .contains(LogRecord.Force.FORCED);
    }
  }
}
