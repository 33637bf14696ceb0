package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.runtime.ReusedIdException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests deployments that change a definition or replace an instance while sagas are running. */
class ReleaseTest extends Running {

  private final CountDownLatch shipping = new CountDownLatch(1);
  private final CountDownLatch resumeShipping = new CountDownLatch(1);
  private final Step<String, Void> hold = undoable("hold");
  private final Step<String, Void> pay = steps.pivot("pay", (c, order) -> {});
  private final Step<String, Void> ship =
      steps.retriable(
          "ship",
          (c, order) -> {
            shipping.countDown();
            resumeShipping.await();
          });

  private Step<String, Void> undoable(String name) {
    return steps.compensatable(name, (c, order) -> {}, (c, order) -> {});
  }

  private void stopWhileShipping(SagaDefinition<String> saga) throws Exception {
    try (SagaCoordinator sagas = open(saga)) {
      sagas.run(saga, ID, "lamp", Duration.ZERO);
      shipping.await();
    }
    resumeShipping.countDown();
  }

  @Test
  void a_running_saga_is_skipped_if_its_steps_change_without_a_new_version() throws Exception {
    var before = saga(1, hold, pay, ship);
    stopWhileShipping(before);
    var changes =
        Map.of(
            "check is new",
            saga(1, hold, undoable("check"), pay, ship),
            "ship is gone",
            saga(1, hold, pay),
            "pay was pivot",
            saga(1, hold, undoable("pay"), ship),
            "with a lock",
            saga(1, hold.lock(order -> order), pay, ship));
    for (var change : changes.entrySet()) {
      try (SagaCoordinator sagas = open(change.getValue())) {
        assertThat(sagas.run(change.getValue(), ID, "lamp")).asString().contains(change.getKey());
      }
    }
    try (SagaCoordinator sagas = open(before)) {
      assertThat(sagas.run(before, ID, "lamp")).isInstanceOf(Outcome.Done.class);
    }
    assertThat(open(saga(1, pay)).outcome(ID)).containsInstanceOf(Outcome.Done.class);
  }

  @Test
  void a_saga_of_a_release_that_was_rolled_back_is_pending() throws Exception {
    stopWhileShipping(saga(2, hold, ship));
    var old = saga(1, hold);
    SagaCoordinator sagas = open(old);
    assertThat(sagas.outcome(ID).orElseThrow())
        .isInstanceOf(Outcome.Pending.class)
        .asString()
        .contains("order v2");
    assertThat(sagas.run(old, ID, "lamp")).isInstanceOf(Outcome.Pending.class);
  }

  @Test
  void a_new_instance_accepts_starts_immediately_and_takes_over_when_the_old_one_stops()
      throws Exception {
    var saga = saga(1, hold, pay);
    SagaCoordinator old = open(saga);
    for (int release = 0; release < 3; release++) {
      TxId id = new TxId("order/" + release);
      SagaCoordinator next = opened(SagaCoordinator.join(log(), QUICK, saga));
      assertThat(next.run(saga, id, "lamp")).isInstanceOf(Outcome.Done.class);
      assertThatThrownBy(() -> next.run(saga, id, "desk")).isInstanceOf(ReusedIdException.class);
      assertThatThrownBy(next::operator).hasMessageContaining("standby");
      assertThat(next.isRunning()).isTrue();
      assertThat(old.holdsLog()).isTrue();
      old.close();
      await().until(next::holdsLog);
      old = next;
    }
  }

  @Test
  void a_second_saga_coordinator_is_rejected_and_the_first_keeps_running() throws Exception {
    var saga = saga(1, pay);
    JdbcTransactionLog log = log();
    SagaCoordinator first = opened(SagaCoordinator.open(log, saga));
    assertThatThrownBy(() -> SagaCoordinator.open(log, saga))
        .hasMessageContaining("one of each kind");
    assertThatThrownBy(() -> open(saga)).hasMessageContaining("one log object");
    assertThat(first.run(saga, ID, "lamp")).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void an_equal_input_with_a_different_encoding_is_a_repeated_start() throws Exception {
    AtomicInteger nonce = new AtomicInteger();
    Codec<String> salted =
        Codec.of(
            "salted",
            text -> (nonce.incrementAndGet() + ":" + text).getBytes(UTF_8),
            bytes -> new String(bytes, UTF_8).split(":", 2)[1]);
    var saga = SagaDefinition.named("order", 1, salted).then(pay).build();
    SagaCoordinator sagas = open(saga);
    assertThat(sagas.run(saga, ID, "lamp")).isInstanceOf(Outcome.Done.class);
    assertThat(sagas.run(saga, ID, "lamp")).isInstanceOf(Outcome.Done.class);
    assertThatThrownBy(() -> sagas.run(saga, ID, "desk")).isInstanceOf(ReusedIdException.class);
  }

  record Hold(String shelf) {}

  record HoldWithSite(String shelf, String site) {}

  @Test
  void an_ended_saga_keeps_its_outcome_whatever_is_deployed() throws Exception {
    TxId declined = new TxId("order/declined");
    var first =
        saga(
            1,
            hold,
            steps.pivot(
                "pay",
                (c, order) -> {
                  if (order.equals("sofa")) {
                    throw new Refusal("declined");
                  }
                }));
    try (SagaCoordinator sagas = open(first)) {
      sagas.run(first, ID, "lamp");
      sagas.run(first, declined, "sofa");
    }
    var typed = Step.on(Hold.class).pivot("other", (c, order) -> {});
    var retyped = SagaDefinition.named("order", 1, Hold.class).then(typed).build();
    var renamed = SagaDefinition.named("invoice", 1, String.class).then(pay).build();

    for (var release : List.of(saga(2, pay, ship), retyped, renamed)) {
      try (SagaCoordinator sagas = open(release)) {
        assertThat(sagas.outcome(ID)).containsInstanceOf(Outcome.Done.class);
        assertThat(sagas.outcome(declined))
            .contains(new Outcome.Undone<>(declined, "pay refused: declined"));
        assertThat(sagas.operator().show(ID).orElseThrow().standing().branches())
            .extracting(Standing.Branch::name)
            .containsExactly("hold", "pay");
        assertThat(sagas.cancel(ID, "too late").get().outcome()).isInstanceOf(Outcome.Done.class);
      }
    }
    try (SagaCoordinator sagas = open(retyped)) {
      assertThat(sagas.run(retyped, ID, new Hold("lamp"))).isInstanceOf(Outcome.Done.class);
    }
    var second = saga(2, pay, ship);
    SagaCoordinator sagas = open(second);
    assertThat(sagas.run(second, ID, "lamp")).isInstanceOf(Outcome.Done.class);
    assertThatThrownBy(() -> sagas.run(second, ID, "desk")).isInstanceOf(ReusedIdException.class);
    assertThat(shipping.getCount()).isEqualTo(1);
  }

  private <R> SagaDefinition<String> holding(Class<R> type, R held) {
    var typed = steps.compensatable("hold", type, (c, order) -> held, (c, order, was) -> {});
    return saga(1, typed, ship);
  }

  @Test
  void a_saga_with_an_unreadable_result_is_skipped_until_the_release_is_reverted()
      throws Exception {
    var before = holding(Hold.class, new Hold("A7"));
    stopWhileShipping(before);

    try (SagaCoordinator sagas = open(holding(HoldWithSite.class, new HoldWithSite("A7", "N")))) {
      await().until(() -> !sagas.operator().setAside(null, 1).isEmpty());
      assertThat(sagas.operator().setAside(null, 1).getFirst().why())
          .contains("the result of hold cannot be read", "site");
    }

    assertThat(open(before).run(before, ID, "lamp")).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void a_step_that_no_longer_returns_a_result_ignores_the_stored_one() {
    var before =
        saga(1, steps.compensatable("hold", String.class, (c, o) -> "A7", (c, o, was) -> {}), pay);

    var saga =
        SagaDriver.begin(before, "lamp")
            .perform("hold")
            .crash(/* keepLazy= */ true, saga(1, hold, pay));

    saga.reply("pay", SagaDriver.NO).perform("~hold").reported(Outcome.Undone.class);
  }
}
