package io.quorate.demo.order;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.TxEvent;
import io.quorate.core.tx.machine.TxObserver;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.demo.wire.Line;
import io.quorate.demo.wire.Order;
import io.quorate.demo.wire.StandingReply;
import io.quorate.demo.wire.Takeover;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.SagaTimeline;
import io.quorate.saga.Step;
import io.quorate.testkit.sim.SimTransactionLog;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which sagas {@link Activity} counts as taken over. In each test, one replica starts an
 * order and stops, and a second one continues it from the log.
 */
@Timeout(300)
@Tag("repeat")
final class ActivityTest {
  private static final TxId ID = new TxId("order-1");
  private static final long SMALL_CENTS = 100;
  private static final long LARGE_CENTS = 30_000;
  private static final Retry FOREVER =
      Retry.exponential(Duration.ofMillis(10), Duration.ofMillis(10));
  private static final Verdict PAID = new Verdict.Ok(new byte[0]);

  private final SimTransactionLog log = SimTransactionLog.on(InstantSource.system());
  private final Queue<Runnable> reads = new ConcurrentLinkedQueue<>();
  private volatile Verdict payment = PAID;

  private SagaDefinition<Order> saga = saga(FOREVER);

  private final Activity activity = new Activity(log, saga, reads::add);

  @AfterEach
  void close() {
    log.close();
  }

  private SagaDefinition<Order> saga(Retry retry) {
    Codec<byte[]> receipt = Codec.of("bytes", bytes -> bytes, bytes -> bytes);
    return SagaDefinition.named(
            "order", 1, Codec.of("protobuf", Order::toByteArray, Order::parseFrom))
        .then(PlaceOrder.APPROVAL)
        .then(
            Step.on(Order.class).retriableCall("pay", receipt, (it, order) -> payment).retry(retry))
        .build();
  }

  private SagaCoordinator replica(TxObserver observer) throws Exception {
    return SagaCoordinator.open(log, RuntimeConfig.defaults().withObserver(observer), saga);
  }

  private static Order order(long cents) {
    return Order.newBuilder()
        .addLines(Line.newBuilder().setQuantity(1).setCentsEach(cents))
        .build();
  }

  /** Lets the saga end before its history is read, as may happen with a slow reader. */
  private StandingReply statusAfterCompletion() {
    await().until(() -> log.head(ID).orElseThrow().status() == TxHead.Status.ENDED);
    assertThat(reads).as("resumed from the log").isNotEmpty();
    reads.forEach(Runnable::run);
    return activity.standing().build();
  }

  @Test
  void a_saga_that_waited_for_its_approval_is_not_counted_as_a_takeover() throws Exception {
    try (SagaCoordinator first = replica(event -> {})) {
      first.start(saga, ID, order(LARGE_CENTS));
      await().until(() -> log.head(ID).orElseThrow().due() != null);
    }
    try (SagaCoordinator second = replica(activity)) {
      second.signal(ID, PlaceOrder.APPROVAL, true);
      assertThat(statusAfterCompletion()).isEqualTo(StandingReply.getDefaultInstance());
    }
  }

  @Test
  void a_parked_saga_is_not_counted_as_a_takeover() throws Exception {
    saga = saga(FOREVER.attempts(1));
    payment = new Verdict.Unknown("no response");
    try (SagaCoordinator first = replica(event -> {})) {
      assertThat(first.run(saga, ID, order(SMALL_CENTS), Duration.ofMinutes(1)))
          .isInstanceOf(Outcome.Parked.class);
    }
    payment = PAID;
    try (SagaCoordinator second = replica(activity)) {
      second.operator().resolve(ID, new Resolution("pay", Resolution.Action.RETRY, "ann", "open"));
      assertThat(statusAfterCompletion()).isEqualTo(StandingReply.getDefaultInstance());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {SMALL_CENTS, LARGE_CENTS})
  void a_saga_that_its_owner_was_still_running_is_counted_as_a_takeover(long cents)
      throws Exception {
    payment = new Verdict.Unknown("no response");
    Queue<TxEvent> events = new ConcurrentLinkedQueue<>();
    try (SagaCoordinator first = replica(events::add)) {
      first.start(saga, ID, order(cents));
      if (cents == LARGE_CENTS) {
        first.signal(ID, PlaceOrder.APPROVAL, true);
      }
      await().until(() -> events.stream().anyMatch(TxEvent.RetryScheduled.class::isInstance));
    }
    payment = PAID;
    Instant lastEvent = new SagaTimeline().read(log.read(ID)).events().getLast().at();
    try (SagaCoordinator second = replica(activity)) {
      StandingReply standing = statusAfterCompletion();
      assertThat(second.outcome(ID)).containsInstanceOf(Outcome.Done.class);
      assertThat(standing.getRecovered()).isOne();
      assertThat(standing.getTakeoversList())
          .extracting(Takeover::getId, Takeover::getLastEventMillis)
          .containsExactly(tuple(ID.value(), lastEvent.toEpochMilli()));
    }
  }
}
