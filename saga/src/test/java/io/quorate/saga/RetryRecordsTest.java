package io.quorate.saga;

import static io.quorate.core.tx.machine.Resolution.Action.TAKE_AS_DONE;
import static io.quorate.saga.SagaDriver.LOST;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A log that lives in memory gets few records from a long outage. */
final class RetryRecordsTest {
  private final Step<String, Void> pay = Step.on(String.class).pivot("pay", (call, order) -> {});

  private static SagaDriver<String> begin(Step<String, ?> step) {
    return SagaDriver.begin(Running.saga(1, step), "lamp");
  }

  /** Fails the next attempts, and returns the numbers of those that were recorded. */
  private static List<Integer> fail(SagaDriver<String> saga, int attempts) {
    List<Integer> recorded = new ArrayList<>();
    for (int i = 0; i < attempts; i++) {
      if (saga.calls().isEmpty()) {
        saga.wait("the backoff");
      }
      int attempt = saga.call("pay").ref().attempt();
      if (!saga.reply("pay", LOST).written().isEmpty()) {
        recorded.add(attempt);
      }
    }
    return recorded;
  }

  @Test
  void a_default_policy_records_32_attempts_and_then_every_power_of_two() {
    SagaDriver<String> saga = begin(pay);

    assertThat(fail(saga, 32)).hasSize(32);
    assertThat(saga.last().due()).as("the saga is not evicted").isNull();
    assertThat(fail(saga, 100)).containsExactly(64, 128);
  }

  @Test
  void an_explicit_policy_records_every_attempt() {
    SagaDriver<String> saga = begin(pay.retry(Retry.forever().attempts(100)));

    assertThat(fail(saga, 70)).isEqualTo(IntStream.rangeClosed(1, 70).boxed().toList());
    assertThat(saga.last().due()).isNotNull();
  }

  @Test
  void a_restart_continues_and_the_step_is_parked_after_its_hour() {
    SagaDriver<String> saga = begin(pay);
    Instant began = saga.now();
    fail(saga, 50);

    saga.crash(true);
    while (saga.reported() == null) {
      fail(saga, 1);
    }

    saga.reported(Outcome.Parked.class);
    assertThat(Duration.between(began, saga.now()).toMinutes()).isEqualTo(60);
  }

  @Test
  void an_operator_can_resolve_the_step_after_an_unrecorded_attempt() {
    SagaDriver<String> saga = begin(pay);
    fail(saga, 50);

    saga.resolve("pay", TAKE_AS_DONE).reported(Outcome.Done.class);
  }
}
