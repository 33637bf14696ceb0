package io.quorate.saga;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.testkit.crash.CrashPoints;
import io.quorate.testkit.crash.Fault;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** The example in the guide to long-running sagas. */
class ApprovalExampleTest {
  record Line(String sku) {}

  record Order(List<Line> lines, int cents) {}

  record Approval(String role) {}

  private static final Line RELEASED = new Line("(released)");

  private final Map<String, Line> stock = new ConcurrentHashMap<>();
  private boolean arePaymentsDown;
  private final Map<String, Integer> charges =
      new ConcurrentHashMap<>() {
        @Override
        public Integer put(String key, Integer cents) {
          if (arePaymentsDown) {
            throw new IllegalStateException("connection refused");
          }
          return super.put(key, cents);
        }
      };
  private final Map<String, String> mail = new ConcurrentHashMap<>();
  private final TxId id = new TxId("order/4711");
  private final Order sofa = new Order(List.of(new Line("sofa"), new Line("cushion")), 899_00);

  // #region approval-saga
  Steps<Order> steps = Step.on(Order.class);
  Step<Order, Approval> approval = steps.await("approval", Approval.class, ofDays(14));
  Step<Line, Void> reserve =
      Step.on(Line.class)
          .compensatable(
              "reserve",
              (call, line) -> {
                if (RELEASED.equals(stock.putIfAbsent(call.key(), line))) {
                  throw new Refusal("already released");
                }
              },
              (call, line) -> stock.put(call.actionKey(), RELEASED));
  Step<Order, Void> charge =
      steps.pivot("charge", (call, order) -> charges.put(call.key(), order.cents()));

  SagaDefinition<Order> placeOrder =
      SagaDefinition.named("place-order", 1, Order.class)
          .forEach("line", Order::lines, reserve)
          .then(approval.when((call, order) -> order.cents() > 100_00))
          .then(steps.sleep("cool-off", ofDays(3)))
          .then(charge)
          .onEnd((call, order) ->
              mail.put(call.key(), call.undoReason().isEmpty() ? "confirmed" : "cancelled"))
          .build();

  // #endregion

  @Test
  void an_approved_order_is_charged_after_its_cooling_off_period() {
    // #region approval-test
    try (TestSagas sagas = TestSagas.open(placeOrder)) {
      sagas.run(placeOrder, id, sofa);
      sagas.advance(ofDays(13));
      sagas.signal(id, approval, new Approval("manager"));
      assertThat(charges).isEmpty();

      sagas.advance(ofDays(3));
      assertThat(sagas.outcome(id)).isInstanceOf(Outcome.Done.class);
    }
    // #endregion
    assertThat(mail.values()).containsExactly("confirmed");
  }

  @Test
  void an_order_without_approval_is_undone_after_14_days() {
    try (TestSagas sagas = TestSagas.open(placeOrder)) {
      assertThat(sagas.run(placeOrder, id, sofa))
          .isEqualTo(new Outcome.Pending<>(id, Outcome.Direction.UNDECIDED, List.of("approval")));
      assertThat(stock).hasSize(2);

      sagas.advance(ofDays(14));

      assertThat(stillReserved()).isEmpty();
      assertThat(mail.values()).containsExactly("cancelled");
    }
  }

  @Test
  void an_order_outlasts_a_payment_outage_of_half_an_hour() {
    try (TestSagas sagas = TestSagas.open(placeOrder)) {
      sagas.run(placeOrder, id, sofa);
      sagas.signal(id, approval, new Approval("manager"));
      arePaymentsDown = true;
      sagas.advance(ofDays(3).plusMinutes(30));
      assertThat(charges).isEmpty();

      arePaymentsDown = false;
      sagas.advance(ofMinutes(1));

      assertThat(sagas.outcome(id)).isInstanceOf(Outcome.Done.class);
      assertThat(charges.values()).containsExactly(899_00);
    }
  }

  @Test
  void a_reservation_that_arrives_after_its_release_has_no_effect() {
    var report =
        CrashPoints.of(placeOrder.protocol(), placeOrder.input().encode(sofa))
            .receiving("approval", approval.codec().encode(new Approval("manager")))
            .only(List.of(Fault.CALL_LATE, Fault.CANCEL))
            .performingUnguarded(
                () -> List.of(stock, charges, mail).forEach(Map::clear),
                () -> assertThat(stillReserved()).hasSize(charges.isEmpty() ? 0 : 2))
            .exhaust();

    assertThat(report.runs()).isGreaterThan(20);
  }

  private List<Line> stillReserved() {
    return stock.values().stream().filter(line -> !line.equals(RELEASED)).toList();
  }
}
