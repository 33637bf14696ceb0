package io.quorate.tcc;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.commitment.Terms;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.testkit.sim.SimTransactionLog;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the recovery of a large backlog of unfinished transactions after an outage. */
@Timeout(300)
@Tag("repeat")
class RecoveryBacklogTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final int IN_DOUBT = 600;
  private static final int CONCURRENCY = 16;

  private final FakeResource flights = FakeResource.named("flights", 200);
  private final Participant<String, Long> retrying = flights.participant().on(Terms.defaults());
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicInteger peakInFlight = new AtomicInteger();

  private static TccConfig config() {
    return TccConfig.defaults()
        .withRuntime(
            RuntimeConfig.defaults()
                .withOwner("trips")
                .withRecoveriesMax(CONCURRENCY)
                .withPollInterval(Duration.ofMillis(1))
                .withCloseWait(Duration.ZERO));
  }

  @Test
  void recovery_limits_its_concurrency_and_is_not_blocked_by_a_failing_transaction()
      throws Exception {
    var log = SimTransactionLog.on(InstantSource.system());
    CountDownLatch decided = new CountDownLatch(IN_DOUBT);
    flights.beforeEachCall(call -> {
      if (call.branch().phase() == Phase.CONFIRM) {
        decided.countDown();
        TccCoordinatorTest.await(new CountDownLatch(1));
        return new IOException("interrupted");
      }
      return null;
    });
    try (var first = TccCoordinator.open(log, config(), retrying)) {
      for (int i = 0; i < IN_DOUBT; i++) {
        var unused = first.runAsync(new TxId("trip/" + i), LONG, retrying.with("LIS"));
      }
      decided.await();
    }
    TxId poisoned = new TxId("trip/0");
    AtomicBoolean hasFailed = new AtomicBoolean();
    flights.beforeEachCall(call -> {
      if (call.tx().equals(poisoned) && hasFailed.getAndSet(true)) {
        // A retry holds no recovery slot, so it does not count against the limit.
        return new IOException("never");
      }
      peakInFlight.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
      Thread.onSpinWait();
      inFlight.decrementAndGet();
      return call.tx().equals(poisoned) ? new IOException("never") : null;
    });
    try (var next = log.openAnother();
        var second = TccCoordinator.open(next, config(), retrying)) {
      for (int i = 1; i < IN_DOUBT; i++) {
        TxId id = new TxId("trip/" + i);
        await().until(() -> second.outcome(id).orElseThrow() instanceof Outcome.Done);
      }
      assertThat(second.operator().unfinished(10))
          .extracting(head -> head.tx())
          .containsExactly(poisoned);
      assertThat(flights.confirmed()).hasSize(IN_DOUBT - 1);
      assertThat(peakInFlight.get()).as("calls at the same time").isLessThanOrEqualTo(CONCURRENCY);
    }
  }
}
