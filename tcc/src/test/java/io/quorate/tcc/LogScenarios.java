package io.quorate.tcc;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.runtime.RuntimeConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests recovery after a coordinator restart. Subclasses provide the log. */
@Timeout(300)
abstract class LogScenarios {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final TxId DECIDED = new TxId("decided");
  private static final TxId OPEN = new TxId("open");

  /** Opens the same underlying log on every call. */
  abstract TransactionLog openLog() throws Exception;

  @Test
  void recovery_confirms_committed_transactions_and_cancels_undecided_ones() throws Exception {
    FakeResource flights = FakeResource.named("flights", 200);
    FakeResource hotels = FakeResource.named("hotels", 90);
    TccConfig config =
        TccConfig.defaults()
            .withOutcomeWait(Duration.ZERO)
            .withRuntime(
                RuntimeConfig.defaults()
                    .withOwner("trips")
                    .withCallGrace(LONG)
                    .withCloseWait(Duration.ZERO));
    Participant<String, Long> unreliable =
        flights.participant().on(io.quorate.core.tx.commitment.Terms.defaults());
    CountDownLatch decided = new CountDownLatch(1);
    CountDownLatch tryStarted = new CountDownLatch(1);
    flights.beforeEachCall(call -> {
      if (call.branch().phase() == Phase.CONFIRM) {
        decided.countDown();
        return new IOException("away");
      }
      return null;
    });
    try (var log = openLog();
        var first = TccCoordinator.open(log, config, unreliable, hotels.participant())) {
      var unused = first.runAsync(DECIDED, LONG, unreliable.with("LIS"), hotels.with("Avenida"));
      decided.await();
      hotels.beforeEachCall(call -> {
        // Block only the undecided transaction: the other one's confirm may still arrive here.
        if (call.tx().equals(OPEN)) {
          tryStarted.countDown();
          TccCoordinatorTest.await(new CountDownLatch(1));
        }
        return null;
      });
      var unusedToo = first.runAsync(OPEN, LONG, unreliable.with("LIS"), hotels.with("Avenida"));
      tryStarted.await();
    }
    flights.beforeEachCall(call -> null);
    hotels.beforeEachCall(call -> null);
    try (var log = openLog();
        var next = TccCoordinator.open(log, unreliable, hotels.participant())) {
      assertThat(next.run(DECIDED, LONG, unreliable.with("LIS"), hotels.with("Avenida")))
          .isInstanceOf(Outcome.Done.class);
      assertThat(next.run(OPEN, LONG, unreliable.with("LIS"), hotels.with("Avenida")))
          .isEqualTo(new Outcome.Undone<>(OPEN, "its coordinator stopped before it was decided"));
      // The END record is written lazily, and may reach the log after the call has returned.
      await().until(() -> next.operator().unfinished(10).isEmpty());
    }
    assertThat(flights.confirmed()).containsExactly("decided#flights");
    assertThat(hotels.confirmed()).containsExactly("decided#hotels");
    assertThat(flights.held()).isEmpty();
    assertThat(hotels.held()).isEmpty();
  }

  @Test
  void a_transaction_is_quarantined_while_its_participant_is_not_registered() throws Exception {
    FakeResource flights = FakeResource.named("flights", 200);
    FakeResource hotels = FakeResource.named("hotels", 90);
    CountDownLatch decided = new CountDownLatch(1);
    flights.beforeEachCall(call -> {
      if (call.branch().phase() == Phase.CONFIRM) {
        decided.countDown();
        TccCoordinatorTest.await(new CountDownLatch(1));
      }
      return null;
    });
    TccConfig config =
        TccConfig.defaults().withRuntime(RuntimeConfig.defaults().withCloseWait(Duration.ZERO));
    try (var log = openLog();
        var first = TccCoordinator.open(log, config, flights.participant())) {
      var unused = first.runAsync(DECIDED, LONG, flights.with("LIS"));
      decided.await();
    }
    flights.beforeEachCall(call -> null);
    try (var log = openLog();
        var second = TccCoordinator.open(log, hotels.participant())) {
      assertThat(second.run(OPEN, LONG, hotels.with("x"))).isInstanceOf(Outcome.Done.class);
      await().until(() -> !second.operator().setAside(null, 10).isEmpty());
      assertThat(second.operator().setAside(null, 10).getFirst().why())
          .contains("participant flights is not registered", "[hotels]");
    }
    try (var log = openLog();
        var third = TccCoordinator.open(log, flights.participant(), hotels.participant())) {
      assertThat(third.run(DECIDED, LONG, flights.with("LIS"))).isInstanceOf(Outcome.Done.class);
    }
  }
}
