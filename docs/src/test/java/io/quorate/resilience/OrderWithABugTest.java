package io.quorate.resilience;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.retry.Retry;
import io.quorate.core.time.Ticker;
import io.quorate.core.time.Timers;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import io.quorate.saga.Steps;
import io.quorate.saga.TestSagas;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sagas with default retries call a quiet service through a default policy. This test is in the
 * policy's package to give it the sagas' virtual clock.
 */
final class OrderWithABugTest {
  private static final int SEEDS = 20;

  /** Calls take no virtual time, so none of their timeouts can expire. */
  private static final Timers NO_TIMEOUTS =
      new Timers() {
        @Override
        public Timer after(Duration delay, Runnable task) {
          return () -> {};
        }

        @Override
        public void close() {}
      };

  /** Ends each backoff at once, on another thread. */
  private static final Timers NO_BACKOFF =
      new Timers() {
        @Override
        public Timer after(Duration delay, Runnable task) {
          Thread.startVirtualThread(task);
          return () -> {};
        }

        @Override
        public void close() {}
      };

  /** A shop whose service fails the given operations of the given orders. */
  private static final class Shop implements AutoCloseable {
    final List<TxId> orders = new ArrayList<>();
    final List<PolicyEvent.Type> events = new ArrayList<>();
    final TestSagas sagas;
    boolean isAsync;
    private final SagaDefinition<String> saga;
    private final Policy policy;
    private final BiPredicate<String, String> fails;

    Shop(long seed, BiPredicate<String, String> fails) {
      this(seed, fails, hold -> hold);
    }

    Shop(long seed, BiPredicate<String, String> fails, UnaryOperator<Step<String, Void>> tuned) {
      this.fails = fails;
      Steps<String> steps = Step.on(String.class);
      saga =
          SagaDefinition.named("order", 1, String.class)
              .then(tuned.apply(steps.compensatable("hold", call("hold"), call("release"))))
              .then(steps.pivot("charge", call("charge")))
              .then(steps.retriable("ship", call("ship")))
              .build();
      sagas = TestSagas.open(saga);
      Instant start = sagas.now();
      Ticker ticker = () -> Duration.between(start, sagas.now()).toNanos();
      var environment =
          new Environment(
              "service",
              ticker,
              NO_BACKOFF,
              CallWatch.ordered(ticker, NO_TIMEOUTS),
              Runnable::run,
              new SplittableRandom(seed)::nextLong);
      policy = new Policy(new PolicyRuntime(environment, PolicyConfig.defaults(), null, null));
      policy.onEvent(event -> events.add(event.type()));
    }

    private Step.Work<String> call(String operation) {
      return (StepContext step, String order) -> {
        if (isAsync) {
          policy
              .idempotent()
              .callAsync(() ->
                  fails.test(operation, order)
                      ? CompletableFuture.<String>failedFuture(new IOException("HTTP 500"))
                      : CompletableFuture.completedFuture(order))
              .toCompletableFuture()
              .join();
        } else {
          policy.call(() -> {
            if (fails.test(operation, order)) {
              throw new IllegalStateException("HTTP 500");
            }
            return order;
          });
        }
      };
    }

    TxId order(String id, String item) {
      sagas.run(saga, new TxId(id), item);
      return new TxId(id);
    }

    /** Places an order every 10 s. */
    void trade(long seed, Duration time) {
      for (long left = time.toSeconds(); left > 0; left -= 10) {
        orders.add(order(seed + "/" + orders.size(), "lamp"));
        sagas.advance(ofSeconds(10));
      }
    }

    List<Outcome<?>> unfinished() {
      return orders.stream()
          .<Outcome<?>>map(sagas::outcome)
          .filter(outcome -> !(outcome instanceof Outcome.Done))
          .toList();
    }

    @Override
    public void close() {
      sagas.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"hold", "hold release", "charge", "ship"})
  void an_order_with_a_bug_costs_no_healthy_order(String operations) {
    for (long seed = 0; seed < SEEDS; seed++) {
      try (Shop shop =
          new Shop(
              seed, (operation, item) -> item.equals("bug") && operations.contains(operation))) {
        TxId bad = shop.order("bad/" + seed, "bug");
        shop.trade(seed, ofMinutes(10));
        shop.sagas.advance(ofHours(2));

        assertThat(shop.unfinished()).as("seed %d", seed).isEmpty();
        assertThat(shop.events).as("seed %d", seed).isEmpty();
        assertThat(shop.sagas.outcome(bad))
            .isInstanceOf(operations.equals("hold") ? Outcome.Undone.class : Outcome.Parked.class);
      }
    }
  }

  @Test
  void the_policys_own_retries_on_other_threads_do_not_open_the_breaker_either() {
    for (long seed = 0; seed < SEEDS; seed++) {
      try (Shop shop =
          new Shop(seed, (operation, item) -> item.equals("bug") && operation.equals("charge"))) {
        shop.isAsync = true;
        shop.order("bad/" + seed, "bug");
        shop.trade(seed, ofMinutes(10));

        assertThat(shop.unfinished()).as("seed %d", seed).isEmpty();
        assertThat(shop.events).as("seed %d", seed).doesNotContain(PolicyEvent.Type.BREAKER_OPENED);
      }
    }
  }

  @Test
  void an_outage_still_opens_the_circuit_breaker_and_parks_no_order() {
    for (long seed = 0; seed < SEEDS; seed++) {
      AtomicBoolean isDown = new AtomicBoolean(true);
      try (Shop shop = new Shop(seed, (operation, item) -> isDown.get())) {
        shop.trade(seed, ofMinutes(10));
        assertThat(shop.events).as("seed %d", seed).contains(PolicyEvent.Type.BREAKER_OPENED);
        isDown.set(false);
        shop.trade(seed, ofMinutes(2));
        shop.sagas.advance(ofMinutes(2));

        assertThat(shop.unfinished())
            .as("seed %d", seed)
            .allMatch(Outcome.Undone.class::isInstance);
        assertThat(shop.sagas.outcome(shop.orders.getLast())).isInstanceOf(Outcome.Done.class);
      }
    }
  }

  @Test
  void the_circuit_breaker_saves_the_attempts_of_an_explicit_retry_policy() {
    Retry retry = Retry.exponential(ofMillis(50), ofSeconds(5)).attempts(180);
    for (long seed = 0; seed < SEEDS; seed++) {
      AtomicBoolean isDown = new AtomicBoolean(true);
      try (Shop shop = new Shop(seed, (operation, item) -> isDown.get(), s -> s.retry(retry))) {
        shop.trade(seed, ofSeconds(10));
        shop.sagas.advance(ofMinutes(15));
        assertThat(shop.events).as("seed %d", seed).contains(PolicyEvent.Type.BREAKER_OPENED);
        isDown.set(false);
        shop.sagas.advance(ofMinutes(5));

        assertThat(shop.unfinished()).as("seed %d", seed).isEmpty();
      }
    }
  }

  @Test
  void errors_for_40_seconds_undo_no_order() {
    for (long seed = 0; seed < SEEDS; seed++) {
      AtomicBoolean isDown = new AtomicBoolean(true);
      try (Shop shop = new Shop(seed, (operation, item) -> isDown.get())) {
        shop.trade(seed, ofSeconds(40));
        isDown.set(false);
        shop.trade(seed, ofMinutes(2));

        assertThat(shop.unfinished()).as("seed %d", seed).isEmpty();
      }
    }
  }
}
