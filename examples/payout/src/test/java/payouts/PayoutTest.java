package payouts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome.Done;
import io.quorate.core.tx.Outcome.Pending;
import io.quorate.core.tx.Outcome.Undone;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.web.server.ResponseStatusException;
import payouts.MockBank.Fault;
import payouts.MockBank.Response;

/** Covers the payouts that end without an operator, and prints the main cases. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PayoutTest extends PayoutFixture {
  @Test
  @Order(1)
  void an_accepted_transfer_is_booked() {
    request();

    expect(Done.class, "paid");
    print("accepted");
  }

  @Test
  @Order(2)
  void a_decline_of_the_first_request_restores_the_balance() {
    bank.set(it -> it.decline = ACCOUNT_CLOSED);
    request();

    expect(Undone.class);
    print("account closed");
  }

  @Test
  @Order(3)
  void an_account_that_closes_before_the_lookup_shows_the_transfer_is_still_paid() {
    loseResponseWhileSearchLags();
    bank.set(it -> it.decline = ACCOUNT_CLOSED);

    expectPaidAfterRepeats();
    print("504, then 422");
  }

  @Test
  @Order(4)
  void a_transfer_that_fails_after_two_days_restores_the_balance() {
    decideAfterTwoDays("failed");

    expect(Undone.class, "failed");
    print("fails after two days");
  }

  @Test
  void a_transfer_that_is_paid_after_two_days_is_sent_once() {
    decideAfterTwoDays("paid");

    expect(Done.class, "paid");
    assertThat(bank.posts()).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {"cancelled", "returned"})
  void a_transfer_that_the_bank_reverses_between_two_polls_restores_the_balance(String state) {
    decideAfterTwoDays(state);

    expect(Undone.class, state);
  }

  @ParameterizedTest
  @EnumSource(names = {"NOT_FORWARDED", "THROTTLED", "RESPONSE_LOST", "ERROR_AFTER_TRANSFER"})
  void a_failed_request_is_paid_once(Fault fault) {
    bank.failNextPost(fault);
    request();
    clock.advance(MINUTE);

    expect(Done.class, "paid");
  }

  @Test
  void a_request_that_is_in_flight_for_45_seconds_is_paid_once() {
    bank.failNextPost(Fault.SLOW);
    request();

    expectPaidAfterRepeats();
  }

  @ParameterizedTest
  @ValueSource(strings = {"the body differs from the first request", "the key has been used"})
  void a_422_for_the_repeated_key_does_not_undo_the_payout(String error) {
    loseResponseWhileSearchLags();
    bank.set(it -> it.replay = Response.error(422, error));

    expectPaidAfterRepeats();
  }

  @ParameterizedTest
  @ValueSource(ints = {402, 422})
  void a_balance_that_the_first_request_has_spent_does_not_undo_the_payout(int status) {
    loseResponseWhileSearchLags();
    bank.set(it -> it.decline = Response.error(status, "the payer's balance is too low"));

    expectPaidAfterRepeats();
  }

  @Test
  void a_lookup_that_fails_at_every_poll_does_not_use_up_the_attempts() {
    bank.set(it -> it.pendingFor = TWO_DAYS);
    request();
    for (int hour = 0; hour < 50; hour++) {
      bank.set(it -> it.failingSearches = 5);
      clock.advance(HOUR.plus(MINUTE));
    }

    expect(Done.class, "paid");
  }

  @Test
  void an_id_is_accepted_once() {
    request();

    assertThatThrownBy(this::request)
        .isInstanceOf(ResponseStatusException.class)
        .hasMessageStartingWith("409");
    expect(Done.class, "paid");
  }

  private void loseResponseWhileSearchLags() {
    bank.set(it -> it.searchLag = MINUTE);
    bank.failNextPost(Fault.RESPONSE_LOST);
    request();
  }

  private void expectPaidAfterRepeats() {
    clock.advance(MINUTE.multipliedBy(5));
    assertThat(bank.posts()).isGreaterThan(1);
    expect(Done.class, "paid");
  }

  private void decideAfterTwoDays(String state) {
    bank.set(it -> it.pendingFor = TWO_DAYS);
    bank.set(it -> it.finalState = state);
    request();
    clock.advance(TWO_DAYS.minus(HOUR));
    expect(Pending.class, "pending");
    clock.advance(HOUR.multipliedBy(2));
  }

  private void print(String name) {
    String ending = outcome().getClass().getSimpleName();
    System.out.println(name + ": " + ending + ", transfers " + bank.statement());
  }
}
