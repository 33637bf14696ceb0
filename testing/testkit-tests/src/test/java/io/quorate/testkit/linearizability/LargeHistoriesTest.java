package io.quorate.testkit.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.linearizability.Operation.Outcome;
import io.quorate.testkit.linearizability.Verdict.Linearizable;
import io.quorate.testkit.linearizability.Verdict.Violation;
import io.quorate.testkit.seed.SeededRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the linearizability checker scales to large histories. It counts search steps instead
 * of measuring time, so the results do not depend on the machine.
 */
final class LargeHistoriesTest {
  private static final int CLIENTS = 10;

  private final Linearizability<Register.Content> checker = Linearizability.of(new Register());

  @Test
  @Tag("integration")
  void a_hundred_thousand_operations_on_a_thousand_keys_need_under_ten_search_steps_each() {
    List<String> keys = IntStream.range(0, 1_000).mapToObj(i -> "k" + i).toList();
    List<Operation> history = new Executions(new SeededRandom(7), 50, 5, 0.03).run(100_000, keys);
    assertThat(searchSteps(history)).isLessThan(1_000_000);
  }

  @Test
  void the_search_stays_bounded_on_one_key_with_some_unknown_outcomes() {
    for (int distinctValues : new int[] {0, 2, 5, 30}) {
      List<Operation> history = singleKeyHistory(distinctValues);
      assertThat(searchSteps(history)).as("%d values", distinctValues).isLessThan(2_000_000);
    }
  }

  private long searchSteps(List<Operation> history) {
    Verdict verdict = checker.check(new History(history));
    assertThat(verdict).isInstanceOf(Linearizable.class);
    return ((Linearizable) verdict).steps();
  }

  /**
   * Generates a linearizable history of 5,000 operations, about 3% of them with an unknown outcome.
   *
   * @param distinctValues the number of different values written, or 0 for a unique one per write
   */
  private static List<Operation> singleKeyHistory(int distinctValues) {
    List<Operation> history =
        new Executions(new SeededRandom(11), CLIENTS, distinctValues, 0.03)
            .run(5_000, List.of("x"));
    history.sort(Comparator.comparingLong(Operation::startNanos));
    return history;
  }

  @Test
  void a_stale_read_after_many_writes_of_unknown_outcome_yields_a_small_counterexample() {
    List<Operation> history = new ArrayList<>(singleKeyHistory(2));
    int readIndex = 4_000;
    while (!history.get(readIndex).op().equals("get")
        || history.get(readIndex).outcome() != Outcome.OK) {
      readIndex++;
    }
    Operation read = history.get(readIndex);
    Operation stale =
        Calls.get(
            (int) read.client(), null, read.startNanos(), Objects.requireNonNull(read.endNanos()));
    history.set(readIndex, stale);
    Verdict verdict = checker.stepsMax(5_000_000).check(new History(history));
    assertThat(verdict).isInstanceOf(Violation.class);
    Violation violation = (Violation) verdict;
    assertThat(violation.operations()).hasSizeLessThan(1_000).contains(stale);
    assertThat(history).containsAll(violation.operations());
    assertThat(checker.stepsMax(1_000_000).shrink(violation).operations())
        .hasSizeLessThan(20)
        .contains(stale);
  }

  @Test
  void the_number_of_search_steps_does_not_depend_on_the_input_order() {
    List<Operation> history = singleKeyHistory(5);
    assertThat(searchSteps(new SeededRandom(1).shuffled(history))).isEqualTo(searchSteps(history));
  }
}
