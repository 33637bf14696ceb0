package io.quorate.saga;

import static io.quorate.saga.Shop.ORDER;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.log.file.FileLogConfig;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.core.wal.WalConfig;
import io.quorate.testkit.sim.SimTransactionLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests poison sagas: those whose call keeps crashing the process, or whose result can never be
 * stored. Both are parked for an operator.
 */
class PoisonTest extends Running {
  private final Shop shop = new Shop();
  private final AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
  private final SimTransactionLog log = SimTransactionLog.on(now::get);
  private final RuntimeConfig config = QUICK.withOwner("orders").withEvictAfter(Duration.ZERO);
  private final AtomicInteger calls = new AtomicInteger();
  private final AtomicInteger compensations = new AtomicInteger();
  private final SagaDefinition<String> hanging =
      saga(
          1,
          steps.compensatable(
              "render",
              (c, order) -> {
                calls.incrementAndGet();
                new CountDownLatch(1).await();
              },
              (c, order) -> compensations.incrementAndGet()));

  /** Lets backoffs pass until the step is called again or parked. */
  private void awaitCall(int number) {
    await()
        .until(() -> {
          now.updateAndGet(time -> time.plusSeconds(1));
          return calls.get() == number || isParked();
        });
  }

  private boolean isParked() {
    return log.head(ID).filter(head -> head.status() == TxHead.Status.PARKED).isPresent();
  }

  @Test
  void a_call_that_is_in_flight_at_every_crash_is_parked_and_not_compensated() throws Exception {
    SagaCoordinator sagas = opened(SagaCoordinator.open(log, config, hanging));
    sagas.run(hanging, ID, "a million lines", Duration.ZERO);

    for (int generation = 1; !isParked(); generation++) {
      awaitCall(generation);
      // The takeover fences the predecessor, which like a crashed one writes nothing more.
      sagas = opened(SagaCoordinator.open(log, config, hanging));
    }

    assertThat(calls).hasValue(8);
    assertThat(compensations).hasValue(0);
    assertThat(sagas.outcome(ID).orElseThrow()).asString().contains("keeps stopping");
  }

  @Test
  void a_long_call_that_deployments_keep_interrupting_is_not_parked() throws Exception {
    RuntimeConfig patient = config.withCallGrace(Duration.ofMinutes(1));
    for (int generation = 1; generation <= 12; generation++) {
      try (var sagas = SagaCoordinator.open(log, patient, hanging)) {
        if (generation == 1) {
          sagas.run(hanging, ID, "a long report", Duration.ZERO);
        }
        awaitCall(generation);
      }
    }

    assertThat(calls).hasValue(12);
  }

  @ParameterizedTest
  @ValueSource(strings = {"authorize", "~hold"})
  void crashes_cause_growing_backoffs_and_use_up_no_attempt(String call) {
    var saga = SagaDriver.begin(shop.sequential(), ORDER).perform("hold");
    if (call.equals("~hold")) {
      saga.reply("authorize", SagaDriver.NO);
    }
    assertThat(saga.crash(/* keepLazy= */ false).written())
        .as("one crash costs no write")
        .isEmpty();
    assertThat(saga.crashRepeatedly().written()).containsExactly("STEP");

    for (long seconds = 1; seconds <= 16; seconds *= 2) {
      assertThat(saga.crash(/* keepLazy= */ false).calls()).isEmpty();
      assertThat(Duration.between(saga.now(), saga.wakeAt()))
          .isBetween(Duration.ofMillis(500 * seconds), Duration.ofSeconds(seconds));
      assertThat(saga.reload().wait("the backoff").call(call).ref().attempt()).isEqualTo(1);
    }

    assertThat(saga.crash(/* keepLazy= */ false).reported(Outcome.Parked.class).branch())
        .isEqualTo(call.replace("~", ""));
    saga.resolve(call.replace("~", ""), Resolution.Action.RETRY);
    assertThat(saga.calls()).containsExactly(call);
  }

  @Test
  void any_response_resets_the_count_and_a_crash_during_the_backoff_does_not_raise_it() {
    var saga =
        SagaDriver.begin(shop.sequential(), ORDER).crashRepeatedly().crash(/* keepLazy= */ true);
    Instant due = saga.wakeAt();
    for (int i = 0; i < 10; i++) {
      assertThat(saga.crash(/* keepLazy= */ true).wakeAt()).isEqualTo(due);
    }

    saga.wait("the backoff").reply("hold", new Verdict.Ongoing(Duration.ofSeconds(1)));

    assertThat(saga.crash(/* keepLazy= */ false).calls()).containsExactly("hold");
    assertThat(saga.written()).isEmpty();
  }

  static Stream<Step<String, ?>> unstorable() {
    Steps<String> steps = Step.on(String.class);
    Codec<String> oneWay =
        Codec.of(
            "one-way",
            text -> new byte[1],
            bytes -> {
              throw new IOException("no decoder");
            });
    return Stream.of(
        steps.pivot("large", byte[].class, (c, order) -> new byte[StepCalls.RESULT_BYTES_MAX + 1]),
        steps.retriable("huge", byte[].class, (c, order) -> new byte[Codec.BYTES_MAX + 1]),
        steps
            .compensatable("surrogate", String.class, (c, order) -> "\ud800", (c, order, was) -> {})
            .failOn(RuntimeException.class),
        steps.pivot("one-way", oneWay, (c, order) -> order));
  }

  @ParameterizedTest
  @MethodSource("unstorable")
  void a_result_that_can_never_be_stored_parks_its_step_after_one_call(Step<String, ?> step) {
    var saga = SagaDriver.begin(saga(1, step), "lamp").perform(step.name());

    assertThat(saga.reported(Outcome.Parked.class).why()).startsWith("the result cannot be stored");
  }

  @Test
  void a_result_beyond_the_limit_of_the_log_parks_its_step_too(@TempDir Path directory)
      throws Exception {
    var large =
        saga(
            1,
            steps.pivot(
                "sign", byte[].class, (c, order) -> new byte[calls.incrementAndGet() << 20]));
    WalConfig wal = WalConfig.defaults().recordBytesMax(256 << 10).segmentBytes(1 << 20);

    try (var files = FileTransactionLog.open(directory, FileLogConfig.defaults().withWal(wal));
        var sagas = SagaCoordinator.open(files, large)) {
      assertThat(sagas.run(large, ID, "lease"))
          .asString()
          .contains("Parked", "branch=sign", "recordBytesMax");
    }

    assertThat(calls).hasValue(1);
  }
}
