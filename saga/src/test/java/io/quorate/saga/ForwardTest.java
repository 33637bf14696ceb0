package io.quorate.saga;

import static io.quorate.saga.SagaDriver.LOST;
import static io.quorate.saga.SagaDriver.NO;
import static io.quorate.saga.Shop.ORDER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.Input;
import io.quorate.core.tx.machine.Standing;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests the forward execution of a saga: ordering, retries, polling, deadlines and locks. */
class ForwardTest {
  private final Shop shop = new Shop();

  @Test
  void a_saga_of_n_steps_needs_n_plus_one_fsyncs() {
    SagaDriver<Shop.Order> saga = SagaDriver.begin(shop.sequential(), ORDER);
    for (String step : new String[] {"hold", "authorize", "capture", "ship"}) {
      assertThat(saga.calls()).containsExactly(step);
      saga.perform(step);
    }
    assertThat(saga.history()).containsExactly("BEGIN", "STEP", "STEP", "STEP", "END");
    assertThat(saga.forced()).isEqualTo(5);
    assertThat(shop.effects)
        .containsExactly("hold apple", "authorize 500", "capture 500", "ship from shelf of apple");
  }

  @Test
  void independent_steps_run_in_parallel() {
    SagaDriver<Shop.Order> saga = SagaDriver.begin(shop.placeOrder(), ORDER);
    assertThat(saga.calls()).containsExactly("authorize", "hold");
    saga.ok("hold");
    assertThat(saga.calls()).as("capture waits for both").containsExactly("authorize");
    saga.ok("authorize");
    assertThat(saga.calls()).containsExactly("capture");
  }

  @Test
  void a_completed_saga_returns_the_results_of_its_steps() {
    SagaDriver<Shop.Order> saga = SagaDriver.begin(shop.placeOrder(), ORDER);
    saga.perform("hold").perform("authorize").perform("capture").perform("ship");
    SagaResults results = SagaResults.decode((byte[]) saga.reported(Outcome.Done.class).value());
    assertThat(results.of(shop.hold)).contains(new Shop.Hold("shelf of apple"));
    assertThat(results.of(shop.authorize)).contains(new Shop.Receipt(500));
    assertThat(results.of(shop.ship)).isEmpty();
  }

  @Test
  void an_unknown_outcome_is_retried_with_the_same_key_and_exponential_backoff() {
    SagaDriver<Shop.Order> saga = SagaDriver.begin(shop.sequential(), ORDER);
    String key = saga.call("hold").ref().key();
    saga.reply("hold", LOST);
    assertThat(saga.written()).as("a failed attempt needs no fsync").containsExactly("STEP?");
    assertThat(saga.calls()).isEmpty();
    assertThat(saga.last().due()).isEqualTo(saga.now().plusMillis(10));
    saga.advanceTime(ofMillis(9));
    assertThat(saga.calls()).isEmpty();
    saga.advanceTime(ofMillis(1));
    assertThat(saga.call("hold").ref().attempt()).isEqualTo(2);
    assertThat(saga.call("hold").ref().key()).isEqualTo(key);
    saga.reply("hold", LOST);
    assertThat(Duration.between(saga.now(), saga.wakeAt())).isEqualTo(ofMillis(20));
  }

  @Test
  void an_ongoing_call_is_polled_without_using_an_attempt() {
    SagaDriver<Shop.Order> saga = SagaDriver.begin(shop.sequential(), ORDER);
    for (int poll = 0; poll < 50; poll++) {
      saga.reply("hold", new Verdict.Ongoing(ofSeconds(2)));
      assertThat(saga.calls()).isEmpty();
      saga.advanceTime(ofSeconds(2));
      assertThat(saga.call("hold").ref().attempt()).isEqualTo(1);
    }
    saga.ok("hold");
    assertThat(saga.calls()).containsExactly("authorize");
  }

  @Test
  void a_pivot_whose_outcome_stays_unknown_is_parked() {
    SagaDriver<Shop.Order> saga =
        SagaDriver.begin(shop.sequential(), ORDER).ok("hold").ok("authorize");
    saga.reply("capture", LOST).wait("retry").reply("capture", LOST);
    assertThat(saga.calls()).isEmpty();
    assertThat(saga.written()).containsExactly("PARK");
    assertThat(saga.reported())
        .isEqualTo(new Outcome.Parked<byte[]>(SagaDriver.TX, "capture", "lost", 2));
    saga.advanceTime(ofHours(1_000));
    assertThat(saga.calls()).isEmpty();
  }

  @Test
  void a_retriable_step_is_retried_after_a_refusal_and_eventually_parked() {
    SagaDriver<Shop.Order> saga = runUntilShip();
    saga.reply("ship", NO).wait("retry").reply("ship", LOST).wait("retry").reply("ship", NO);
    assertThat(saga.reported())
        .isEqualTo(new Outcome.Parked<byte[]>(SagaDriver.TX, "ship", "refused: no", 3));
    assertThat(saga.standing().direction()).isEqualTo(Outcome.Direction.FORWARD);
  }

  @Test
  void the_deadline_undoes_before_the_point_of_no_return_and_does_nothing_after_it() {
    SagaDefinition<Shop.Order> quick =
        shop.named("quick")
            .then(shop.hold)
            .then(shop.capture)
            .then(shop.ship)
            .deadline(ofMinutes(1))
            .build();
    SagaDriver<Shop.Order> before = SagaDriver.begin(quick, ORDER).advanceTime(ofMinutes(1));
    assertThat(before.written()).containsExactly("DECIDE");
    assertThat(before.standing().direction()).isEqualTo(Outcome.Direction.BACKWARD);

    SagaDriver<Shop.Order> after =
        SagaDriver.begin(quick, ORDER).ok("hold").advanceTime(ofMinutes(2));
    assertThat(after.standing().direction())
        .as("the pivot may still refuse")
        .isEqualTo(Outcome.Direction.UNDECIDED);
    after.ok("capture");
    assertThat(after.standing().direction()).isEqualTo(Outcome.Direction.FORWARD);
    after.ok("ship");
    assertThat(after.reported()).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void the_deadline_takes_effect_at_its_exact_time() {
    SagaDefinition<Shop.Order> quick =
        shop.named("quick").then(shop.hold).then(shop.authorize).deadline(ofMinutes(1)).build();
    SagaDriver<Shop.Order> saga =
        SagaDriver.begin(quick, ORDER).advanceTime(ofMinutes(1).minusNanos(1));
    saga.ok("hold");
    assertThat(saga.calls()).containsExactly("authorize");
    saga.advanceTime(Duration.ofNanos(1)).ok("authorize");
    assertThat(saga.calls()).as("finished after the deadline").containsExactly("~authorize");
  }

  @Test
  void cancel_undoes_until_the_pivot_is_called_and_changes_nothing_from_then_on() {
    SagaDriver<Shop.Order> before = SagaDriver.begin(shop.sequential(), ORDER).ok("hold").cancel();
    assertThat(before.standing().direction()).isEqualTo(Outcome.Direction.BACKWARD);

    SagaDriver<Shop.Order> during =
        SagaDriver.begin(shop.sequential(), ORDER).ok("hold").ok("authorize");
    int records = during.history().size();
    during.cancel();
    assertThat(during.history()).hasSize(records);
    during.ok("capture").cancel().ok("ship");
    assertThat(during.reported()).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void a_stale_reply_is_ignored() {
    SagaDriver<Shop.Order> saga = SagaDriver.begin(shop.sequential(), ORDER);
    Call first = saga.call("hold");
    saga.reply("hold", LOST).wait("retry");
    int records = saga.history().size();
    saga.process(new Input.Reply(first, SagaDriver.NO, saga.now()));
    assertThat(saga.history()).hasSize(records);
    assertThat(saga.calls()).containsExactly("hold");
    saga.ok("hold").ok("authorize").ok("capture").ok("ship");
    Standing ended = saga.standing();
    saga.process(new Input.Reply(first, SagaDriver.NO, saga.now())).cancel();
    assertThat(saga.standing()).usingRecursiveComparison().isEqualTo(ended);
  }

  @Test
  void a_conflict_after_the_point_of_no_return_is_a_hazard() {
    SagaDriver<Shop.Order> saga =
        runUntilShip().reply("ship", new Verdict.Conflict("cancelled by hand"));
    assertThat(saga.reported(Outcome.Hazard.class).facts())
        .anyMatch(fact -> fact.toString().matches("ship: CONFLICT.*cancelled by hand"));
  }

  @Test
  void an_undecodable_result_is_an_unknown_outcome_and_is_not_stored() {
    Step<Shop.Order, Shop.Hold> page =
        shop.steps
            .compensatableCall(
                "page",
                Codec.of(Shop.Hold.class),
                (c, o) -> new Verdict.Ok("<html>".getBytes(UTF_8)),
                (c, o, held) -> {
                  shop.effects.add("undo of " + held);
                  return SagaDriver.OK;
                })
            .retry(Retry.forever().attempts(1));
    SagaDriver<Shop.Order> saga = SagaDriver.begin(shop.named("page").then(page).build(), ORDER);
    saga.perform("page");
    assertThat(saga.calls()).containsExactly("~page");
    saga.perform("~page");
    assertThat(shop.effects).containsExactly("undo of Optional.empty");
    assertThat(saga.reported(Outcome.Undone.class).why().toString())
        .contains("no known outcome", "step page: result that cannot be read");
  }

  @Test
  void a_step_without_a_result_ignores_the_response_body() {
    Step<Shop.Order, Void> chatty =
        shop.steps.pivotCall(
            "chatty", Codec.of(Void.class), (c, o) -> new Verdict.Ok(new byte[] {'{', '}'}));
    SagaDriver<Shop.Order> saga =
        SagaDriver.begin(shop.named("chatty").then(chatty).build(), ORDER);
    saga.perform("chatty");
    assertThat(saga.reported()).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void only_polls_with_a_long_delay_write_a_record() {
    SagaDriver<Shop.Order> saga = SagaDriver.begin(shop.sequential(), ORDER);
    for (int poll = 0; poll < 100; poll++) {
      saga.reply("hold", new Verdict.Ongoing(Duration.ofSeconds(5)));
      assertThat(saga.calls()).isEmpty();
      saga.wait("poll");
      assertThat(saga.call("hold").ref().attempt()).as("a poll uses no attempt").isEqualTo(1);
    }
    assertThat(saga.history()).containsExactly("BEGIN");
    saga.reply("hold", new Verdict.Ongoing(Duration.ofMinutes(5)));
    assertThat(saga.history())
        .as("a long delay is logged so that the saga can be evicted")
        .containsExactly("BEGIN", "STEP?");
    assertThat(saga.last().due()).isEqualTo(saga.wakeAt());
    saga.wait("poll").ok("hold");
    assertThat(saga.calls()).containsExactly("authorize");
  }

  @Test
  void a_poll_delay_replaces_the_expired_backoff_of_an_earlier_attempt() {
    SagaDriver<Shop.Order> saga =
        SagaDriver.begin(shop.sequential(), ORDER).reply("hold", LOST).wait("retry");
    saga.reply("hold", new Verdict.Ongoing(Duration.ofSeconds(5)));
    assertThat(saga.wakeAt()).isEqualTo(saga.now().plusSeconds(5));
  }

  @Test
  void a_rollback_compensates_an_ongoing_step() {
    SagaDriver<Shop.Order> saga = SagaDriver.begin(shop.sequential(), ORDER);
    saga.reply("hold", new Verdict.Ongoing(Duration.ofSeconds(5))).cancel();
    assertThat(saga.calls()).containsExactly("~hold");
    saga.reply("~hold", new Verdict.Ongoing(Duration.ofSeconds(5))).wait("poll");
    assertThat(saga.calls()).containsExactly("~hold");
  }

  @Test
  void an_invalid_lock_name_rejects_the_start() {
    for (Function<Shop.Order, String> lock :
        List.<Function<Shop.Order, String>>of(
            o -> "",
            o -> "x".repeat(129),
            o -> {
              throw new IllegalStateException("no sku");
            })) {
      SagaDefinition<Shop.Order> saga =
          shop.named("later").then(shop.hold).then(shop.authorize.lock(lock)).build();
      assertThatThrownBy(() -> SagaDriver.begin(saga, ORDER))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("step authorize: lock: ");
      assertThatThrownBy(() ->
              saga.protocol().enlist(SagaDriver.TX, saga.input().encode(ORDER), Instant.EPOCH))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void a_lock_is_part_of_the_record_that_lets_its_step_start() {
    SagaDriver<Shop.Order> saga = SagaDriver.begin(locked(), ORDER);
    assertThat(saga.last().locks()).containsExactly("sku:apple");
    assertThat(saga.calls()).containsExactly("hold");
    saga.ok("hold");
    assertThat(saga.forced()).as("taking a free lock needs no extra fsync").isEqualTo(2);
  }

  @Test
  void a_busy_lock_is_waited_for_and_then_the_step_is_refused() {
    var busy = java.util.Map.of("sku:apple", new TxId("other"));
    SagaDriver<Shop.Order> saga = SagaDriver.begin(locked(), ORDER, busy);
    assertThat(saga.calls()).isEmpty();
    assertThat(saga.last().due()).isEqualTo(saga.wakeAt());
    int waits = 0;
    while (saga.reported() == null && waits++ < 1_000) {
      saga.wait("for the lock");
    }
    assertThat(saga.reported())
        .isEqualTo(
            new Outcome.Undone<byte[]>(
                SagaDriver.TX, "hold refused: lock sku:apple is held by other"));
    assertThat(waits).as("lock retries back off").isLessThan(30);
  }

  @Test
  void a_step_starts_if_its_lock_is_released_before_the_timeout() {
    var busy = java.util.Map.of("sku:apple", new TxId("other"));
    SagaDriver<Shop.Order> saga = SagaDriver.begin(locked(), ORDER, busy);
    saga.wait("for the lock").busyLocks(java.util.Map.of()).wait("for the lock");
    assertThat(saga.last().locks()).containsExactly("sku:apple");
    assertThat(saga.calls()).containsExactly("hold");
  }

  private SagaDefinition<Shop.Order> locked() {
    return shop.named("locked")
        .then(shop.hold.lock(o -> "sku:" + o.sku()))
        .then(shop.authorize)
        .build();
  }

  private SagaDriver<Shop.Order> runUntilShip() {
    return SagaDriver.begin(shop.sequential(), ORDER)
        .perform("hold")
        .perform("authorize")
        .perform("capture");
  }
}
