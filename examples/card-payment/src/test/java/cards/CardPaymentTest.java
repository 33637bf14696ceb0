package cards;

import static io.quorate.core.tx.machine.Resolution.Action.RETRY;
import static io.quorate.core.tx.machine.Resolution.Action.TAKE_AS_DONE;
import static io.quorate.core.tx.machine.Resolution.Action.TAKE_AS_UNDONE;
import static org.assertj.core.api.Assertions.assertThat;

import cards.MockLedger.Card;
import cards.MockProvider.Fault;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Outcome.Done;
import io.quorate.core.tx.Outcome.Parked;
import io.quorate.core.tx.Outcome.Pending;
import io.quorate.core.tx.Outcome.Undone;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.runtime.Operator;
import io.quorate.saga.TestSagas;
import io.quorate.spring.AutoConfigureSagas;
import io.quorate.spring.Sagas;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestMethodOrder;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;

/** Compares each saga's outcome with the provider's ledger. The order only fixes the output. */
@SpringBootTest(
    webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
    properties = "spring.main.banner-mode=off")
@AutoConfigureSagas
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CardPaymentTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final String UNSETTLED = "the action could not be settled: ";

  @Autowired Sagas sagas;
  @Autowired TestSagas clock;
  @Autowired MockProvider provider;
  @LocalServerPort int port;
  private MockWebhooks webhooks;
  private MockLedger ledger;
  private String id;

  @BeforeEach
  void reset(TestInfo test) {
    id = test.getTestMethod().orElseThrow().getName();
    webhooks = new MockWebhooks(port);
    ledger = new MockLedger(webhooks);
    provider.reset(clock::now, ledger);
  }

  @Test
  @Order(1)
  void a_payment_is_captured_only_after_its_webhook() {
    start(Card.GOOD);
    expect(Pending.class, 40, 0);
    deliverWebhooks();

    show("accepted", Done.class, 0, 40);
  }

  @Test
  @Order(2)
  void a_decline_is_neither_retried_nor_compensated() {
    start(Card.DECLINED);
    deliverWebhooks();

    show("declined", Undone.class, 0, 0);
    assertThat(provider.requests()).containsExactly("create 402");
    assertThat(((Undone<?>) outcome()).why()).isEqualTo("authorize refused: card declined");
  }

  @Test
  @Order(3)
  void a_decline_inside_a_200_is_not_captured() {
    start(Card.DECLINED_IN_BODY);
    deliverWebhooks();

    show("declined inside a 200", Undone.class, 0, 0);
    assertThat(provider.requests()).containsExactly("create 200", "cancel 200");
  }

  @Test
  @Order(4)
  void an_early_webhook_is_kept_and_its_duplicates_are_ignored() {
    provider.beforeNextResponse(
        () -> {
          deliverWebhooks();
          deliverWebhooks();
        });
    start(Card.GOOD);
    expect(Done.class, 0, 40);
    deliverWebhooks();

    show("webhook early and twice", Done.class, 0, 40);
    assertThat(provider.requests()).containsExactly("create 200", "capture 200");
  }

  @Test
  @Order(5)
  void a_lost_response_is_retried_with_the_same_key() {
    loseNextResponse();
    start(Card.GOOD);
    clock.advance(MINUTE);
    loseNextResponse();
    deliverWebhooks();
    clock.advance(MINUTE);

    show("responses lost", Done.class, 0, 40);
    assertThat(provider.requests())
        .containsExactly("create 504", "create 200", "capture 504", "capture 200");
  }

  @Test
  @Order(6)
  void a_cancellation_during_the_authorization_releases_the_money() {
    cancelDuringAuthorization("purchase", Card.GOOD, Fault.STILL_RUNNING);
    expect(Pending.class, 0, 0);
    finishRequests();

    show("cancelled while authorizing", Undone.class, 0, 0);
    assertThat(provider.requests())
        .startsWith("create 504", "create 409")
        .endsWith("create 200", "cancel 200");
  }

  @Test
  @Order(7)
  void without_settling_that_cancellation_keeps_the_money() {
    cancelDuringAuthorization("unsettled", Card.GOOD, Fault.STILL_RUNNING);
    finishRequests();

    show("the same without settling", Undone.class, 40, 0);
    assertThat(provider.requests()).containsExactly("create 504");
  }

  @Test
  @Order(8)
  void a_stored_error_waits_for_an_operator() {
    provider.inject(Fault.STORED_ERROR);
    start(Card.GOOD);
    finishRequests();
    show("stored error", Parked.class, 40, 0);
    assertThat(parkReason()).startsWith(UNSETTLED);

    ledger.cancelByHand();
    resolve("authorize", TAKE_AS_UNDONE);

    show("stored error, released by hand", Undone.class, 0, 0);
    assertThat(provider.requests()).containsOnly("create 500");
  }

  @Test
  @Order(9)
  void a_capture_is_not_repeated_under_an_expired_key() {
    retryCaptureAfterThreeDays(Fault.RESPONSE_LOST);
    int retried =
        operator()
            .resolveAll(parked -> parked.tx().value().equals(id), RETRY, "alice", "outage over");
    assertThat(retried).isZero();
    show("capture's key expired", Parked.class, 0, 40);

    resolve("capture", TAKE_AS_DONE);

    show("capture's key expired, taken as done", Done.class, 0, 40);
  }

  @Test
  void a_slow_authorization_does_not_lose_the_order() {
    provider.inject(Fault.STILL_RUNNING);
    start(Card.GOOD);
    clock.advance(MINUTE);
    finishRequests();

    expect(Done.class, 0, 40);
  }

  @Test
  void a_second_retry_overrides_the_expiry_of_a_capture() {
    retryCaptureAfterThreeDays(Fault.REQUEST_DELAYED);
    resolve("capture", RETRY);

    expect(Done.class, 0, 40);
  }

  @Test
  void an_override_is_a_new_request_for_the_provider() {
    retryCaptureAfterThreeDays(Fault.RESPONSE_LOST);
    resolve("capture", RETRY);
    clock.advance(HOUR);

    expect(Parked.class, 0, 40);
    assertThat(provider.requests()).endsWith("capture 400");
  }

  @Test
  void a_retry_settles_under_a_valid_key() {
    parkAuthorizationFor(HOUR);
    resolve("authorize", RETRY);

    expect(Undone.class, 0, 0);
  }

  @Test
  void no_retry_settles_under_an_expired_key() {
    parkAuthorizationFor(Duration.ofDays(3));
    resolve("authorize", RETRY);
    resolve("authorize", RETRY);

    expect(Parked.class, 40, 0);
    assertThat(parkReason()).startsWith(UNSETTLED);
    assertThat(provider.requests()).containsOnly("create 504");
  }

  @Test
  void a_decline_that_settling_finds_is_not_compensated() {
    cancelDuringAuthorization("purchase", Card.DECLINED, Fault.RESPONSE_LOST);
    finishRequests();

    expect(Undone.class, 0, 0);
    assertThat(provider.requests()).endsWith("create 402");
  }

  @Test
  void a_request_that_arrives_after_the_rollback_holds_nothing() {
    cancelDuringAuthorization("purchase", Card.GOOD, Fault.REQUEST_DELAYED);
    provider.inject(Fault.NONE);
    clock.advance(MINUTE);
    assertThat(provider.requests()).endsWith("create 200", "cancel 200");
    finishRequests();

    expect(Undone.class, 0, 0);
  }

  @Test
  void an_error_about_a_changed_request_is_not_a_decline() {
    loseNextResponse();
    start("repriced", Card.GOOD);
    clock.advance(HOUR);

    expect(Parked.class, 40, 0);
    assertThat(parkReason()).startsWith(UNSETTLED);
    assertThat(provider.requests()).containsOnly("create 504", "create 400");
  }

  @Test
  void a_long_id_fits_the_limit_on_keys() {
    id = "x".repeat(64);
    start(Card.GOOD);
    sagas.cancel(id, "changed my mind");

    expect(Undone.class, 0, 0);
    assertThat(provider.requests()).containsExactly("create 200", "cancel 200");
  }

  @Test
  void the_capture_waits_for_3d_secure() {
    start(Card.THREE_D_SECURE);
    deliverWebhooks();
    expect(Pending.class, 0, 0);
    ledger.authenticate();
    deliverWebhooks();

    expect(Done.class, 0, 40);
  }

  @Test
  void a_webhook_after_the_timeout_captures_nothing() {
    start(Card.GOOD);
    clock.advance(HOUR);
    deliverWebhooks();

    expect(Undone.class, 0, 0);
  }

  @Test
  void a_webhook_with_a_wrong_signature_is_rejected() {
    start(Card.GOOD);
    assertThat(webhooks.deliver("another-secret")).containsExactly(400);
    clock.advance(HOUR);

    expect(Undone.class, 0, 0);
  }

  @Test
  void a_payment_that_is_already_cancelled_counts_as_released() {
    start(Card.GOOD);
    ledger.cancelByHand();
    clock.advance(HOUR);

    expect(Undone.class, 0, 0);
    assertThat(provider.requests()).endsWith("cancel 400", "retrieve 200");
  }

  @Test
  void a_declined_capture_releases_the_money() {
    start(Card.CAPTURE_DECLINED);
    deliverWebhooks();

    expect(Undone.class, 0, 0);
  }

  @Test
  void a_capture_is_not_done_merely_because_of_a_200() {
    start(Card.CAPTURE_PENDING);
    deliverWebhooks();
    clock.advance(HOUR);

    expect(Parked.class, 40, 0);
  }

  @Test
  void an_operator_undoes_a_capture_whose_authorization_is_gone() {
    start(Card.GOOD);
    ledger.cancelByHand();
    deliverWebhooks();
    clock.advance(HOUR);
    expect(Parked.class, 0, 0);
    resolve("capture", TAKE_AS_UNDONE);

    expect(Undone.class, 0, 0);
  }

  /** In production, a cancellation interrupts the call. Here the fault leaves it in doubt. */
  private void cancelDuringAuthorization(String saga, Card card, Fault fault) {
    provider.inject(fault);
    provider.beforeNextResponse(() -> sagas.cancel(id, "changed my mind"));
    start(saga, card);
    clock.advance(Duration.ofSeconds(5));
  }

  private void parkAuthorizationFor(Duration outage) {
    provider.inject(Fault.RESPONSE_LOST);
    start(Card.GOOD);
    clock.advance(outage);
    expect(Parked.class, 40, 0);
    provider.inject(Fault.NONE);
  }

  private void retryCaptureAfterThreeDays(Fault fault) {
    start(Card.GOOD);
    provider.inject(fault);
    deliverWebhooks();
    clock.advance(Duration.ofDays(3));
    provider.inject(Fault.NONE);

    resolve("capture", RETRY);

    assertThat(parkReason()).startsWith("no valid idempotency key");
    assertThat(provider.requests()).endsWith("capture 504");
  }

  private void loseNextResponse() {
    provider.inject(Fault.RESPONSE_LOST);
    provider.beforeNextResponse(() -> provider.inject(Fault.NONE));
  }

  private void finishRequests() {
    provider.finishRequests();
    deliverWebhooks();
    clock.advance(HOUR);
  }

  private void deliverWebhooks() {
    assertThat(webhooks.deliver(MockWebhooks.SECRET)).containsOnly(200);
  }

  private void start(Card card) {
    start("purchase", card);
  }

  private void start(String saga, Card card) {
    sagas.start(sagas.definition(saga, Payment.class), id, new Payment(card.name(), 40));
  }

  private void resolve(String step, Resolution.Action action) {
    operator().resolve(new TxId(id), new Resolution(step, action, "alice", "checked"));
  }

  private Operator operator() {
    return clock.coordinator().operator();
  }

  private Outcome<?> outcome() {
    return sagas.outcome(id).orElseThrow();
  }

  private String parkReason() {
    return ((Parked<?>) outcome()).why();
  }

  private void expect(Class<?> outcome, long held, long paid) {
    assertThat(outcome()).isInstanceOf(outcome);
    assertThat(ledger.held()).as("held").isEqualTo(held);
    assertThat(ledger.paid()).as("paid").isEqualTo(paid);
  }

  private void show(String label, Class<?> outcome, long held, long paid) {
    expect(outcome, held, paid);
    System.out.println(
        label + ": " + outcome.getSimpleName() + ", held " + held + ", paid " + paid);
  }
}
