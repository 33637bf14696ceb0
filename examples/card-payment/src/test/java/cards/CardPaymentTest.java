package cards;

import static io.quorate.core.tx.machine.Resolution.Action.RETRY;
import static io.quorate.core.tx.machine.Resolution.Action.TAKE_AS_DONE;
import static org.assertj.core.api.Assertions.assertThat;

import cards.MockProvider.Fault;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.runtime.Operator;
import io.quorate.saga.TestSagas;
import io.quorate.spring.AutoConfigureSagas;
import io.quorate.spring.CoordinatorAutoConfiguration;
import io.quorate.spring.Sagas;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestMethodOrder;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.test.context.DynamicPropertyRegistrar;

/** Compares each saga's outcome with the provider's ledger. The order only fixes the output. */
@SpringBootTest(properties = "spring.main.banner-mode=off")
@AutoConfigureSagas
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CardPaymentTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration HOUR = Duration.ofHours(1);

  /** Has no database, because the sagas run on the in-memory log. */
  @SpringBootApplication(exclude = CoordinatorAutoConfiguration.class)
  static class Application {
    @Bean
    MockProvider mockProvider() throws IOException {
      return new MockProvider();
    }

    @Bean
    DynamicPropertyRegistrar providerUrl(MockProvider provider) {
      return properties -> properties.add("provider.url", provider::url);
    }
  }

  @Autowired Sagas sagas;
  @Autowired TestSagas clock;
  @Autowired MockProvider provider;
  private String id;

  @BeforeEach
  void reset(TestInfo test) {
    id = test.getTestMethod().orElseThrow().getName();
    provider.reset(clock::now);
  }

  @Test
  @Order(1)
  void only_the_charge_carries_the_key() {
    start("purchase", "good");

    expect("accepted", Outcome.Done.class, 40);
    assertThat(provider.stepHeaders()).containsExactly("/charges Idempotency-key");
  }

  @Test
  @Order(2)
  void a_decline_is_neither_retried_nor_refunded() {
    start("deposit", "declined");

    expect("declined", Outcome.Undone.class);
    assertThat(provider.requests()).containsExactly("/charges 402");
  }

  @Test
  @Order(3)
  void a_lost_response_is_retried_with_the_same_key() {
    provider.inject(Fault.RESPONSE_LOST);
    start("purchase", "good");
    provider.inject(Fault.NONE);
    clock.advance(MINUTE);

    expect("response lost", Outcome.Done.class, 40);
    assertThat(provider.requests()).containsExactly("/charges lost", "/charges 201");
  }

  @Test
  @Order(4)
  void a_key_in_use_is_not_a_decline() {
    provider.inject(Fault.STILL_RUNNING);
    start("purchase", "good");
    clock.advance(Duration.ofSeconds(5));
    provider.finishCharges();
    clock.advance(MINUTE);

    expect("key in use", Outcome.Done.class, 40);
    assertThat(provider.requests())
        .startsWith("/charges 504", "/charges 409")
        .endsWith("/charges 201");
  }

  @Test
  @Order(5)
  void a_retry_with_an_expired_key_parks_again() {
    retryAfterThreeDays(Fault.RESPONSE_LOST);
    expect("key expired, retried", Outcome.Parked.class, 40);
    System.out.println("  " + ((Outcome.Parked<?>) outcome()).why());

    assertThat(operator().resolveAll(parked -> true, RETRY, "alice", "outage over")).isZero();
    expect("key expired, retried in bulk", Outcome.Parked.class, 40);

    resolve(TAKE_AS_DONE, "the provider has the charge");
    expect("key expired, taken as done", Outcome.Done.class, 40);
  }

  @Test
  @Order(6)
  void a_second_retry_overrides_the_expiry() {
    retryAfterThreeDays(Fault.REQUEST_DELAYED);
    resolve(RETRY, "the provider has no charge");

    expect("key expired, overridden, no earlier charge", Outcome.Done.class, 40);
  }

  @Test
  @Order(7)
  void an_override_charges_twice_if_the_first_charge_exists() {
    retryAfterThreeDays(Fault.RESPONSE_LOST);
    resolve(RETRY, "did not check");

    expect("key expired, overridden by mistake", Outcome.Done.class, 40, 40);
  }

  @Test
  @Order(8)
  void a_charge_in_doubt_is_refunded() {
    provider.inject(Fault.RESPONSE_LOST);
    start("deposit", "good");
    clock.advance(HOUR);

    expect("refund, charge exists", Outcome.Undone.class, 40, -40);
  }

  @Test
  @Order(9)
  void a_refund_that_overtakes_its_charge_has_nothing_to_undo() {
    refundBeforeTheChargeArrives();

    expect("refund, charge arrives later and is rejected", Outcome.Undone.class);
  }

  @Test
  @Order(10)
  void the_money_is_kept_if_the_provider_accepts_the_late_charge() {
    provider.acceptChargesAfterRefunds();
    refundBeforeTheChargeArrives();

    expect("refund, charge arrives later and is accepted", Outcome.Undone.class, 40);
  }

  private void retryAfterThreeDays(Fault fault) {
    provider.inject(fault);
    start("purchase", "good");
    clock.advance(Duration.ofDays(3));
    assertThat(outcome()).isInstanceOf(Outcome.Parked.class);
    provider.reset(clock::now);

    resolve(RETRY, "outage over");

    assertThat(outcome())
        .isInstanceOfSatisfying(
            Outcome.Parked.class, parked -> assertThat(parked.why()).contains("idempotency key"));
    assertThat(provider.requests()).isEmpty();
  }

  private void refundBeforeTheChargeArrives() {
    provider.inject(Fault.REQUEST_DELAYED);
    start("deposit", "good");
    clock.advance(HOUR);
    assertThat(provider.requests()).endsWith("/refunds 404");
    provider.finishCharges();
  }

  private void start(String saga, String card) {
    sagas.start(sagas.definition(saga, Payment.class), id, new Payment(id, card, 40));
  }

  private void resolve(Resolution.Action action, String why) {
    operator().resolve(new TxId(id), new Resolution("charge", action, "alice", why));
  }

  private Operator operator() {
    return clock.coordinator().operator();
  }

  private Outcome<?> outcome() {
    return sagas.outcome(id).orElseThrow();
  }

  private void expect(String label, Class<?> outcome, Integer... ledger) {
    assertThat(outcome()).isInstanceOf(outcome);
    assertThat(provider.ledger(id)).containsExactly(ledger);
    System.out.println(label + ": " + outcome.getSimpleName() + ", ledger " + provider.ledger(id));
  }
}
