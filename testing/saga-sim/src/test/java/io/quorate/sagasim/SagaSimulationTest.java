package io.quorate.sagasim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sagasim.Workload.Kind;
import io.quorate.testkit.sim.SimTrace;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the saga simulator with a few dozen seeds. The long-running test tier runs thousands. */
final class SagaSimulationTest {
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final PrintStream out = new PrintStream(printed, true, UTF_8);

  @Tag("integration")
  @Test
  void the_invariants_hold_while_every_fault_and_outcome_occurs() {
    for (Kind kind : Kind.values()) {
      int exitCode = SimulateTransactions.run(kind, List.of("--seeds", "36"), out, out);

      assertThat(exitCode).as(() -> printed.toString(UTF_8)).isZero();
    }
    for (Occurrence each : Occurrence.values()) {
      assertThat(printed.toString(UTF_8)).containsPattern("(?m)\\d " + EventLoop.label(each) + "$");
    }
  }

  @ParameterizedTest
  @EnumSource
  void a_seed_replays_identically_with_and_without_a_trace(Kind kind) {
    SimTrace first = Simulation.run(kind, 7, SimTrace.kept()).trace();

    assertThat(Simulation.run(kind, 7, SimTrace.kept()).trace().lines()).isEqualTo(first.lines());
    assertThat(Simulation.run(kind, 7, SimTrace.hashed()).trace().hash()).isEqualTo(first.hash());
    assertThat(Simulation.run(kind, 8, SimTrace.hashed()).trace().hash())
        .isNotEqualTo(first.hash());
  }

  @Test
  @Tag("integration")
  void a_violation_is_printed_with_the_faults_and_the_events_of_its_saga() {
    SimTrace trace = Simulation.run(Kind.SAGA, 7, SimTrace.kept()).trace();
    var violation =
        new EventLoop.Violation(Invariant.AT_MOST_ONCE, Duration.ofSeconds(2), "order-b", "twice");

    SimulateTransactions.print(
        Kind.SAGA, new Simulation.Result(7, violation, Map.of(), trace), false, out);

    assertThat(printed.toString(UTF_8))
        .contains(
            "order-b STARTED",
            "slow-statement",
            "seed 7: at-most-once is violated after 2.000 s: order-b: twice",
            "./quorate sim saga --seed 7")
        .doesNotContain("order-a STARTED");
  }

  @Test
  void a_wrong_argument_is_rejected_with_its_rule() {
    assertThat(SimulateTransactions.run(Kind.SAGA, List.of("--seeds", "0"), out, out)).isEqualTo(2);
    assertThat(printed.toString(UTF_8)).startsWith("quorate sim saga: --seeds: 0 (expected:");
  }

  @Test
  @Tag("integration")
  void a_saga_may_be_purged_before_the_response_to_a_request_is_read() {
    assertThat(replayRegression(Kind.SAGA, 26296997)).isNull();
  }

  @Test
  @Tag("integration")
  void an_old_saga_that_was_reported_as_done_is_not_replayed_after_a_takeover() {
    assertThat(replayRegression(Kind.SAGA, 12862657386837L)).isNull();
  }

  @Test
  @Tag("integration")
  void a_saga_that_a_suspended_replica_reported_as_done_is_at_worst_parked() {
    assertThat(replayRegression(Kind.SAGA, 21466578994679L)).isNull();
  }

  @ParameterizedTest
  @CsvSource({"TCC, 920003527", "SAGA, 920001781", "SAGA, 920000028"})
  @Tag("integration")
  void queued_records_a_lost_claim_or_a_takeover_cause_no_quarantine(Kind kind, long seed) {
    assertThat(replayRegression(kind, seed)).isNull();
  }

  /** No receipt shows that its action had a row, so the barrier rightly rejects the late cancel. */
  @ParameterizedTest
  @CsvSource({"1107", "1746"})
  @Tag("integration")
  void a_step_that_an_operator_has_completed_may_outlive_the_retention(long seed) {
    assertThat(Simulation.run(Kind.SAGA, seed, SimTrace.hashed()).violation()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"13370874396145", "13370874396220"})
  @Tag("integration")
  void a_replayed_step_that_refuses_after_its_change_starts_no_rollback(long seed) {
    assertThat(Simulation.run(Kind.SAGA, seed, SimTrace.hashed()).violation()).isNull();
  }

  @Test
  @Tag("integration")
  void an_operators_retry_may_overlap_a_request_that_has_had_its_reply() {
    assertThat(Simulation.run(Kind.SAGA, 5269480773649L, SimTrace.hashed()).violation()).isNull();
  }

  /** Runs a seed that has found a fault without variations, which would change its events. */
  private static EventLoop.@Nullable Violation replayRegression(Kind kind, long seed) {
    assertThat(Variations.draw(seed)).isEqualTo(Variations.NONE);
    return Simulation.run(kind, seed, SimTrace.hashed()).violation();
  }
}
