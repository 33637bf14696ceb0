package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.Resolution.Action;
import io.quorate.core.tx.remote.BranchReply;
import io.quorate.harness.Postgres;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Follows the runbook's advice for guarded steps that are parked while their requests are queued.
 */
@Tag("integration")
@Timeout(300)
final class LateCallsTest {
  private static final TxId ID = new TxId("7");
  private static final Retry THRICE = Retry.forever().attempts(3);

  enum Repair {
    RETRY,
    RESTORE_THE_CONSUMER,
    /** The queue is drained, but its replies are lost. The operator then finds the work done. */
    WAIT_AND_RESOLVE_MANUALLY
  }

  private final Steps<String> steps = Step.on(String.class);
  private final Queue<BranchRef> requests = new ConcurrentLinkedQueue<>();
  private final Wallets wallets = new Wallets(Postgres.shared().newDatabase(), Barrier.postgres());

  LateCallsTest() throws SQLException {}

  @ParameterizedTest
  @EnumSource
  void a_parked_pivot_charges_once(Repair repair) throws Exception {
    var charge =
        steps.pivotRequest("charge", Void.class, (call, order) -> requests.add(call.branch()));
    var saga =
        SagaDefinition.named("order", 1, String.class).then(charge.guarded().retry(THRICE)).build();
    try (TestSagas sagas = TestSagas.open(saga)) {
      sagas.run(saga, ID, "lamp");

      repair(sagas, repair, Action.TAKE_AS_DONE);

      assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Done.class);
      assertThat(wallets.bookings("7")).containsExactly(40);
    }
  }

  @ParameterizedTest
  @EnumSource
  void a_parked_refund_refunds_once(Repair repair) throws Exception {
    var charge =
        steps.request(
            "charge",
            Void.class,
            (call, order) -> requests.add(call.branch()),
            (call, order, result) -> requests.add(call.branch()));
    var saga =
        SagaDefinition.named("order", 1, String.class)
            .then(charge.guarded().undoRetry(THRICE))
            .then(steps.await("approval", String.class, Duration.ofHours(1)))
            .build();
    try (TestSagas sagas = TestSagas.open(saga)) {
      sagas.run(saga, ID, "lamp");
      consume(sagas, /* replies= */ true);

      repair(sagas, repair, Action.TAKE_AS_UNDONE);

      assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Undone.class);
      assertThat(wallets.bookings("7")).containsExactly(40, -40);
    }
  }

  private void repair(TestSagas sagas, Repair repair, Action manual) throws Exception {
    sagas.advance(Duration.ofDays(1));
    assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Parked.class);
    assertThat(requests).hasSize(3);

    switch (repair) {
      case RETRY -> resolve(sagas, Action.RETRY);
      case RESTORE_THE_CONSUMER -> {}
      case WAIT_AND_RESOLVE_MANUALLY -> {
        consume(sagas, /* replies= */ false);
        resolve(sagas, manual);
      }
    }
    consume(sagas, /* replies= */ true);
  }

  private static void resolve(TestSagas sagas, Action action) throws Exception {
    sagas.coordinator().operator().resolve(ID, new Resolution("charge", action, "ann", "runbook"));
    sagas.advance(Duration.ZERO);
  }

  private void consume(TestSagas sagas, boolean replies) {
    while (!requests.isEmpty()) {
      BranchRef request = requests.remove();
      BranchReply reply = BranchReply.of(request, () -> wallets.handle(request, 40));
      if (replies) {
        sagas.coordinator().reply(reply);
        sagas.advance(Duration.ZERO);
      }
    }
  }
}
