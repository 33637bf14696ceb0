package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The form that {@link StepContext#undoReason} guarantees for a refusal, and the errors that it
 * omits.
 */
class UndoReasonTest {
  private static final String SECRET = "Key (email)=(ann@example.com) already exists";

  private final List<String> reasons = new ArrayList<>();
  private final Steps<String> steps = Step.on(String.class);
  private final Step<String, Void> hold =
      steps.compensatable("hold", (call, card) -> {}, this::recordReason);
  private final Step<String, Void> charge =
      steps.compensatable("charge", UndoReasonTest::charge, this::recordReason);

  @Test
  void compensations_and_the_final_action_get_the_step_and_its_reason() {
    run(order().then(hold).then(steps.pivot("charge", UndoReasonTest::charge)));

    assertThat(reasons).containsExactly("charge refused: declined", "charge refused: declined");
  }

  @Test
  void an_item_is_named_by_its_list_and_index() {
    run(order().forEach("card", card -> List.of("valid", card), charge));

    assertThat(reasons).containsExactly("card/1 refused: declined", "card/1 refused: declined");
  }

  @Test
  void a_nested_step_has_its_full_name_inside_and_outside_its_saga() {
    var payment = SagaDefinition.named("payment", 1, String.class).then(hold).then(charge).build();

    run(order().nested("pay", payment, (call, card) -> card));

    assertThat(reasons)
        .containsExactly("pay/charge refused: declined", "pay/charge refused: declined");
  }

  @ParameterizedTest
  @CsvSource({
    "error, pay has no known outcome after 1 attempts",
    "failOn, pay refused: java.lang.IllegalArgumentException",
    "unsent, pay refused: rejected before it was sent"
  })
  void only_operators_read_the_error(String failure, String reason) {
    Step.Call<String> fails =
        (call, card) ->
            switch (failure) {
              case "error" -> throw new SQLException(SECRET);
              case "failOn" -> throw new IllegalArgumentException(SECRET);
              default -> Verdict.Unknown.notSent(SECRET);
            };
    var pay =
        steps
            .compensatableCall(
                "pay", Codec.bytes(), fails, (call, card, paid) -> new Verdict.Ok(new byte[0]))
            .retry(Retry.never())
            .retryWindow(Duration.ZERO)
            .failOn(IllegalArgumentException.class);
    var approval = steps.await("approval", String.class, Duration.ofDays(1));
    var saga = order().then(hold).then(pay).then(approval).onEnd(this::recordReason).build();
    TxId id = new TxId("order/1");
    try (var sagas = TestSagas.open(saga)) {
      var undone = new Outcome.Undone<>(id, reason);

      assertThat(sagas.run(saga, id, "valid")).isEqualTo(undone);
      assertThat(sagas.coordinator().runAsync(saga, id, "valid").join()).isEqualTo(undone);
      assertThat(sagas.outcome(id)).isEqualTo(undone);
      assertThat(sagas.coordinator().cancel(id, "too late").join().outcome()).isEqualTo(undone);
      assertThat(reasons).containsExactly(reason, reason);
      assertThatThrownBy(() -> sagas.signal(id, approval, "yes"))
          .hasMessage("saga order/1: signal approval: the saga is undone: " + reason);
      assertThat(sagas.coordinator().operator().show(id).orElseThrow().standing().outcome())
          .asString()
          .contains(reason, SECRET);
    }
  }

  private static SagaBuilder<String> order() {
    return SagaDefinition.named("order", 1, String.class);
  }

  private static void charge(StepContext call, String card) {
    if (card.equals("expired")) {
      throw new Refusal("declined");
    }
  }

  private void recordReason(StepContext call, String card) {
    reasons.add(call.undoReason().orElseThrow());
  }

  private void run(SagaBuilder<String> builder) {
    var saga = builder.onEnd(this::recordReason).build();
    try (var sagas = TestSagas.open(saga)) {
      sagas.run(saga, new TxId("order/1"), "expired");
    }
  }
}
