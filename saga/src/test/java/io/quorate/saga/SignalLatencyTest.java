package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.time.Ticker;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.runtime.RuntimeConfig;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Prints how soon a signal through another replica starts the next step, with default settings. */
@Tag("long")
class SignalLatencyTest extends LongRunning {
  private static final int SAGAS = 1_000;
  private static final Duration PACE = Duration.ofMillis(10);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void every_signal_arrives_and_no_timer_fires_early(boolean isWithinTransaction) throws Exception {
    Map<TxId, Long> sentNanos = new ConcurrentHashMap<>();
    Queue<Long> delays = new ConcurrentLinkedQueue<>();
    var next =
        steps.pivot(
            "next",
            (c, input) ->
                delays.add(Ticker.system().nanos() - requireNonNull(sentNanos.get(c.tx()))));
    var order =
        saga(
            1,
            approval,
            next,
            steps.sleep("pause", Duration.ofSeconds(isWithinTransaction ? 1 : 3)));
    Replicas replicas = opened(new Replicas(server()));
    var first = replicas.start(RuntimeConfig.defaults(), order);
    var second = replicas.start(RuntimeConfig.defaults(), order);

    // Each signal follows its start immediately, which is the worst case: the first replica still
    // owns the saga.
    List<Future<?>> senders = new ArrayList<>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < SAGAS; i++) {
        TxId id = replicas.id("order-" + i);
        first.sagas().start(order, id, "lamp");
        sentNanos.put(id, Ticker.system().nanos());
        senders.add(threads.submit(() -> send(second.sagas(), id, isWithinTransaction)));
        Thread.sleep(PACE);
      }
    }
    for (Future<?> sender : senders) {
      sender.get();
    }
    await().until(() -> first.sagas().operator().unfinished(1).isEmpty());

    List<Long> millis = delays.stream().map(TimeUnit.NANOSECONDS::toMillis).sorted().toList();
    System.out.printf(
        "%s to next step: p50 %d ms, p99 %d ms, max %d ms%n",
        isWithinTransaction ? "signalWithin" : "signal",
        millis.get(SAGAS / 2),
        millis.get(SAGAS * 99 / 100),
        millis.getLast());
    assertThat(millis).hasSize(SAGAS);
    for (TxId id : sentNanos.keySet()) {
      Instant timer = requireNonNull(first.log().read(id).reversed().get(1).due());
      assertThat(first.log().head(id).orElseThrow().changedAt()).isAfterOrEqualTo(timer);
    }
  }

  private TxId send(SagaCoordinator sagas, TxId id, boolean isWithinTransaction)
      throws SQLException {
    if (isWithinTransaction) {
      try (Connection connection = server().getConnection()) {
        connection.setAutoCommit(false);
        sagas.signalWithin(id, approval, "yes", connection);
        connection.commit();
      }
    } else {
      sagas.signal(id, approval, "yes");
    }
    return id;
  }
}
