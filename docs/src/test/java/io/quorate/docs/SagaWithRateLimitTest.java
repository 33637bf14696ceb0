package io.quorate.docs;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.resilience.RateLimiter;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import io.quorate.saga.TestSagas;
import io.quorate.testkit.sim.SimTransactionLog;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the guide's recipe for a batch whose provider accepts 20 requests per second. */
@Tag("integration")
@Timeout(300)
class SagaWithRateLimitTest {
  private static final int BILLS = 300;

  /** Rejects requests above its rate. Its burst covers the calls that a stall can bunch up. */
  private static final class Provider {
    final RateLimiter quota = RateLimiter.of(20, ofSeconds(1), 5);
    final AtomicInteger rejected = new AtomicInteger();
    final AtomicInteger received = new AtomicInteger();
    final AtomicInteger inFlight = new AtomicInteger();
    final AtomicInteger inFlightMax = new AtomicInteger();
    final Map<String, Integer> calls = new ConcurrentHashMap<>();
    final List<String> charged = new CopyOnWriteArrayList<>();
    volatile int failuresPerBill;

    void send(String key) throws Exception {
      if (!quota.tryAcquire("shop")) {
        rejected.incrementAndGet();
        throw new IOException("429 Too Many Requests: " + key);
      }
      inFlightMax.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
      try {
        // The first responses are slow, so that a third call would overlap them.
        if (received.incrementAndGet() <= 2) {
          Thread.sleep(ofMillis(500));
        }
      } finally {
        inFlight.decrementAndGet();
      }
    }

    void charge(StepContext call, String bill) throws Exception {
      if (calls.merge(bill, 1, Integer::sum) <= failuresPerBill) {
        throw new IOException("500 Internal Server Error: " + bill);
      }
      send(call.key() + " " + bill);
      charged.add(bill);
    }

    void refund(StepContext call, String bill) throws Exception {
      send(call.actionKey() + " " + bill);
    }
  }

  private final Provider provider = new Provider();

  // #region batch-rate-limit
  RateLimiter limiter = RateLimiter.of(20, ofSeconds(1), 1);

  Step.Work<String> limited(Step.Work<String> request) {
    return (call, bill) -> {
      for (var d = limiter.decide("pay", 1); !d.isAllowed(); d = limiter.decide("pay", 1)) {
        Thread.sleep(d.retryAfter());
      }
      request.run(call, bill);
    };
  }

  Retry anHour = Retry.forever().attempts(180);
  Step<String, Void> pay =
      Step.on(String.class)
          .compensatable("pay", limited(provider::charge), limited(provider::refund))
          .retry(anHour)
          .atMost(2);

  // #endregion

  @Test
  void a_batch_stays_within_the_rate_limit_and_no_bill_is_undone() throws Exception {
    var saga = SagaDefinition.named("billing", 1, String.class).then(pay).build();
    List<? extends Outcome<?>> outcomes;
    try (var log = SimTransactionLog.on(InstantSource.system());
        var sagas = SagaCoordinator.open(log, saga)) {
      var started =
          IntStream.range(0, BILLS)
              .mapToObj(i -> sagas.runAsync(saga, new TxId("bill/" + i), "customer " + i))
              .toList();
      outcomes = started.stream().map(CompletableFuture::join).toList();
    }

    long undone = outcomes.stream().filter(Outcome.Undone.class::isInstance).count();
    System.out.printf(
        "rate limit: %d of %d undone, %d requests rejected%n",
        undone, BILLS, provider.rejected.get());
    assertThat(undone).isZero();
    assertThat(outcomes).hasOnlyElementsOfType(Outcome.Done.class);
    assertThat(provider.rejected).hasValue(0);
    assertThat(provider.inFlightMax).hasValueBetween(1, 2);
  }

  @Test
  void every_bill_is_done_although_its_first_five_calls_fail() {
    provider.failuresPerBill = 5;
    var saga = SagaDefinition.named("billing", 1, String.class).then(pay).build();
    var bills = IntStream.range(0, 10).mapToObj(i -> "bill/" + i).toList();
    try (var test = TestSagas.open(saga)) {
      bills.forEach(bill -> test.run(saga, new TxId(bill), bill));
      test.advance(ofMinutes(5));

      assertThat(bills.stream().map(bill -> test.outcome(new TxId(bill))))
          .hasOnlyElementsOfType(Outcome.Done.class);
    }
    assertThat(provider.charged).containsExactlyInAnyOrderElementsOf(bills);
  }
}
