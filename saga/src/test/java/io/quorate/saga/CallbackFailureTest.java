package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import io.quorate.core.tx.runtime.RuntimeConfig;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Whatever a callback throws affects only its saga, and repeats no finished step. */
@ParameterizedClass(name = "failure {index}")
@MethodSource("failures")
class CallbackFailureTest {
  private static final TxId ID = new TxId("order/1");

  private final Throwable failure;
  private final Steps<String> steps = Step.on(String.class);
  private final AtomicInteger charges = new AtomicInteger();
  private final Step<String, Void> charge =
      steps.pivot("charge", (call, order) -> charges.incrementAndGet());
  private final Step<String, Void> ship = steps.retriable("ship", (call, order) -> {});
  private final SagaBuilder<String> order = SagaDefinition.named("order", 1, String.class);

  CallbackFailureTest(Throwable failure) {
    this.failure = failure;
  }

  static Stream<Throwable> failures() {
    return Stream.of(
        new IllegalStateException("broken"),
        new NoClassDefFoundError("broken"),
        new IOException("broken"),
        new Throwable("broken"),
        new RuntimeException() {
          @Override
          public String getMessage() {
            throw new UnsupportedOperationException();
          }
        });
  }

  /** Throws without declaring it, as Kotlin code can. */
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private <T, X extends Throwable> T fail() throws X {
    throw (X) failure;
  }

  private void assertParks(SagaBuilder<String> builder) {
    SagaDefinition<String> saga = builder.build();
    try (TestSagas sagas = TestSagas.open(saga)) {
      sagas.run(saga, ID, "lamp");
      sagas.advance(Duration.ofHours(1));

      assertThat(sagas.outcome(ID))
          .isInstanceOf(Outcome.Parked.class)
          .asString()
          .contains("broken");
      assertThat(charges).hasValue(1);
    }
  }

  private void assertRejectsTheStart(SagaBuilder<String> builder) {
    SagaDefinition<String> saga = builder.build();
    try (TestSagas sagas = TestSagas.open(saga)) {
      assertThatThrownBy(() -> sagas.run(saga, ID, "lamp"))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("broken");
      assertThat(sagas.coordinator().outcome(ID)).isEmpty();
      assertThat(charges).hasValue(0);
    }
  }

  @Test
  void a_failing_condition_parks_its_step() {
    assertParks(order.then(charge).then(ship.when((call, input) -> fail())));
  }

  @Test
  void a_lock_name_that_fails_after_the_start_parks_its_step() {
    var hold =
        steps.compensatable(
            "hold", (call, input) -> charges.incrementAndGet(), (call, input) -> {});
    assertParks(order.then(hold).then(charge.lock(input -> charges.get() == 0 ? input : fail())));
  }

  @Test
  void a_failing_result_encoder_parks_its_step() {
    Codec<Integer> codec = Codec.of("count", value -> fail(), bytes -> 1);
    assertParks(
        order.then(steps.pivot("charge", codec, (call, input) -> charges.incrementAndGet())));
  }

  @Test
  void a_failing_result_decoder_parks_its_step() {
    Codec<Integer> codec = Codec.of("count", value -> new byte[1], bytes -> fail());
    assertParks(
        order.then(steps.pivot("charge", codec, (call, input) -> charges.incrementAndGet())));
  }

  @Test
  void a_failing_tag_function_rejects_the_start() {
    assertRejectsTheStart(order.tag("customer", input -> fail()).then(charge));
  }

  @Test
  void a_failing_lock_name_function_rejects_the_start() {
    assertRejectsTheStart(order.then(charge.lock(input -> fail())));
  }

  @Test
  void a_failing_list_function_rejects_the_start() {
    assertRejectsTheStart(order.then(charge).forEach("parcels", input -> fail(), ship));
  }

  @Test
  void a_failing_migration_leaves_the_history_unchanged() {
    var saga = SagaDriver.begin(order.then(charge).build(), "lamp");
    var migration =
        Migration.<String>from(1)
            .keep("charge")
            .input(Codec.string(), Codec.string(), input -> fail());
    var next =
        SagaDefinition.named("order", 2, String.class).then(charge).migrate(migration).build();

    assertThatThrownBy(() -> saga.crash(/* keepLazy= */ true, next))
        .hasCauseInstanceOf(UnreadableHistoryException.class);
    assertThat(saga.history()).containsExactly("BEGIN");
  }

  @Test
  void a_failing_observer_does_not_affect_the_saga() throws Exception {
    SagaDefinition<String> saga = order.then(charge).then(ship).build();
    RuntimeConfig config = RuntimeConfig.defaults().withObserver(event -> fail());
    try (var sagas = SagaCoordinator.open(new MemoryLog(() -> Instant.EPOCH), config, saga)) {
      assertThat(sagas.run(saga, ID, "lamp")).isInstanceOf(Outcome.Done.class);
      assertThat(charges).hasValue(1);
    }
  }
}
