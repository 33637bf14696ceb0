package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.machine.RequestRefusedException;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.runtime.ReusedIdException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests signals. In setups with two instances, one starts the saga and the other sends the signal.
 */
@Tag("integration")
class SignalTest extends LongRunning {
  private final SagaDefinition<String> order = saga(1, hold, approval, pay);

  private Connection transaction() throws SQLException {
    Connection connection = opened(source().getConnection());
    connection.setAutoCommit(false);
    return connection;
  }

  @ParameterizedTest
  @EnumSource
  void an_early_signal_is_kept_and_does_not_disturb_the_running_step(Setup setup) throws Exception {
    CountDownLatch proceed = new CountDownLatch(1);
    start(
        setup,
        saga(
            1,
            steps.pivot(
                "slow",
                (c, input) -> {
                  calls.add("slow");
                  proceed.await();
                }),
            approval));

    sender().signal(ID, approval, "yes");
    proceed.countDown();

    assertThat(awaitResult(approval)).contains("yes");
    assertThat(calls).containsExactly("slow");
  }

  @ParameterizedTest
  @EnumSource
  void no_signal_is_lost_while_its_saga_starts_or_is_released(Setup setup) throws Exception {
    deploy(setup, order);
    List<TxId> ids = IntStream.range(0, 20).mapToObj(i -> new TxId("order/" + i)).toList();
    for (TxId id : ids.subList(0, 10)) {
      owner().start(order, id, "lamp");
      sender().signal(id, approval, "yes");
    }
    for (TxId id : ids.subList(10, 20)) {
      var unused = owner().runAsync(order, id, "lamp");
      owner().signal(id, approval, "yes");
    }

    for (TxId id : ids) {
      assertThat(awaitOutcome(id)).isInstanceOf(Outcome.Done.class);
    }
    assertThat(calls).hasSize(40);
  }

  @ParameterizedTest
  @EnumSource
  void a_signal_reaches_a_saga_that_is_being_taken_over(Setup setup) throws Exception {
    AtomicBoolean hangs = new AtomicBoolean(true);
    var saga =
        saga(
            1,
            steps.pivot(
                "slow", (c, input) -> new CountDownLatch(hangs.getAndSet(false) ? 1 : 0).await()),
            approval);
    start(setup, saga);
    await().until(() -> !hangs.get());

    if (owner().equals(sender())) {
      restart(saga);
    } else {
      owner().close();
    }
    sender().signal(ID, approval, "yes");

    assertThat(awaitResult(approval)).contains("yes");
  }

  @ParameterizedTest
  @EnumSource
  void a_race_between_a_signal_and_a_timeout_has_one_winner_that_the_sender_sees(Setup setup)
      throws Exception {
    deploy(setup, order);
    for (int i = 0; i < 8; i++) {
      TxId id = new TxId("order/" + i);
      owner().start(order, id, "lamp");
      awaitWaiting(id);

      // Only the owner's clock moves, so that the sender's does not decide the race.
      var signal = CompletableFuture.runAsync(() -> sender().signal(id, approval, "yes"));
      offsetNanos[0].addAndGet(FORTNIGHT.plusDays(1).toNanos());
      owner().nudge();

      if (awaitOutcome(id) instanceof Outcome.Done) {
        signal.join();
      } else {
        assertThatThrownBy(signal::join).hasMessageContaining("timed out");
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void a_race_between_a_signal_and_a_cancellation_has_one_winner_that_both_callers_see(Setup setup)
      throws Exception {
    deploy(setup, order);
    for (int i = 0; i < 8; i++) {
      TxId id = new TxId("order/" + i);
      owner().start(order, id, "lamp");
      awaitWaiting(id);
      SagaCoordinator active = sender().holdsLog() ? sender() : owner();

      var signal = CompletableFuture.runAsync(() -> active.signal(id, approval, "yes"));
      Standing cancelled = owner().cancel(id, "changed plans").join();

      if (cancelled.direction() == Outcome.Direction.BACKWARD) {
        assertThatThrownBy(signal::join).hasMessageContaining("changed plans");
        assertThat(awaitOutcome(id)).isInstanceOf(Outcome.Undone.class);
      } else {
        signal.join();
        assertThat(awaitOutcome(id)).isInstanceOf(Outcome.Done.class);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void after_the_end_an_equal_signal_succeeds_and_another_is_refused(Setup setup) throws Exception {
    start(setup, order);
    sender().signal(ID, approval, "yes");
    assertRefused("no", "different value");
    assertThat(awaitResult(approval)).contains("yes");
    advance(FORTNIGHT);

    sender().signal(ID, approval, "yes");

    assertRefused("no", "different value");
    assertThat(calls).containsExactly("hold", "pay");
  }

  @ParameterizedTest
  @EnumSource
  void invalid_signals_and_starts_change_nothing(Setup setup) throws Exception {
    start(setup, order);

    assertThatThrownBy(() -> sender().signal(new TxId("other"), approval, "yes"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("other");
    assertThatThrownBy(() -> sender().signal(ID, approval.at("pay"), "yes"))
        .hasMessageContaining("the steps that await a signal are [approval]");
    assertThatThrownBy(() -> sender().signal(ID, approval, "x".repeat(2 << 20)))
        .hasMessageContaining("1048576");
    assertThatThrownBy(
            () -> owner().operator().signal(ID, "approval", new byte[] {-1}, "support", "T-1"))
        .hasMessageContaining("cannot be decoded");
    assertThatThrownBy(() -> sender().start(order, ID, "sofa"))
        .isInstanceOf(ReusedIdException.class);
    sender().start(order, ID, "lamp");

    owner().operator().signal(ID, "approval", approval.codec().encode("yes"), "support", "T-1");
    assertThat(awaitResult(approval)).contains("yes");
  }

  @ParameterizedTest
  @EnumSource(names = "FILE", mode = EnumSource.Mode.EXCLUDE)
  void a_signal_is_committed_or_rolled_back_with_its_transaction(Setup setup) throws Exception {
    start(setup, order);
    Connection connection = transaction();

    sender().signalWithin(ID, approval, "no", connection);
    connection.rollback();
    sender().signalWithin(ID, approval, "yes", connection);
    sender().signalWithin(ID, approval, "yes", connection);
    assertThatThrownBy(() -> sender().signalWithin(ID, approval, "no", connection))
        .isInstanceOf(RequestRefusedException.class);
    connection.commit();

    assertThat(awaitResult(approval)).contains("yes");
  }

  @ParameterizedTest
  @EnumSource(names = "FILE", mode = EnumSource.Mode.EXCLUDE)
  void one_transaction_starts_and_signals_a_saga(Setup setup) throws Exception {
    deploy(setup, order);
    Connection connection = transaction();

    sender().startWithin(order, ID, "lamp", connection);
    sender().signalWithin(ID, approval, "yes", connection);
    connection.commit();

    assertThat(awaitResult(approval)).contains("yes");
  }

  @ParameterizedTest
  @EnumSource(names = "FILE", mode = EnumSource.Mode.EXCLUDE)
  void a_timeout_waits_for_a_signal_whose_transaction_is_still_open(Setup setup) throws Exception {
    start(setup, order);
    awaitWaiting(ID);
    Connection connection = transaction();
    sender().signalWithin(ID, approval, "yes", connection);
    TxId later = new TxId("later");
    owner().start(order, later, "lamp");
    awaitWaiting(later);

    advance(FORTNIGHT);
    assertThat(awaitOutcome(later)).isInstanceOf(Outcome.Undone.class);
    connection.commit();

    assertThat(awaitResult(approval)).contains("yes");
  }

  @ParameterizedTest
  @EnumSource(names = "FILE", mode = EnumSource.Mode.EXCLUDE)
  void a_purged_id_does_not_inherit_the_signal(Setup setup) throws Exception {
    start(setup, order);
    sender().signal(ID, approval, "first");
    awaitOutcome(ID);
    restart(order);
    advance(Duration.ofDays(365));
    assertThat(((JdbcTransactionLog) ownersLog()).purge(10)).isOne();

    owner().start(order, ID, "lamp");
    sender().signal(ID, approval, "second");

    assertThat(awaitResult(approval)).contains("second");
  }

  @Test
  void only_definitions_that_receive_messages_need_the_table() throws Exception {
    var log = log();
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("drop table tx_signal");
    }

    assertThatThrownBy(() -> SagaCoordinator.open(log, order))
        .isInstanceOf(LogUnavailableException.class)
        .hasMessageContaining("h2-signals.sql");
    var plain = saga(1, steps.sleep("pause", Duration.ofMillis(1)), pay);
    assertThat(opened(SagaCoordinator.open(log, plain)).run(plain, ID, "lamp"))
        .isInstanceOf(Outcome.Done.class);
  }
}
