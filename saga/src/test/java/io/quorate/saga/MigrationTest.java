package io.quorate.saga;

import static io.quorate.saga.SagaDriver.NO;
import static io.quorate.saga.Shop.ORDER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.codec.Codec;
import org.junit.jupiter.api.Test;

/**
 * Tests migrating a running saga to a new version of its definition. Each deployment is simulated
 * as a crash followed by recovery with the new definition.
 */
class MigrationTest {
  record NewOrder(String id, String sku, long cents, String currency) {}

  private final Shop shop = new Shop();
  private final SagaDefinition<Shop.Order> v1 =
      SagaDefinition.named("order", 1, Shop.Order.class)
          .then(shop.hold)
          .then(shop.authorize)
          .then(shop.capture)
          .build();

  private SagaBuilder<Shop.Order> v2() {
    return SagaDefinition.named("order", 2, Shop.Order.class);
  }

  private final Step<Shop.Order, Shop.Receipt> reserve =
      shop.steps.compensatable(
          "reserve-money",
          Shop.Receipt.class,
          (c, o) -> new Shop.Receipt(o.cents()),
          (c, o, r) -> shop.effects.add("give back " + r.map(Shop.Receipt::cents).orElse(-1L)));
  private final Step<Shop.Order, Void> capture = shop.steps.pivot("capture", (c, o) -> {});

  @Test
  void a_migrated_saga_continues_with_the_new_step_names() {
    SagaDefinition<Shop.Order> v2 =
        v2().then(shop.hold)
            .then(reserve)
            .then(capture)
            .migrate(
                Migration.<Shop.Order>from(1)
                    .keep("hold", "capture")
                    .rename("authorize", "reserve-money"))
            .build();
    SagaDriver<Shop.Order> saga = SagaDriver.begin(v1, ORDER).perform("hold").perform("authorize");
    saga.crash(/* keepLazy= */ true, v2);
    assertThat(saga.calls()).containsExactly("capture");
    assertThat(saga.written()).as("the change of version is durable").containsExactly("STEP");
    saga.reply("capture", NO).perform("~reserve-money");
    assertThat(shop.effects).endsWith("give back 500");
    saga.crash(/* keepLazy= */ true, v2).perform("~hold");
    assertThat(saga.reported()).isInstanceOf(Outcome.Undone.class);
  }

  @Test
  void a_retired_step_is_never_started_and_is_undone_last() {
    SagaDefinition<Shop.Order> v2 =
        v2().then(shop.authorize)
            .then(capture)
            .migrate(Migration.<Shop.Order>from(1).keep("authorize", "capture").retire(shop.hold))
            .build();
    SagaDriver<Shop.Order> saga =
        SagaDriver.begin(v1, ORDER).perform("hold").crash(/* keepLazy= */ true, v2);
    assertThat(saga.calls()).containsExactly("authorize");
    saga.perform("authorize").reply("capture", NO);
    assertThat(saga.calls()).containsExactly("~authorize");
    saga.perform("~authorize").crash(/* keepLazy= */ true, v2);
    shop.effects.clear();
    saga.perform("~hold");
    assertThat(shop.effects).containsExactly("release shelf of apple");
    assertThat(saga.reported()).isInstanceOf(Outcome.Undone.class);
  }

  @Test
  void the_input_changes_with_the_version_and_stays_changed() {
    Steps<NewOrder> steps = Step.on(NewOrder.class);
    var hold =
        steps.compensatable("hold", Shop.Hold.class, (c, o) -> new Shop.Hold(""), (c, o, r) -> {});
    var pay =
        steps.pivot("pay", (c, o) -> shop.effects.add("pay " + o.cents() + " " + o.currency()));
    SagaDefinition<NewOrder> v2 =
        SagaDefinition.named("order", 2, NewOrder.class)
            .then(hold)
            .then(pay)
            .migrate(
                Migration.<NewOrder>from(1)
                    .input(
                        Codec.of(Shop.Order.class),
                        Codec.of(NewOrder.class),
                        o -> new NewOrder(o.id(), o.sku(), o.cents(), "EUR"))
                    .keep("hold")
                    .rename("capture", "pay"))
            .build();
    SagaDefinition<Shop.Order> old =
        SagaDefinition.named("order", 1, Shop.Order.class)
            .then(shop.hold)
            .then(shop.capture)
            .build();
    SagaDriver<?> saga = SagaDriver.begin(old, ORDER).perform("hold");
    crash(saga, v2);
    saga.perform("pay");
    assertThat(shop.effects).endsWith("pay 500 EUR");
  }

  @SuppressWarnings("unchecked") // The migration changes the input type.
  private static void crash(SagaDriver<?> saga, SagaDefinition<?> with) {
    ((SagaDriver<Object>) saga).crash(/* keepLazy= */ true, (SagaDefinition<Object>) with);
  }

  @Test
  void a_step_in_flight_under_the_old_version_counts_as_possibly_run_under_the_new_one() {
    SagaDefinition<Shop.Order> v2 =
        v2().then(shop.authorize)
            .then(shop.hold)
            .then(capture)
            .migrate(Migration.<Shop.Order>from(1).keep("authorize", "hold", "capture"))
            .build();
    SagaDefinition<Shop.Order> parallel =
        SagaDefinition.named("order", 1, Shop.Order.class)
            .allOf(shop.hold, shop.authorize)
            .then(shop.capture)
            .build();
    SagaDriver<Shop.Order> saga = SagaDriver.begin(parallel, ORDER).crash(/* keepLazy= */ true, v2);
    assertThat(saga.calls()).containsExactly("authorize");
    saga.reply("authorize", NO);
    assertThat(saga.calls()).as("hold was in flight under version 1").containsExactly("~hold");
  }

  @Test
  void a_pivot_in_flight_under_the_old_version_keeps_the_new_one_going_forward() {
    SagaDefinition<Shop.Order> v2 =
        v2().then(shop.hold)
            .then(capture)
            .then(shop.ship)
            .migrate(Migration.<Shop.Order>from(1).keep("hold", "capture").add("ship"))
            .build();
    SagaDriver<Shop.Order> saga =
        SagaDriver.begin(withoutAuthorize(), ORDER).perform("hold").crash(/* keepLazy= */ true, v2);
    saga.cancel();
    assertThat(saga.standing().direction())
        .as("the cancellation is ignored")
        .isEqualTo(Outcome.Direction.UNDECIDED);
  }

  private SagaDefinition<Shop.Order> withoutAuthorize() {
    return SagaDefinition.named("order", 1, Shop.Order.class)
        .then(shop.hold)
        .then(shop.capture)
        .build();
  }

  @Test
  void a_step_that_may_fail_is_not_added_to_a_saga_past_its_point_of_no_return() {
    SagaDefinition<Shop.Order> v2 =
        v2().then(shop.hold)
            .then(shop.authorize)
            .then(capture)
            .migrate(Migration.<Shop.Order>from(1).keep("hold", "capture").add("authorize"))
            .build();
    SagaDriver<Shop.Order> before =
        SagaDriver.begin(withoutAuthorize(), ORDER).crash(/* keepLazy= */ true, v2);
    before.ok("hold");
    assertThat(before.calls()).as("the added step runs").containsExactly("authorize");

    SagaDriver<Shop.Order> during = SagaDriver.begin(withoutAuthorize(), ORDER).perform("hold");
    assertThatThrownBy(() -> during.crash(/* keepLazy= */ true, v2))
        .hasMessageContaining("has passed its point of no return, or may have")
        .hasMessageContaining("authorize (compensatable)")
        .hasMessageContaining("keep version 1 registered");

    SagaDefinition<Shop.Order> otherPivot =
        v2().then(shop.hold)
            .then(shop.steps.pivot("charge", (c, o) -> {}))
            .migrate(
                Migration.<Shop.Order>from(1)
                    .keep("hold")
                    .add("charge")
                    .retire(shop.capture)
                    .retire(shop.ship))
            .build();
    SagaDriver<Shop.Order> decided =
        SagaDriver.begin(v1WithShipping(), ORDER).ok("hold").ok("capture");
    assertThatThrownBy(() -> decided.crash(/* keepLazy= */ true, otherPivot))
        .hasMessageContaining("charge (pivot)");
    SagaDriver<Shop.Order> rollingBack = SagaDriver.begin(withoutAuthorize(), ORDER).ok("hold");
    rollingBack.reply("capture", NO).crash(/* keepLazy= */ true, v2);
    assertThat(rollingBack.calls()).as("a rollback skips the added step").containsExactly("~hold");
  }

  private SagaDefinition<Shop.Order> v1WithShipping() {
    return SagaDefinition.named("order", 1, Shop.Order.class)
        .then(shop.hold)
        .then(shop.capture)
        .then(shop.ship)
        .build();
  }

  @Test
  void a_history_with_a_step_that_the_migration_omits_is_rejected() {
    SagaDefinition<Shop.Order> v2 =
        v2().then(shop.authorize).migrate(Migration.<Shop.Order>from(1).keep("authorize")).build();
    SagaDriver<Shop.Order> saga = SagaDriver.begin(v1, ORDER).perform("hold");
    assertThatThrownBy(() -> saga.crash(/* keepLazy= */ true, v2))
        .hasMessageContaining("from version 1 to 2 does not cover the steps [hold]");
  }

  @Test
  void a_newer_history_or_changed_steps_under_the_same_version_are_refused() {
    SagaDefinition<Shop.Order> changed =
        SagaDefinition.named("order", 1, Shop.Order.class).then(shop.authorize).build();
    SagaDriver<Shop.Order> saga = SagaDriver.begin(v1, ORDER).perform("hold");
    assertThatThrownBy(() -> saga.crash(/* keepLazy= */ true, changed))
        .hasMessageContaining("has run steps [hold]")
        .hasMessageContaining("raise the version");
    SagaDefinition<Shop.Order> v2 = v2().then(shop.hold).then(capture).build();
    SagaDriver<Shop.Order> newer = SagaDriver.begin(v2, ORDER).perform("hold");
    assertThatThrownBy(() -> newer.crash(/* keepLazy= */ true, v1))
        .hasMessageContaining("follows version 2")
        .hasMessageContaining("version 1 is registered");
  }

  @Test
  void a_migration_with_a_missing_or_unknown_step_is_rejected_when_built() {
    assertThatThrownBy(() ->
            v2().then(shop.hold)
                .then(reserve)
                .migrate(Migration.<Shop.Order>from(1).keep("hold"))
                .build())
        .isInstanceOf(InvalidSagaException.class)
        .hasMessageContaining("does not cover the steps [reserve-money]");
    assertThatThrownBy(() ->
            v2().then(shop.hold)
                .migrate(Migration.<Shop.Order>from(1).keep("hold", "gone"))
                .build())
        .hasMessageContaining("leads to [gone]");
    assertThatThrownBy(() -> Migration.<Shop.Order>from(1).keep("a").rename("b", "a"))
        .hasMessageContaining("new step \"a\" twice");
    assertThatThrownBy(() -> v2().migrate(Migration.<Shop.Order>from(2)))
        .hasMessageContaining("an older version");
  }
}
