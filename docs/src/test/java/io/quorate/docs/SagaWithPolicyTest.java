package io.quorate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.TxEvent;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.resilience.Policy;
import io.quorate.resilience.PolicyConfig;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.testkit.sim.SimTransactionLog;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A saga whose step calls a healthy service through a policy. */
@Timeout(300)
class SagaWithPolicyTest {
  private static final int ORDERS = 60;

  @Test
  @Tag("integration")
  void orders_beyond_the_concurrency_limit_wait_and_none_is_undone() throws Exception {
    Policy payments =
        Policy.of(
            "payments",
            PolicyConfig.builder()
                .limitMin(20)
                .limitMax(20)
                .timeout(Duration.ofMinutes(2))
                .attemptTimeout(Duration.ofMinutes(2))
                .build());
    // The service is slow until some order has been rejected more often than it has attempts.
    CountDownLatch rejections = new CountDownLatch(4 * ORDERS);
    AtomicInteger holds = new AtomicInteger();
    Callable<Integer> hold =
        () -> {
          rejections.await();
          return holds.incrementAndGet();
        };
    var step =
        Step.on(String.class)
            .compensatable(
                "hold", Integer.class, (c, order) -> payments.call(hold), (c, order, held) -> {})
            .timeout(Duration.ofMinutes(2));
    var saga = SagaDefinition.named("order", 1, String.class).then(step).build();
    RuntimeConfig config =
        RuntimeConfig.defaults()
            .withObserver(event -> {
              if (event instanceof TxEvent.Answered answered
                  && answered.verdict() instanceof Verdict.Unknown) {
                rejections.countDown();
              }
            });

    try (var log = SimTransactionLog.on(InstantSource.system());
        var sagas = SagaCoordinator.open(log, config, saga)) {
      var outcomes =
          IntStream.range(0, ORDERS)
              .mapToObj(i -> sagas.runAsync(saga, new TxId("order/" + i), "lamp"))
              .toList();

      assertThat(outcomes).allMatch(outcome -> outcome.join() instanceof Outcome.Done);
    }
    assertThat(holds).hasValue(ORDERS);
  }
}
