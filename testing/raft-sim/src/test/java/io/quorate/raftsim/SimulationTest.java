package io.quorate.raftsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.StateMachine;
import io.quorate.raft.membership.Membership;
import io.quorate.raftsim.disk.DiskHabits;
import io.quorate.raftsim.fault.Faults;
import io.quorate.raftsim.fault.OperatorFaults;
import io.quorate.raftsim.internal.node.Counts;
import io.quorate.raftsim.internal.node.SimNode;
import io.quorate.raftsim.internal.tool.Seeds;
import io.quorate.raftsim.internal.tool.Totals;
import io.quorate.raftsim.internal.world.World;
import io.quorate.raftsim.net.NetworkHabits;
import io.quorate.raftsim.node.NodeHabits;
import io.quorate.testsupport.Scaled;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs complete simulations of Raft groups with fixed seeds. */
final class SimulationTest {
  private static RaftSimulation mixed(long seed) {
    return RaftSimulation.ofRegisters().seed(seed).nodesOfSeed();
  }

  @Tag("integration")
  @Tag("scaled")
  @Test
  void no_invariant_is_violated_under_random_faults() {
    int seeds = Scaled.count(40, 160);
    Totals totals = Seeds.run(1, seeds, 2, 10, SimulationTest::mixed);

    assertThat(totals.violations()).isEmpty();
    assertThat(totals.seeds()).isEqualTo(seeds);
  }

  /** Seeds that have detected a bug in {@code testing/mutants} which the lower ones miss. */
  @Tag("integration")
  @Test
  void seeds_that_expose_rare_bugs_pass() {
    for (long seed : new long[] {46, 87, 169, 370, 450, 1300, 19_648_027_253_382L}) {
      mixed(seed).run().requireSound();
    }
  }

  @Test
  void a_learner_that_is_elected_repairs_the_logs_of_the_voters() {
    mixed(28_514_342_799_495L).run().requireSound();
  }

  @Test
  void a_follower_may_catch_up_while_its_snapshot_is_delayed() {
    mixed(28_514_342_796_377L).run().requireSound();
  }

  @Test
  void bit_rot_spares_the_only_durable_copy_after_a_failed_fsync() {
    mixed(35_439).run().requireSound();
  }

  @Tag("integration")
  @Test
  void a_group_recovers_from_a_minute_of_faults() {
    mixed(900_640).faultyNanos(60_000_000_000L).run().requireSound();
  }

  @Tag("scaled")
  @Test
  void the_same_seed_reproduces_the_same_run() {
    for (long seed = 3; seed < 3 + Scaled.count(1, 3); seed++) {
      SimulationReport first = mixed(seed).run();

      assertThat(mixed(seed).run()).isEqualTo(first);
      assertThat(mixed(seed + 100).run().traceHash()).isNotEqualTo(first.traceHash());
    }
  }

  @Tag("integration")
  @Tag("scaled")
  @Test
  void tracing_and_the_number_of_threads_do_not_affect_the_result() {
    int seeds = Scaled.count(4, 12);
    List<String> lines = new ArrayList<>();
    SimulationReport read = mixed(7).trace(lines::add).run();

    assertThat(read).isEqualTo(mixed(7).run());
    assertThat(lines).hasSizeGreaterThan(1_000);
    assertThat(Seeds.run(1, seeds, 1, 10, SimulationTest::mixed).hash())
        .isEqualTo(Seeds.run(1, seeds, 3, 10, SimulationTest::mixed).hash());
  }

  @Test
  void without_faults_there_is_one_election_and_operations_succeed() {
    SimulationReport report = RaftSimulation.ofRegisters().faults(Faults.none()).run();

    assertThat(report.requireSound().crashes()).isZero();
    assertThat(report.elections()).isEqualTo(1);
    assertThat(report.operations()).isGreaterThan(100);
  }

  @Tag("integration")
  @Tag("scaled")
  @Test
  void a_disk_that_falsely_reports_writes_as_durable_is_detected() {
    Faults crashes =
        new Faults(
            NetworkHabits.calm(),
            DiskHabits.calm(),
            NodeHabits.calm(),
            0,
            8,
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            OperatorFaults.none());
    Totals totals =
        Seeds.run(
            1,
            Scaled.count(12, 40),
            2,
            10,
            seed -> RaftSimulation.ofRegisters().seed(seed).faults(crashes).lyingDisks());

    assertThat(totals.violations()).extracting(Violation::invariant).contains("promises-kept");
  }

  @Tag("long")
  @Test
  void all_kinds_of_faults_are_injected() {
    Totals totals = Seeds.run(1, 400, 2, 10, SimulationTest::mixed);

    assertThat(totals.toString())
        .doesNotContain("crashes 0,")
        .doesNotContain("membership changes 0,")
        .doesNotContain("snapshots installed 0,")
        .doesNotContain("doubts 0\n")
        .contains("absent", "compact", "remove", "restore", "reuse", "swap", "wipe")
        .contains("kill", "recovery-crash", "damaged-backup", "foreign-early")
        .contains("fork-copy", "fork-recover", "fork-restore", "slip-corrupt-survivor")
        .contains("slip-founders");
  }

  @Test
  @Tag("integration")
  void restored_groups_keep_their_data_and_stay_isolated_from_other_groups() {
    for (long seed = 1; seed <= 30; seed++) {
      World world = new World(seed, null);
      if (seed % 3 == 0) {
        new TwoGroups(world, new Counts()).run();
      } else {
        new DisasterRecovery(world, new Counts()).run();
      }
      assertThat(world.found()).as("seed " + seed).isEmpty();
    }
  }

  @Tag("scaled")
  @Test
  void operator_mistakes_during_recovery_are_reported_and_never_merge_histories() {
    for (long seed = 1; seed <= Scaled.count(60, 2_000); seed++) {
      World world = new World(seed, null);
      new RecoveryMistakes(world, new Counts()).run();
      assertThat(world.found()).as("seed " + seed).isEmpty();
    }
  }

  @Tag("scaled")
  @Test
  void founders_with_different_member_lists_agree_on_one_and_lose_no_write() {
    for (long seed = 1; seed <= Scaled.count(60, 2_000); seed++) {
      World world = new World(seed, null);
      new Founders(world, new Counts()).run();
      assertThat(world.found()).as("seed " + seed).isEmpty();
    }
  }

  @Test
  void slow_reads_for_the_only_follower_cause_no_election() {
    World world = new World(1, null);
    ScriptedGroup group = new ScriptedGroup(world, world.stream("group"), Membership.of(1, 2, 3));
    group.write();
    long term = group.term();
    SimNode behind = group.node(group.leader().id() % 3 + 1);
    behind.crash();
    for (int i = 0; i < 100; i++) {
      group.write();
    }
    group.leader().behave(new NodeHabits(20_000, 20_000, 10 * ScriptedGroup.ELECTION_NANOS, 8, 0));

    behind.start();
    group.node(behind.id() % 3 + 1).crash();
    group.advance(3);
    assertThat(behind.status().lastIndex()).as("entries while the leader reads").isLessThan(100);
    group.advance(60);

    assertThat(behind.status().lastIndex()).isGreaterThan(100);
    assertThat(group.term()).isEqualTo(term);
    assertThat(world.found()).isEmpty();
  }

  private record Replying(Function<ByteBuffer, byte[]> reply) implements StateMachine {
    @Override
    public byte[] apply(long index, ByteBuffer command) {
      return reply.apply(command);
    }

    @Override
    public View snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in) {}
  }

  @Test
  void results_that_differ_between_nodes_are_detected() {
    SimulationReport report =
        RaftSimulation.ofMembers(member -> new Replying(command -> new byte[] {(byte) member.id()}))
            .workload(client -> client.propose(new byte[1], outcome -> {}))
            .run();
    assertThat(report.violation().orElseThrow().what()).contains("a different result");
  }

  @Test
  void commands_may_exceed_a_record_of_the_simulated_log() {
    SimulationReport report =
        RaftSimulation.of(() -> new Replying(command -> new byte[command.remaining() / 1_000]))
            .workload(client -> client.propose(new byte[50_000], outcome -> {}))
            .run();
    assertThat(report.requireSound().operations()).isPositive();
  }
}
