package io.quorate.saga;

import static io.quorate.saga.Shop.ORDER;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.retry.Retry;
import io.quorate.testkit.crash.CrashPoints;
import io.quorate.testkit.crash.CrashReport;
import io.quorate.testkit.crash.Verifies;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Injects crashes at every append and message of a saga, and checks the transaction invariants. */
@Verifies({
  "INV-tx-A",
  "INV-tx-B",
  "INV-tx-C",
  "INV-tx-D",
  "INV-tx-E",
  "INV-tx-F",
  "INV-tx-G",
  "INV-tx-H",
  "INV-tx-I"
})
class SagaCrashTest {
  private final Shop shop = new Shop();
  private final Step<Shop.Order, Void> pay = shop.steps.pivot("pay", (c, o) -> {});

  @Test
  @Tag("integration")
  void three_sequential_steps_survive_every_pair_of_faults() {
    report(of(shop.named("line").then(shop.hold).then(pay).then(ship()).build()).exhaust());
  }

  @Tag("integration")
  @Test
  void three_steps_in_parallel_survive_every_pair_of_faults() {
    report(of(shop.named("parallel").allOf(shop.hold, shop.authorize).then(pay).build()).exhaust());
  }

  @Test
  void the_order_saga_survives_a_crash_at_every_point() {
    report(of(orderSaga()).crashesMax(1).mishapsMax(0).exhaust());
  }

  @Test
  void the_order_saga_survives_every_single_fault() {
    SagaDefinition<Shop.Order> placeOrder = orderSaga();
    Shop.Order order = ORDER;
    CrashPoints.of(placeOrder.protocol(), placeOrder.input().encode(order)).faultsMax(1).exhaust();
  }

  private SagaDefinition<Shop.Order> orderSaga() {
    return shop.named("shop").allOf(shop.hold, shop.authorize).then(pay).then(ship()).build();
  }

  @Tag("integration")
  @Test
  void start_durable_survives_the_loss_of_every_lazy_record() {
    report(
        of(shop.named("lazy")
                .then(shop.hold)
                .then(pay)
                .then(ship())
                .durability(Durability.START_DURABLE)
                .build())
            .crashesMax(1)
            .exhaust());
  }

  @Test
  void a_deadline_may_pass_at_any_point() {
    report(
        of(shop.named("deadline")
                .then(shop.hold)
                .then(pay)
                .deadline(java.time.Duration.ofSeconds(1))
                .build())
            .crashesMax(1)
            .exhaust());
  }

  @Test
  @Tag("integration")
  void two_sagas_that_want_one_lock_survive_every_crash() {
    SagaDefinition<Shop.Order> locked =
        shop.named("locked").then(shop.hold.lock(o -> "sku:" + o.sku())).then(pay).build();
    byte[] input = locked.input().encode(ORDER);
    report(
        CrashPoints.of(locked.protocol(), input).and(input).crashesMax(1).mishapsMax(0).exhaust());
  }

  @Test
  void a_wide_saga_survives_randomly_sampled_crashes() {
    report(
        of(shop.named("wide")
                .allOf(shop.hold, shop.authorize, plain("a"), plain("b"), plain("c"))
                .then(pay)
                .then(ship())
                .build())
            .sample(500));
  }

  private Step<Shop.Order, Void> plain(String name) {
    return shop.steps.compensatable(name, (c, o) -> {}, (c, o) -> {});
  }

  /** Uses three attempts, because the default of thirty would only make the runs longer. */
  private Step<Shop.Order, Void> ship() {
    return shop.steps.retriable("ship", (c, o) -> {}).retry(Retry.forever().attempts(3));
  }

  private static CrashPoints of(SagaDefinition<Shop.Order> saga) {
    return CrashPoints.of(saga.protocol(), saga.input().encode(ORDER));
  }

  private static void report(CrashReport report) {
    System.out.println(report);
    assertThat(report.crashPoints()).as("crash points explored").isGreaterThan(10);
    assertThat(report.ends()).containsKeys("done", "undone");
  }
}
