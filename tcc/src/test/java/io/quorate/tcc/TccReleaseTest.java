package io.quorate.tcc;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.testkit.sim.SimTransactionLog;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests application upgrades that remove a participant or change its payload types. */
@Timeout(300)
class TccReleaseTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final TxId TRIP = new TxId("trip/1");
  private static final TccConfig NO_CLOSE_WAIT =
      TccConfig.defaults().withRuntime(RuntimeConfig.defaults().withCloseWait(Duration.ZERO));

  private final SimTransactionLog log = SimTransactionLog.on(InstantSource.system());
  private final FakeResource flights = FakeResource.named("flights", 200);

  record Seat(String row) {}

  private final Participant<Seat, Seat> retyped =
      Participant.named("flights", Seat.class, Seat.class).local(StubResource.with(seat -> seat));

  @Test
  void an_ended_transaction_keeps_its_outcome_without_its_participant_or_types() throws Exception {
    try (var tcc = TccCoordinator.open(log, flights.participant())) {
      tcc.run(TRIP, LONG, flights.with("LIS"));
    }
    log.persist(log.volatileAppends());

    try (var tcc = TccCoordinator.open(log, FakeResource.named("hotels", 90).participant())) {
      assertThat(tcc.outcome(TRIP)).containsInstanceOf(Outcome.Done.class);
    }
    try (var tcc = TccCoordinator.open(log, retyped)) {
      assertThat(tcc.run(TRIP, LONG, retyped.with(new Seat("7")))).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void a_transaction_with_unreadable_payloads_is_skipped_until_the_upgrade_is_reverted()
      throws Exception {
    CountDownLatch confirming = new CountDownLatch(1);
    flights.beforeEachCall(call -> {
      if (call.branch().phase() != Phase.CONFIRM) {
        return null;
      }
      confirming.countDown();
      TccCoordinatorTest.await(new CountDownLatch(1));
      return new InterruptedException();
    });
    try (var tcc = TccCoordinator.open(log, NO_CLOSE_WAIT, flights.participant())) {
      var unused = tcc.runAsync(TRIP, LONG, flights.with("LIS"));
      confirming.await();
    }

    try (var tcc = TccCoordinator.open(log, retyped)) {
      await().until(() -> !tcc.operator().setAside(null, 1).isEmpty());
      assertThat(tcc.operator().setAside(null, 1).getFirst().why()).contains("Seat");
    }

    flights.beforeEachCall(call -> null);
    try (var tcc = TccCoordinator.open(log, flights.participant())) {
      assertThat(tcc.run(TRIP, LONG, flights.with("LIS"))).isInstanceOf(Outcome.Done.class);
    }
  }
}
