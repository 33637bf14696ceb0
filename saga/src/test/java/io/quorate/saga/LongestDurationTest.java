package io.quorate.saga;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.retry.Retry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How long a saga can stay open, and options that are set from outside. */
final class LongestDurationTest {
  private final Steps<String> steps = Step.on(String.class);
  private final SagaBuilder<String> saga = SagaDefinition.named("order", 1, String.class);
  private final Step<String, Void> hold =
      steps
          .compensatable("hold", (call, input) -> {}, (call, input) -> {})
          .retryWindow(Duration.ZERO)
          .timeout(ofSeconds(10))
          .retry(Retry.exponential(ofSeconds(1), ofSeconds(1)).attempts(3))
          .undoRetry(Retry.never());

  @Test
  void sequential_waits_add_up_and_parallel_ones_do_not() {
    saga.allOf(steps.sleep("a", ofDays(2)), steps.sleep("b", ofDays(3)))
        .then(steps.await("c", String.class, ofDays(14)));

    assertThat(saga.build().longestDuration()).isEqualTo(ofDays(17));
    assertThat(saga.deadline(ofDays(5)).build().longestDuration()).isEqualTo(ofDays(5));
  }

  @Test
  void attempts_backoffs_and_the_compensation_count() {
    assertThat(saga.then(hold).build().longestDuration()).isEqualTo(ofSeconds(3 * 10 + 2 + 10));
  }

  @Test
  void options_reach_the_items_of_a_list_and_the_final_action() {
    SagaDefinition<String> original =
        saga.forEach("line", List::of, hold).onEnd((call, input) -> {}).build();

    SagaDefinition<String> changed =
        original
            .withOptions("line", step -> step.timeout(ofSeconds(20)))
            .withOptions("@end", step -> step.retryWindow(step.retryWindow().plusSeconds(1)));

    assertThat(changed.longestDuration().minus(original.longestDuration()))
        .isEqualTo(ofSeconds(41));
    assertThat(changed.shape().outline()).isEqualTo(original.shape().outline());
  }
}
