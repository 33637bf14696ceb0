package cards;

import static org.assertj.core.api.Assertions.assertThat;

import cards.MockLedger.Card;
import cards.MockProvider.Fault;
import io.quorate.core.tx.Outcome.Done;
import io.quorate.core.tx.Outcome.Parked;
import io.quorate.core.tx.Outcome.Pending;
import io.quorate.core.tx.Outcome.Undone;
import java.time.Duration;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.springframework.beans.factory.annotation.Autowired;

/** Orders that end without an operator. The order of the tests only fixes the output. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CheckoutTest extends OrderFixture {
  @Autowired private Provider client;

  @Test
  @Order(1)
  void a_payment_is_captured_only_after_its_webhook() {
    place(Card.GOOD);
    expect(Pending.class, 40, 0);
    deliverWebhooks();
    pack();

    show("accepted", Done.class, 0, 40);
  }

  @Test
  @Order(2)
  void a_decline_is_neither_retried_nor_compensated() {
    place(Card.DECLINED);
    deliverWebhooks();

    show("declined", Undone.class, 0, 0);
    assertThat(provider.requests()).containsExactly("create 402");
    assertThat(((Undone<?>) outcome()).why()).isEqualTo("authorize refused: " + declineReason());
  }

  String declineReason() {
    return "card declined";
  }

  @Test
  @Order(3)
  void a_decline_inside_a_200_is_not_captured() {
    place(Card.DECLINED_IN_BODY);
    deliverWebhooks();

    show("declined inside a 200", Undone.class, 0, 0);
    assertThat(provider.requests()).containsExactly("create 200", "cancel 200");
  }

  @Test
  @Order(4)
  void an_invalid_token_is_sent_once() {
    place(id, "no-such-token");

    show("invalid token", Undone.class, 0, 0);
    assertThat(provider.requests()).containsExactly("create 400");
  }

  @Test
  @Order(5)
  void a_lapsed_hold_refuses_the_capture() {
    place(Card.GOOD);
    ledger.cancelByHand();
    deliverWebhooks();

    show("hold lapsed", Undone.class, 0, 0);
    assertThat(provider.requests()).containsExactly("create 200", "capture 400");
  }

  @Test
  @Order(6)
  void an_early_webhook_is_kept_and_its_duplicates_are_ignored() {
    provider.beforeNextResponse(() -> {
      deliverWebhooks();
      deliverWebhooks();
    });
    place(Card.GOOD);
    pack();
    expect(Done.class, 0, 40);
    deliverWebhooks();

    show("webhook early and twice", Done.class, 0, 40);
    assertThat(provider.requests()).containsExactly("create 200", "capture 200");
  }

  @Test
  @Order(7)
  void a_lost_response_is_retried_with_the_same_key() {
    loseNextResponse();
    place(Card.GOOD);
    clock.advance(MINUTE);
    loseNextResponse();
    deliverWebhooks();
    clock.advance(MINUTE);
    pack();

    show("responses lost", Done.class, 0, 40);
    assertThat(provider.requests())
        .containsExactly("create 504", "create 200", "capture 504", "capture 200");
  }

  @Test
  @Order(8)
  void a_cancellation_during_the_authorization_releases_the_money() {
    cancelDuringAuthorization(Card.GOOD, Fault.STILL_RUNNING);
    expect(Pending.class, 0, 0);
    finishRequests();

    show("cancelled while authorizing", Undone.class, 0, 0);
    assertThat(provider.requests())
        .startsWith("create 504", "create 409")
        .endsWith("create 200", "cancel 200");
  }

  @Test
  @Order(9)
  void a_cancellation_before_the_capture_releases_the_money() {
    place(Card.GOOD);
    cancel();
    deliverWebhooks();

    show("cancelled before the capture", Undone.class, 0, 0);
    assertThat(provider.requests()).containsExactly("create 200", "cancel 200");
  }

  @Test
  @Order(10)
  void a_cancellation_after_the_capture_refunds_the_money() {
    pay(Card.GOOD);
    cancel();
    deliverWebhooks();

    show("cancelled after the capture", Undone.class, 0, 0);
    assertThat(provider.requests()).containsExactly("create 200", "capture 200", "refund 200");
  }

  @Test
  @Order(11)
  void a_refund_by_hand_leaves_nothing_to_undo() {
    pay(Card.GOOD);
    ledger.refundByHand(40);
    cancel();

    show("refunded by hand, then cancelled", Undone.class, 0, 0);
    assertThat(provider.requests()).containsExactly("create 200", "capture 200");
  }

  @Test
  @Order(12)
  void a_shipped_order_cannot_be_cancelled() {
    pay(Card.GOOD);
    pack();

    assertThat(post(id + "/cancellation", "")).isEqualTo(409);
    show("cancelled too late", Done.class, 0, 40);
  }

  @Test
  void a_cancelled_order_stays_cancelled() {
    pay(Card.GOOD);
    cancel();
    cancel();

    assertThat(post(id + "/parcel", "parcel-1")).isEqualTo(409);
    expect(Undone.class, 0, 0);
  }

  @Test
  void an_unknown_order_is_not_found() {
    assertThat(post(id + "/cancellation", "")).isEqualTo(404);
  }

  @Test
  void a_partial_refund_by_hand_is_completed() {
    pay(Card.GOOD);
    ledger.refundByHand(15);
    cancel();

    expect(Undone.class, 0, 0);
  }

  @Test
  void a_pending_refund_keeps_the_order_open() {
    pay(Card.REFUND_PENDING);
    cancel();
    clock.advance(HOUR);
    expect(Pending.class, 0, 40);
    assertThat(status(id)).isEqualTo("cancelling");
    ledger.completeRefunds();
    clock.advance(HOUR);

    expect(Undone.class, 0, 0);
  }

  @Test
  void a_release_whose_response_is_lost_is_looked_up() {
    place(Card.GOOD);
    loseNextResponse();
    cancel();
    clock.advance(MINUTE);

    expect(Undone.class, 0, 0);
    assertThat(provider.requests()).endsWith("cancel 504");
  }

  @Test
  void a_refund_whose_response_is_lost_is_looked_up() {
    pay(Card.GOOD);
    loseNextResponse();
    cancel();
    clock.advance(MINUTE);

    expect(Undone.class, 0, 0);
    assertThat(provider.requests()).endsWith("refund 504");
  }

  @Test
  void a_cancellation_during_the_capture_refunds_the_money() {
    place(Card.GOOD);
    provider.inject(Fault.STILL_RUNNING);
    deliverWebhooks();
    cancel();
    finishRequests();

    expect(Undone.class, 0, 0);
    assertThat(provider.requests()).endsWith("capture 200", "refund 200");
  }

  @Test
  void an_order_that_is_never_packed_is_refunded() {
    pay(Card.GOOD);
    clock.advance(Duration.ofDays(7));

    expect(Undone.class, 0, 0);
  }

  @Test
  void an_order_survives_the_rotation_of_the_api_key() {
    provider.inject(Fault.UNAUTHORIZED);
    place(Card.GOOD);
    clock.advance(Duration.ofSeconds(10));
    provider.inject(Fault.NONE);
    clock.advance(MINUTE);
    deliverWebhooks();
    pack();

    expect(Done.class, 0, 40);
    assertThat(provider.requests()).startsWith("create 401", "create 401");
  }

  @Test
  void an_order_survives_a_minute_of_errors_in_the_warehouse() {
    jdbc.execute("alter table product add constraint failing check (false) nocheck");
    place(Card.GOOD);
    clock.advance(MINUTE);
    jdbc.execute("alter table product drop constraint failing");
    clock.advance(MINUTE);
    deliverWebhooks();
    pack();

    expect(Done.class, 0, 40);
  }

  @Test
  void a_refund_survives_the_rotation_of_the_api_key() {
    pay(Card.GOOD);
    provider.inject(Fault.UNAUTHORIZED);
    cancel();
    clock.advance(MINUTE);
    finishRequests();

    expect(Undone.class, 0, 0);
  }

  @Test
  void an_outage_of_20_minutes_does_not_park_an_authorization() {
    duringOutage(() -> place(Card.GOOD));

    expect(Undone.class, 0, 0);
    assertThat(provider.requests()).startsWith("create 503").endsWith("create 200", "cancel 200");
  }

  @Test
  void an_outage_of_20_minutes_does_not_park_a_capture() {
    place(Card.GOOD);
    duringOutage(this::deliverWebhooks);

    expect(Undone.class, 0, 0);
    assertThat(provider.requests()).endsWith("capture 503", "capture 200", "refund 200");
  }

  @Test
  void an_outage_of_20_minutes_does_not_park_a_refund() {
    pay(Card.GOOD);
    duringOutage(this::cancel);

    expect(Undone.class, 0, 0);
  }

  @Test
  void without_settling_a_cancellation_keeps_the_money() {
    provider.inject(Fault.STILL_RUNNING);
    provider.beforeNextResponse(() -> sagas.cancel(id, "changed my mind"));
    startFaulty("unsettled");
    clock.advance(Duration.ofSeconds(5));
    finishRequests();

    // Only with RestClient can the saga see that its compensation has sent nothing.
    expectLedger(client instanceof SdkProvider ? Undone.class : Parked.class, 40, 0);
    assertThat(provider.requests()).containsExactly("create 504");
  }

  @Test
  void a_slow_authorization_does_not_lose_the_order() {
    provider.inject(Fault.STILL_RUNNING);
    place(Card.GOOD);
    clock.advance(MINUTE);
    finishRequests();
    pack();

    expect(Done.class, 0, 40);
  }

  @Test
  void a_decline_that_settling_finds_is_not_compensated() {
    cancelDuringAuthorization(Card.DECLINED, Fault.RESPONSE_LOST);
    finishRequests();

    expect(Undone.class, 0, 0);
    assertThat(provider.requests()).endsWith("create 402");
  }

  @Test
  void a_request_that_arrives_after_the_rollback_holds_nothing() {
    cancelDuringAuthorization(Card.GOOD, Fault.REQUEST_DELAYED);
    provider.inject(Fault.NONE);
    clock.advance(MINUTE);
    assertThat(provider.requests()).endsWith("create 200", "cancel 200");
    finishRequests();

    expect(Undone.class, 0, 0);
  }

  @Test
  void a_long_id_fits_the_limit_on_keys() {
    id = "x".repeat(64);
    place(Card.GOOD);
    cancel();

    expect(Undone.class, 0, 0);
    assertThat(provider.requests()).containsExactly("create 200", "cancel 200");
  }

  @Test
  void the_capture_waits_for_3d_secure() {
    place(Card.THREE_D_SECURE);
    deliverWebhooks();
    expect(Pending.class, 0, 0);
    ledger.authenticate();
    deliverWebhooks();
    pack();

    expect(Done.class, 0, 40);
  }

  @Test
  void a_webhook_after_the_timeout_captures_nothing() {
    place(Card.GOOD);
    clock.advance(HOUR);
    deliverWebhooks();

    expect(Undone.class, 0, 0);
  }

  @Test
  void a_webhook_with_a_wrong_signature_is_rejected() {
    place(Card.GOOD);
    assertThat(webhooks.deliver("another-secret")).containsExactly(400);
    clock.advance(HOUR);

    expect(Undone.class, 0, 0);
  }

  @Test
  void a_payment_that_is_already_cancelled_counts_as_released() {
    place(Card.GOOD);
    ledger.cancelByHand();
    clock.advance(HOUR);

    expect(Undone.class, 0, 0);
    assertThat(provider.requests()).containsExactly("create 200");
  }

  @Test
  void a_declined_capture_releases_the_money() {
    place(Card.CAPTURE_DECLINED);
    deliverWebhooks();

    expect(Undone.class, 0, 0);
  }

  /** In production, a cancellation interrupts the call. Here the fault leaves it in doubt. */
  private void cancelDuringAuthorization(Card card, Fault fault) {
    provider.inject(fault);
    provider.beforeNextResponse(this::cancel);
    place(card);
    clock.advance(Duration.ofSeconds(5));
  }

  private void duringOutage(Runnable event) {
    provider.inject(Fault.UNAVAILABLE);
    event.run();
    clock.advance(Duration.ofMinutes(20));
    assertThat(outcome()).isInstanceOf(Pending.class);
    provider.inject(Fault.NONE);
    clock.advance(HOUR);
  }

  private void show(String label, Class<?> outcome, long held, long paid) {
    expect(outcome, held, paid);
    if (client instanceof SdkProvider) {
      System.out.printf(
          "%s: %s, held %s, paid %s, stock %s%n",
          label, outcome.getSimpleName(), held, paid, stock());
    }
  }
}
