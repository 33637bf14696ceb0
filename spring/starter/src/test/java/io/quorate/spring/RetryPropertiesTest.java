package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.TestSagas;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** How the properties of a step combine with its default, which retries for a time. */
class RetryPropertiesTest {
  private final AtomicInteger failedCalls = new AtomicInteger();

  /** The input names the call that always fails. */
  private final SagaDefinition<String> order =
      SagaDefinition.named("order", 1, String.class)
          .then(Step.on(String.class).compensatable("reserve", work("reserve"), work("release")))
          .then(Step.on(String.class).pivot("charge", work("charge")))
          .build();

  private Step.Work<String> work(String name) {
    return (call, failing) -> {
      if (failing.equals(name)) {
        failedCalls.incrementAndGet();
        throw new IOException("unavailable");
      }
      if (name.equals("charge")) {
        throw new Refusal("declined");
      }
    };
  }

  private void start(String failing, String property, BiConsumer<Sagas, TestSagas> test) {
    new ApplicationContextRunner()
        .withUserConfiguration(TestSagasConfiguration.class)
        .withBean(SagaDefinition.class, () -> order)
        .withPropertyValues("quorate.sagas.order.steps." + property)
        .run(context -> {
          context.getBean(Sagas.class).start(order, "7", failing);
          test.accept(context.getBean(Sagas.class), context.getBean(TestSagas.class));
        });
  }

  @ParameterizedTest
  @CsvSource({
    "reserve, reserve.attempts=3, 3, Undone",
    "charge, charge.attempts=30, 30, Parked",
    "release, reserve.undo-attempts=2, 2, Parked"
  })
  void a_number_of_attempts_replaces_the_time(
      String failing, String property, int calls, String outcome) {
    start(
        failing,
        property,
        (sagas, clock) -> {
          clock.advance(Duration.ofHours(2));
          assertThat(failedCalls).hasValue(calls);
          assertThat(sagas.outcome("7").orElseThrow().getClass().getSimpleName())
              .isEqualTo(outcome);
        });
  }

  @ParameterizedTest
  @CsvSource({
    "reserve, reserve.undo-attempts=1, PT55S, PT15S",
    "reserve, reserve.timeout=10s, PT55S, PT15S",
    "reserve, reserve.retry-window=1s, PT55S, PT15S",
    "reserve, reserve.at-most=4, PT55S, PT15S",
    "charge, charge.timeout=10s, PT59M, PT3M",
    "release, reserve.attempts=1, PT59M, PT3M"
  })
  void any_other_property_keeps_the_time(
      String failing, String property, Duration retried, Duration rest) {
    start(
        failing,
        property,
        (sagas, clock) -> {
          clock.advance(retried);
          assertThat(sagas.outcome("7")).containsInstanceOf(Outcome.Pending.class);
          clock.advance(rest);
          assertThat(sagas.outcome("7").orElseThrow()).isNotInstanceOf(Outcome.Pending.class);
        });
  }
}
