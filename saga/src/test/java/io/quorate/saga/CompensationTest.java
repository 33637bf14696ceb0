package io.quorate.saga;

import static io.quorate.saga.SagaDriver.LOST;
import static io.quorate.saga.SagaDriver.NO;
import static io.quorate.saga.Shop.ORDER;
import static java.time.Duration.ofHours;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.ResolutionRefusedException;
import org.junit.jupiter.api.Test;

/**
 * Tests which steps a rollback compensates and in what order, and how an operator resolves a parked
 * saga, which has stopped retrying.
 */
class CompensationTest {
  private final Shop shop = new Shop();

  @Test
  void a_refusal_compensates_only_the_completed_steps_in_reverse_order() {
    SagaDriver<Shop.Order> saga = SagaDriver.begin(shop.sequential(), ORDER);
    saga.perform("hold").perform("authorize").reply("capture", NO);
    assertThat(saga.written()).containsExactly("DECIDE");
    assertThat(saga.calls())
        .as("the refused pivot is not compensated")
        .containsExactly("~authorize");
    saga.perform("~authorize");
    assertThat(saga.calls()).containsExactly("~hold");
    saga.perform("~hold");
    assertThat(shop.effects)
        .containsExactly("hold apple", "authorize 500", "void 500", "release shelf of apple");
    assertThat(saga.reported())
        .isEqualTo(new Outcome.Undone<byte[]>(SagaDriver.TX, "capture refused: no"));
  }

  @Test
  void business_exceptions_and_refusals_are_not_retried() {
    SagaDriver<Shop.Order> declined =
        SagaDriver.begin(shop.sequential(), new Shop.Order("o", "apple", 5_000)).perform("hold");
    declined.perform("authorize");
    assertThat(declined.calls()).containsExactly("~hold");

    SagaDriver<Shop.Order> soldOut =
        SagaDriver.begin(shop.sequential(), new Shop.Order("o", "none", 5));
    soldOut.perform("hold");
    assertThat(soldOut.reported())
        .isEqualTo(new Outcome.Undone<byte[]>(SagaDriver.TX, "hold refused: out of stock"));
    assertThat(soldOut.history()).containsExactly("BEGIN", "END");
  }

  @Test
  void a_step_without_a_known_outcome_is_undone_with_an_empty_result() {
    SagaDriver<Shop.Order> saga = SagaDriver.begin(shop.sequential(), ORDER);
    saga.reply("hold", LOST).wait("retry").reply("hold", LOST).wait("retry").reply("hold", LOST);
    assertThat(saga.calls()).containsExactly("~hold");
    saga.perform("~hold");
    assertThat(shop.effects).containsExactly("release nothing");
    assertThat(saga.reported(Outcome.Undone.class).why())
        .isEqualTo("hold has no known outcome after 3 attempts: lost");
  }

  @Test
  void a_step_in_flight_when_another_fails_is_awaited_and_undone_with_what_it_returned() {
    SagaDriver<Shop.Order> saga = SagaDriver.begin(shop.placeOrder(), ORDER).reply("authorize", NO);
    assertThat(saga.calls()).as("compensation waits for the action").containsExactly("hold");
    saga.perform("hold");
    assertThat(saga.calls()).containsExactly("~hold");
    saga.perform("~hold");
    assertThat(shop.effects).containsExactly("hold apple", "release shelf of apple");
    assertThat(saga.reported()).isInstanceOf(Outcome.Undone.class);
  }

  @Test
  void a_step_in_flight_that_refuses_late_leaves_nothing_to_undo() {
    SagaDriver<Shop.Order> saga =
        SagaDriver.begin(shop.placeOrder(), ORDER).reply("authorize", NO).reply("hold", NO);
    assertThat(saga.calls()).isEmpty();
    assertThat(saga.reported()).isInstanceOf(Outcome.Undone.class);
  }

  @Test
  void a_step_whose_response_is_lost_during_the_rollback_is_compensated() {
    SagaDriver<Shop.Order> saga =
        SagaDriver.begin(shop.placeOrder(), ORDER).reply("authorize", NO).reply("hold", LOST);
    assertThat(saga.calls()).containsExactly("~hold");
    saga.perform("~hold");
    assertThat(shop.effects).containsExactly("release nothing");
  }

  @Test
  void a_step_that_is_refused_after_an_unknown_outcome_is_still_compensated() {
    SagaDriver<Shop.Order> saga = SagaDriver.begin(shop.sequential(), ORDER).reply("hold", LOST);
    saga.wait("retry").reply("hold", NO);
    assertThat(saga.written()).containsExactly("DECIDE");
    assertThat(saga.calls()).containsExactly("~hold");
    saga.perform("~hold");
    assertThat(shop.effects).containsExactly("release nothing");
    assertThat(saga.reported(Outcome.Undone.class).why()).isEqualTo("hold refused: no");
  }

  @Test
  void a_step_that_is_refused_during_the_rollback_after_an_unknown_outcome_is_compensated() {
    SagaDriver<Shop.Order> saga = SagaDriver.begin(shop.placeOrder(), ORDER).reply("hold", LOST);
    saga.wait("retry").reply("authorize", NO).reply("hold", NO);
    assertThat(saga.calls()).containsExactly("~hold");
  }

  @Test
  void a_pivot_refusal_is_final_even_after_an_unknown_outcome() {
    SagaDriver<Shop.Order> saga =
        SagaDriver.begin(shop.sequential(), ORDER).ok("hold").ok("authorize");
    saga.reply("capture", LOST).wait("retry").reply("capture", NO);
    assertThat(saga.calls()).as("the refusal starts the rollback").containsExactly("~authorize");
  }

  @Test
  void parallel_steps_are_compensated_in_parallel_and_before_their_prerequisites() {
    var first = shop.steps.compensatable("first", (c, o) -> {}, (c, o) -> {});
    SagaDefinition<Shop.Order> diamond =
        shop.named("diamond")
            .then(first)
            .allOf(shop.hold, shop.authorize)
            .then(shop.capture)
            .build();
    SagaDriver<Shop.Order> saga =
        SagaDriver.begin(diamond, ORDER).ok("first").perform("hold").perform("authorize");
    saga.reply("capture", NO);
    assertThat(saga.calls()).containsExactly("~authorize", "~hold");
    saga.ok("~hold");
    assertThat(saga.calls())
        .as("~first waits for both compensations")
        .containsExactly("~authorize");
    saga.ok("~authorize");
    assertThat(saga.calls()).containsExactly("~first");
  }

  @Test
  void a_compensation_that_keeps_failing_is_parked_once_and_its_siblings_are_undone() {
    SagaDriver<Shop.Order> saga =
        SagaDriver.begin(shop.placeOrder(), ORDER).perform("hold").perform("authorize");
    saga.reply("capture", NO);
    saga.reply("~authorize", LOST);
    for (int attempt = 2; attempt <= 4; attempt++) {
      saga.wait("retry").reply("~authorize", LOST);
    }
    assertThat(saga.reported()).as("~hold is still in flight").isNull();
    saga.perform("~hold");
    assertThat(saga.written()).containsExactly("PARK");
    assertThat(saga.reported())
        .isEqualTo(new Outcome.Parked<byte[]>(SagaDriver.TX, "authorize", "lost", 4));
    saga.advanceTime(ofHours(10_000));
    assertThat(saga.calls()).isEmpty();
  }

  @Test
  void a_refused_compensation_is_parked_immediately() {
    SagaDriver<Shop.Order> saga = parked();
    assertThat(saga.reported(Outcome.Parked.class).why()).isEqualTo("compensation refused: no");
  }

  @Test
  void the_rollback_continues_after_an_operator_marks_a_step_as_undone() {
    SagaDriver<Shop.Order> saga = parked().clearReported();
    saga.resolve("authorize", Resolution.Action.TAKE_AS_UNDONE);
    assertThat(saga.written()).containsExactly("RESOLVE");
    assertThat(saga.calls()).containsExactly("~hold");
    saga.perform("~hold");
    assertThat(saga.reported()).isInstanceOf(Outcome.Undone.class);
  }

  @Test
  void an_operator_retry_resets_the_attempts_and_keeps_the_result() {
    SagaDriver<Shop.Order> saga = parked();
    saga.resolve("authorize", Resolution.Action.RETRY);
    assertThat(saga.call("~authorize").ref().attempt()).isEqualTo(1);
    shop.effects.clear();
    saga.perform("~authorize");
    assertThat(shop.effects).containsExactly("void 500");
  }

  @Test
  void an_operator_can_mark_a_parked_pivot_as_done_or_undone() {
    SagaDriver<Shop.Order> done = parkedPivot().resolve("capture", Resolution.Action.TAKE_AS_DONE);
    assertThat(done.calls()).containsExactly("ship");

    SagaDriver<Shop.Order> undone =
        parkedPivot().resolve("capture", Resolution.Action.TAKE_AS_UNDONE);
    assertThat(undone.calls()).containsExactly("~authorize");

    assertThatThrownBy(() -> parkedPivot().resolve("capture", Resolution.Action.UNDO))
        .isInstanceOf(ResolutionRefusedException.class)
        .hasMessageContaining("past its point of no return");
  }

  @Test
  void an_invalid_operator_decision_is_rejected_with_the_reason() {
    assertThatThrownBy(() -> parked().resolve("authorize", Resolution.Action.TAKE_AS_DONE))
        .hasMessageContaining("being undone");
    assertThatThrownBy(() -> parked().resolve("hold", Resolution.Action.RETRY))
        .hasMessageContaining("step hold is DONE and needs no decision");
    assertThatThrownBy(() -> parked().resolve("typo", Resolution.Action.RETRY))
        .isInstanceOf(ResolutionRefusedException.class)
        .hasMessageContaining("\"typo\" (expected: one of [hold, authorize, capture, ship])");
    SagaDriver<Shop.Order> shipping =
        parkedPivot().resolve("capture", Resolution.Action.TAKE_AS_DONE);
    shipping.reply("ship", LOST).wait("r").reply("ship", LOST).wait("r").reply("ship", LOST);
    assertThatThrownBy(() -> shipping.resolve("ship", Resolution.Action.TAKE_AS_UNDONE))
        .hasMessageContaining("past its point of no return");
  }

  @Test
  void an_ended_saga_refuses_every_decision() {
    SagaDriver<Shop.Order> saga = SagaDriver.begin(shop.sequential(), ORDER).reply("hold", NO);
    assertThatThrownBy(() -> saga.resolve("hold", Resolution.Action.RETRY))
        .isInstanceOf(ResolutionRefusedException.class)
        .hasMessageContaining("has ended");
  }

  @Test
  void a_conflict_of_a_compensation_is_a_hazard_with_the_facts() {
    SagaDriver<Shop.Order> saga = SagaDriver.begin(shop.sequential(), ORDER);
    saga.perform("hold").perform("authorize").reply("capture", NO);
    saga.reply("~authorize", new Verdict.Conflict("confirmed"));
    assertThat(saga.reported(Outcome.Hazard.class).facts())
        .anyMatch(fact -> fact.toString().equals("authorize: CONFLICT CANCEL: confirmed"));
    saga.clearReported().resolve("authorize", Resolution.Action.TAKE_AS_UNDONE).ok("~hold");
    assertThat(saga.reported()).isInstanceOf(Outcome.Undone.class);
  }

  private SagaDriver<Shop.Order> parked() {
    SagaDriver<Shop.Order> saga = SagaDriver.begin(shop.sequential(), ORDER);
    saga.perform("hold").perform("authorize").reply("capture", NO);
    return saga.reply("~authorize", NO);
  }

  private SagaDriver<Shop.Order> parkedPivot() {
    SagaDriver<Shop.Order> saga = SagaDriver.begin(shop.sequential(), ORDER);
    saga.perform("hold").perform("authorize");
    return saga.reply("capture", LOST).wait("retry").reply("capture", LOST).clearReported();
  }
}
