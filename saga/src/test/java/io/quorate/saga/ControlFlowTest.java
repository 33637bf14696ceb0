package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Lists, conditions and the final action across restarts and releases. */
@Tag("integration")
class ControlFlowTest extends LongRunning {
  private final Step<Integer, Void> reserve =
      Step.on(Integer.class)
          .compensatable(
              "reserve",
              (c, item) -> {
                if (item == 500) {
                  throw new Refusal("sold out");
                }
                calls.add("+" + item);
              },
              (c, item) -> calls.add("-" + item));

  private SagaBuilder<String> lines(int count) {
    return SagaDefinition.named("order", 1, String.class)
        .forEach("line", input -> IntStream.range(0, count).boxed().toList(), reserve);
  }

  @ParameterizedTest
  @EnumSource
  void a_saga_of_zero_items_ends_with_its_start(Setup setup) throws Exception {
    start(setup, lines(0).build());

    assertThat(awaitOutcome(ID)).isInstanceOf(Outcome.Done.class);
    assertThat(calls).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void a_refusal_of_item_500_compensates_the_earlier_ones_in_reverse(Setup setup) throws Exception {
    start(setup, lines(998).then(pay).build());

    assertThat(awaitOutcome(ID)).isEqualTo(new Outcome.Undone<>(ID, "line/500 refused: sold out"));
    assertThat(calls)
        .isEqualTo(
            IntStream.range(0, 1000).mapToObj(i -> i < 500 ? "+" + i : "-" + (999 - i)).toList());
  }

  @ParameterizedTest
  @EnumSource
  void a_release_changes_neither_recorded_items_nor_recorded_conditions(Setup setup)
      throws Exception {
    var gift =
        steps.compensatable(
            "gift", (c, input) -> calls.add("wrap"), (c, input) -> calls.add("unwrap"));
    start(
        setup,
        lines(2)
            .then(hold.when((c, input) -> true))
            .then(gift.when((c, input) -> false))
            .then(approval)
            .build());
    awaitWaiting(ID);

    restart(
        lines(5)
            .then(hold.when((c, input) -> false))
            .then(gift.when((c, input) -> true))
            .then(approval)
            .build());
    advance(FORTNIGHT);

    assertThat(awaitOutcome(ID)).isInstanceOf(Outcome.Undone.class);
    assertThat(calls).containsExactly("+0", "+1", "hold", "release", "-1", "-0");
  }

  @ParameterizedTest
  @EnumSource
  void a_migration_keeps_items_waits_and_the_compensation_of_a_newly_conditional_step(Setup setup)
      throws Exception {
    start(setup, lines(2).then(hold).then(approval).build());
    Instant due = awaitWaiting(ID);
    var second = steps.await("second", String.class, FORTNIGHT);

    restart(
        SagaDefinition.named("order", 2, String.class)
            .forEach("item", input -> List.of(9), reserve)
            .then(hold.when((c, input) -> false))
            .forEach("extra", input -> List.of(7), reserve)
            .then(approval.at("first"))
            .then(second)
            .migrate(
                Migration.<String>from(1)
                    .rename("line", "item")
                    .keep("hold")
                    .rename("approval", "first")
                    .add("extra", "second"))
            .build());
    sender().signal(ID, second, "early");
    await().until(() -> calls.contains("+7"));
    assertThat(awaitWaiting(ID)).isEqualTo(due);
    advance(FORTNIGHT);

    assertThat(awaitOutcome(ID)).asString().contains("first timed out");
    assertThat(calls).containsExactly("+0", "+1", "hold", "+7", "-7", "release", "-1", "-0");
  }

  @ParameterizedTest
  @EnumSource
  void on_end_runs_again_with_the_same_key_after_its_process_stopped(Setup setup) throws Exception {
    var order =
        SagaDefinition.named("order", 1, String.class)
            .then(approval)
            .onEnd((c, input) -> {
              calls.add(c.key() + " " + c.undoReason().orElseThrow());
              new CountDownLatch(calls.size() == 1 ? 1 : 0).await();
            })
            .build();
    start(setup, order);
    owner().cancel(ID, "changed plans").join();
    await().until(() -> !calls.isEmpty());

    restart(order);

    assertThat(awaitOutcome(ID)).isInstanceOf(Outcome.Undone.class);
    assertThat(calls)
        .hasSizeGreaterThan(1)
        .containsOnly("order/1#@end/TRY cancelled: changed plans");
  }
}
