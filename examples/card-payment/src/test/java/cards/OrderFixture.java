package cards;

import static org.assertj.core.api.Assertions.assertThat;

import cards.MockLedger.Card;
import cards.MockProvider.Fault;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Outcome.Done;
import io.quorate.core.tx.Outcome.Pending;
import io.quorate.core.tx.Outcome.Undone;
import io.quorate.saga.TestSagas;
import io.quorate.spring.AutoConfigureSagas;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.springframework.beans.factory.annotation.Autowired;

/** Follows one order on an in-memory log, with a clock that the test advances. */
@AutoConfigureSagas
abstract class OrderFixture extends ShopFixture {
  static final Duration MINUTE = Duration.ofMinutes(1);
  static final Duration HOUR = Duration.ofHours(1);

  @Autowired TestSagas clock;
  String id;

  @BeforeEach
  void chooseOrder() {
    id = product; // Distinct for each test, because the barrier's rows stay in the database.
    provider.reset(clock::now, ledger);
  }

  void place(Card card) {
    place(id, card.name());
  }

  /** Places the order, and takes it past the capture. */
  void pay(Card card) {
    place(card);
    deliverWebhooks();
    expect(Pending.class, 0, 40);
  }

  void pack() {
    assertThat(post(id + "/parcel", "parcel-1")).isEqualTo(202);
  }

  void cancel() {
    assertThat(post(id + "/cancellation", "")).isEqualTo(202);
  }

  /** Starts a faulty saga of {@link TestApplication}, which has neither stock nor a status. */
  void startFaulty(String saga) {
    sagas.start(sagas.definition(saga, Order.class), id, new Order(id, product, "GOOD", 40));
  }

  void loseNextResponse() {
    provider.inject(Fault.RESPONSE_LOST);
    provider.beforeNextResponse(() -> provider.inject(Fault.NONE));
  }

  void finishRequests() {
    provider.finishRequests();
    deliverWebhooks();
    clock.advance(HOUR);
  }

  Outcome<?> outcome() {
    return sagas.outcome(id).orElseThrow();
  }

  void expectLedger(Class<?> outcome, long held, long paid) {
    assertThat(outcome()).isInstanceOf(outcome);
    assertThat(ledger.held()).as("held").isEqualTo(held);
    assertThat(ledger.paid()).as("paid").isEqualTo(paid);
  }

  /**
   * Checks the outcome and the ledger, and that the stock and the order's status agree with them.
   */
  void expect(Class<?> outcome, long held, long paid) {
    expectLedger(outcome, held, paid);
    assertThat(stock()).as("stock").isEqualTo(outcome == Undone.class ? STOCK : STOCK - 1);
    assertThat(status(id))
        .matches(
            switch (outcome()) {
              case Done<?> done -> "shipped";
              case Undone<?> undone -> "cancelled";
              default -> "placed|cancelling";
            });
  }
}
