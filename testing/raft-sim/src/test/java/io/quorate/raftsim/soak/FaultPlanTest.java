package io.quorate.raftsim.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.raftsim.soak.Fault.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class FaultPlanTest {
  private static List<Fault> first(int faults, long seed) {
    FaultPlan plan = new FaultPlan(seed, EnumSet.allOf(Kind.class));
    List<Fault> drawn = new ArrayList<>();
    for (int i = 0; i < faults; i++) {
      drawn.add(plan.next());
    }
    return drawn;
  }

  @Test
  void the_seed_determines_the_plan() {
    assertThat(first(50, 7)).isEqualTo(first(50, 7)).isNotEqualTo(first(50, 8));
  }

  @Test
  void each_round_contains_every_kind_once() {
    List<Kind> kinds = new ArrayList<>();
    first(100, 7).forEach(fault -> kinds.addAll(fault.kinds()));
    int round = Kind.values().length;
    for (int from = 0; from + round <= kinds.size(); from += round) {
      assertThat(kinds.subList(from, from + round)).containsExactlyInAnyOrder(Kind.values());
    }
  }

  @Test
  void concurrent_faults_are_of_different_kinds() {
    assertThat(first(5_000, 7))
        .allMatch(fault -> Set.copyOf(fault.kinds()).size() == fault.kinds().size());
  }

  @Test
  void two_logs_are_never_damaged_at_once() {
    assertThatThrownBy(() -> new Fault(List.of(Kind.LOSE_END, Kind.FLIP_BIT), Duration.ZERO))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("majority");
    FaultPlan plan = new FaultPlan(7, List.of(Kind.LOSE_END, Kind.FLIP_BIT));
    for (int i = 0; i < 100; i++) {
      assertThat(plan.next().kinds()).hasSize(1);
    }
  }

  @Test
  void a_membership_change_is_always_combined_with_another_fault() {
    assertThat(first(500, 7))
        .filteredOn(fault -> fault.kinds().getFirst().changesMembership())
        .isNotEmpty()
        .allMatch(fault -> fault.kinds().size() == 2);
  }

  @Test
  void a_plan_contains_only_the_requested_kinds() {
    FaultPlan plan = new FaultPlan(7, List.of(Kind.RING));
    assertThat(plan.next().kinds()).containsOnly(Kind.RING);
  }
}
