package io.quorate.saga;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.runtime.ReusedIdException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Definitions and instances change while sagas run. */
class ReleaseTest extends Running {

  private final CountDownLatch shipping = new CountDownLatch(1);
  private final CountDownLatch truck = new CountDownLatch(1);
  private final Step<String, Void> hold = undoable("hold");
  private final Step<String, Void> pay = steps.pivot("pay", (c, order) -> {});
  private final Step<String, Void> ship =
      steps.retriable(
          "ship",
          (c, order) -> {
            shipping.countDown();
            truck.await();
          });

  private Step<String, Void> undoable(String name) {
    return steps.compensatable(name, (c, order) -> {}, (c, order) -> {});
  }

  private void leaveShipping(SagaDefinition<String> saga) throws Exception {
    try (SagaCoordinator sagas = open(saga)) {
      sagas.run(saga, ID, "lamp", Duration.ZERO);
      shipping.await();
    }
    truck.countDown();
  }

  @Test
  void other_steps_under_the_same_version_leave_a_running_saga_alone() throws Exception {
    var before = saga(1, hold, pay, ship);
    leaveShipping(before);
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
    leaveShipping(saga(2, hold, ship));
    var old = saga(1, hold);
    SagaCoordinator sagas = open(old);
    assertThat(sagas.outcome(ID).orElseThrow())
        .isInstanceOf(Outcome.Pending.class)
        .asString()
        .contains("order v2");
    assertThat(sagas.run(old, ID, "lamp")).isInstanceOf(Outcome.Pending.class);
  }

  @Test
  void each_new_instance_works_at_once_and_takes_over_when_the_old_one_stops() throws Exception {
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
      until(next::holdsLog);
      old = next;
    }
  }

  @Test
  void a_second_saga_coordinator_is_refused_and_the_first_goes_on() throws Exception {
    var saga = saga(1, pay);
    JdbcTransactionLog log = log();
    SagaCoordinator first = opened(SagaCoordinator.open(log, saga));
    assertThatThrownBy(() -> SagaCoordinator.open(log, saga))
        .hasMessageContaining("one of each kind");
    assertThatThrownBy(() -> open(saga)).hasMessageContaining("one log object");
    assertThat(first.run(saga, ID, "lamp")).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void an_equal_input_in_other_bytes_is_the_same_start() throws Exception {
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
}
