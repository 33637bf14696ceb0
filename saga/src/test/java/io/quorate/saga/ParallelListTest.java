package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.Resolution;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lists that run in parallel, or are computed from an earlier result. */
class ParallelListTest extends LongRunning {
  private final Step<String, Void> reserve =
      steps.request(
          "reserve",
          Void.class,
          (c, item) -> calls.add("+" + item),
          (c, item, done) -> calls.add("-" + item));

  private TestSagas run(Step<String, ?> step, String items) {
    var saga =
        SagaDefinition.named("order", 1, String.class)
            .then(approval)
            .forEachComputed(
                "line",
                (c, input) -> c.result(approval).chars().mapToObj(Character::toString).toList(),
                step)
            .then(pay)
            .build();
    TestSagas sagas = opened(TestSagas.open(saga));
    sagas.run(saga, ID, "lamp");
    sagas.signal(ID, approval, items);
    return sagas;
  }

  private static void reply(TestSagas sagas, int item, Phase phase) {
    sagas.coordinator().reply(ID + "#line/" + item + "/" + phase, new Verdict.Ok(new byte[0]));
  }

  @Test
  void a_slow_item_occupies_only_one_parallel_slot() {
    TestSagas sagas = run(reserve.parallelism(2), "abcd");
    assertThat(calls).containsExactly("+a", "+b");
    for (int item = 1; item < 4; item++) {
      reply(sagas, item, Phase.TRY);
    }
    assertThat(calls).containsExactly("+a", "+b", "+c", "+d");
    reply(sagas, 0, Phase.TRY);
    assertThat(calls).endsWith("pay");
  }

  @Test
  void a_rollback_compensates_the_items_that_have_begun_within_the_same_bound() {
    TestSagas sagas = run(reserve.parallelism(2), "abcde");
    reply(sagas, 0, Phase.TRY);
    calls.clear();
    sagas.coordinator().cancel(ID, "changed plans").join();
    assertThat(calls).containsExactly("-c", "-b");
    for (int item : new int[] {1, 0, 2}) {
      reply(sagas, item, Phase.CANCEL);
    }
    assertThat(calls).containsExactly("-c", "-b", "-a");
    assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Undone.class);
  }

  @Test
  void a_parked_compensation_does_not_hold_up_the_other_items() {
    TestSagas sagas = run(reserve.parallelism(2).undoRetry(THRICE.attempts(1)), "abcde");
    reply(sagas, 0, Phase.TRY);
    sagas.coordinator().cancel(ID, "changed plans").join();
    sagas.advance(Duration.ofDays(1));
    assertThat(calls).endsWith("-c", "-b", "-a");
    assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Parked.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 997})
  void a_computed_list_may_be_empty_or_fill_the_saga(int items) {
    assertThat(run(hold.parallelism(8), "x".repeat(items)).outcome(ID))
        .isInstanceOf(Outcome.Done.class);
    assertThat(calls).hasSize(items + 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {998, 5_000})
  void a_longer_list_parks_the_saga_which_can_still_be_cancelled(int items) {
    TestSagas sagas = run(hold, "x".repeat(items));
    assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Parked.class).asString().contains("1000");
    assertThat(sagas.coordinator().cancel(ID, "too long").join().outcome())
        .isInstanceOf(Outcome.Undone.class);
    assertThat(calls).isEmpty();
  }

  @Test
  void the_reason_for_a_parked_list_warns_that_taking_it_as_done_skips_its_items() {
    TestSagas sagas = run(hold, "x".repeat(1_500));
    assertThat(sagas.outcome(ID)).asString().contains("no item has run", "TAKE_AS_DONE skips");

    var skip = new Resolution("line", Resolution.Action.TAKE_AS_DONE, "support", "held by hand");
    sagas.coordinator().operator().resolve(ID, skip);

    assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Done.class);
    assertThat(calls).containsExactly("pay");
  }

  @Test
  void the_order_of_kinds_is_checked_when_the_definition_is_built() {
    assertThatThrownBy(() ->
            SagaDefinition.named("order", 1, String.class)
                .then(pay)
                .forEachComputed("line", (c, input) -> List.of(input), hold.parallelism(2))
                .build())
        .isInstanceOf(InvalidSagaException.class);
    assertThatThrownBy(() -> saga(1, hold.parallelism(2)))
        .hasMessageContaining("only to the step of a forEach");
  }
}
