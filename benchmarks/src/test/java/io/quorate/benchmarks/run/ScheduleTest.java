package io.quorate.benchmarks.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.benchmarks.kit.Load;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ScheduleTest {

  @Test
  void budget_shortens_the_warmup_before_the_turns() {
    Schedule full = Schedule.of(Load.platform(1));
    assertThat(full.within(Duration.ofHours(1), 2)).isEqualTo(full);
    Schedule pair = full.within(Duration.ofMinutes(1), 2);
    assertThat(pair.turns()).isEqualTo(full.turns());
    assertThat(pair.spareTurns()).isZero();
    assertThat(pair.warmupMax()).hasMillis(17_400);
    assertThat(full.within(Duration.ZERO, 2).turns()).isOne();
  }

  @Test
  void number_of_turns_is_checked() {
    assertThatThrownBy(() -> Schedule.of().with(List.of(), 0))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("turns: 0 (expected: >= 1)");
  }

  @Test
  void only_subjects_that_comparisons_connect_are_alive_together() {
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
  void names_of_subjects_are_unique_and_comparisons_name_subjects() {
    SubjectSpec a = SubjectSpec.ours("a", Object.class, Map.of());
    assertThatThrownBy(() -> new Benchmark("x", "x", "x", List.of(a, a), List.of(), List.of()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("subjects: [a, a] (expected: unique names)");
    assertThatThrownBy(
            () ->
                new Benchmark(
                    "x",
                    "x",
                    "x",
                    List.of(a),
                    List.of(new Benchmark.Comparison("a", "b")),
                    List.of()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("comparisons: ");
  }
}
