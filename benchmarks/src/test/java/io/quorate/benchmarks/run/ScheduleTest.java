package io.quorate.benchmarks.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.benchmarks.kit.Load;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests the planning of a run. The subjects alternate, and a "turn" is one short measurement of one
 * subject.
 */
final class ScheduleTest {

  @Test
  void time_budget_shortens_the_warmup_before_it_reduces_the_number_of_turns() {
    Schedule full = Schedule.of(Load.platform(1));
    assertThat(full.within(Duration.ofHours(1), 2)).isEqualTo(full);
    Schedule pair = full.within(Duration.ofMinutes(1), 2);
    assertThat(pair.turns()).isEqualTo(full.turns());
    assertThat(pair.spareTurns()).isZero();
    assertThat(pair.warmupMax()).hasMillis(17_400);
    assertThat(full.within(Duration.ZERO, 2).turns()).isOne();
  }

  @Test
  void schedule_with_zero_turns_is_rejected() {
    assertThatThrownBy(() -> Schedule.of().with(List.of(), 0))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("turns: 0 (expected: >= 1)");
  }

  @Test
  void subjects_are_grouped_only_if_compared_directly_or_transitively() {
    List<SubjectSpec> subjects =
        Stream.of("a", "b", "c", "d")
            .map(name -> SubjectSpec.ours(name, Object.class, Map.of()))
            .toList();
    List<Benchmark.Comparison> pairs =
        List.of(new Benchmark.Comparison("c", "d"), new Benchmark.Comparison("a", "d"));
    assertThat(
            new Benchmark("x", "x", "x", subjects, pairs, List.of())
                .groups().stream().map(group -> group.stream().map(SubjectSpec::name).toList()))
        .containsExactly(List.of("a", "c", "d"), List.of("b"));
  }

  @Test
  void duplicate_subject_names_and_comparisons_with_unknown_subjects_are_rejected() {
    SubjectSpec a = SubjectSpec.ours("a", Object.class, Map.of());
    assertThatThrownBy(() -> new Benchmark("x", "x", "x", List.of(a, a), List.of(), List.of()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("subjects: [a, a] (expected: unique names)");
    assertThatThrownBy(() ->
            new Benchmark(
                "x", "x", "x", List.of(a), List.of(new Benchmark.Comparison("a", "b")), List.of()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("comparisons: ");
  }
}
