package io.quorate.testkit.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.Scaled;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a correct protocol passes, and that the exploration really injects the expected
 * faults.
 */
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
final class CorrectProtocolTest {
  private static final byte[] INPUT = {};

  /** Uses participants that forget refusals, which is the hardest case for late calls. */
  private static CrashPoints of(ToyProtocol protocol) {
    return CrashPoints.of(protocol, INPUT).forgettingRefusals();
  }

  @Test
  @Tag("extended")
  void three_branches_in_a_row_survive_every_pair_of_faults() {
    CrashReport report = of(ToyProtocol.chain("a", "b", "c")).exhaust();
    assertThat(report.runs()).isGreaterThan(3_000);
    assertThat(report.crashPoints()).isGreaterThan(30);
    assertThat(report.ends()).containsOnlyKeys("done", "undone", "never begun");
    assertThat(report.faults().keySet())
        .as("all faults except those that need a timer")
        .isEqualTo(allBut(Fault.SLOW, Fault.PUT_ASIDE));
  }

  @Tag("long")
  @Test
  void two_branches_in_a_row_survive_every_triple_of_faults() {
    CrashReport report = of(ToyProtocol.chain("a", "b")).faultsMax(3).exhaust();
    assertThat(report.runs()).isGreaterThan(20_000);
    assertThat(report.ends()).containsOnlyKeys("done", "undone", "never begun");
  }

  @Tag("extended")
  @Test
  void parallel_branches_survive_in_every_order() {
    CrashReport report = of(ToyProtocol.parallel("a", "b")).exhaust();
    assertThat(report.ends()).containsOnlyKeys("done", "undone", "never begun");
    assertThat(report.runs()).isGreaterThan(5_000);
  }

  @Tag("extended")
  @Test
  void a_two_phase_protocol_survives_faults() {
    CrashReport report = of(ToyProtocol.reserving("a", "b")).twoPhase(true).crashesMax(1).exhaust();
    assertThat(report.ends()).containsOnlyKeys("done", "undone", "never begun");
    assertThat(report.runs()).isGreaterThan(5_000);
  }

  @Test
  void a_pivot_is_safe_if_participants_remember_refusals() {
    CrashReport report = CrashPoints.of(ToyProtocol.chain("a", "b").pivot("b"), INPUT).exhaust();
    assertThat(report.ends()).containsOnlyKeys("done", "undone", "never begun");
  }

  @Test
  @Tag("extended")
  void a_deadline_races_with_responses_and_outages() {
    CrashReport report = of(ToyProtocol.chain("a", "b").deadline(Duration.ofMillis(70))).exhaust();
    assertThat(report.ends()).containsOnlyKeys("done", "undone", "never begun");
    assertThat(report.faults()).containsKey(Fault.SLOW);
    assertThat(report.ends().get("undone")).isGreaterThan(report.ends().get("done"));
  }

  @Test
  void two_transactions_that_compete_for_a_lock_both_finish() {
    CrashReport report =
        of(ToyProtocol.chain("a", "b").lock("sku:1")).and(INPUT).faultsMax(1).exhaust();
    assertThat(report.ends()).containsOnlyKeys("done", "undone", "never begun");
    assertThat(report.faults()).containsKey(Fault.PUT_ASIDE);
    assertThat(report.ends().values().stream().mapToLong(Long::longValue).sum())
        .as("two outcomes for each completed run")
        .isEqualTo(2 * (report.runs() - report.faults().getOrDefault(Fault.PAUSE, 0L)));
  }

  @Tag("scaled")
  @Test
  void the_same_exploration_has_the_same_hash() {
    CrashPoints points = of(ToyProtocol.chain("a", "b")).faultsMax(Scaled.count(1, 2));
    CrashReport first = points.exhaust();
    CrashReport second = points.exhaust();
    assertThat(second.hash()).isEqualTo(first.hash());
    assertThat(second.faults()).isEqualTo(first.faults());
    assertThat(points.without(Fault.DUPLICATE).exhaust().hash()).isNotEqualTo(first.hash());
  }

  private static Set<Fault> allBut(Fault first, Fault... more) {
    return EnumSet.complementOf(EnumSet.of(first, more));
  }
}
