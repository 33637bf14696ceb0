package io.quorate.benchmarks.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.benchmarks.kit.ForkMain;
import io.quorate.benchmarks.kit.ForkSpec;
import io.quorate.benchmarks.kit.Load;
import io.quorate.benchmarks.kit.Sample;
import io.quorate.benchmarks.report.Machine;
import io.quorate.benchmarks.report.Ratio;
import io.quorate.benchmarks.report.Report;
import io.quorate.benchmarks.report.ReportFile;
import io.quorate.benchmarks.report.ResultFormat;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.ProcessGroup;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** End-to-end tests with real processes and subjects whose behaviour is known. */
@Timeout(300)
@Tag("extended")
final class SideBySideTest {
  private static final SubjectSpec SHORT =
      SubjectSpec.ours("short", TrialSubjects.Pause.class, Map.of("micros", "500"));
  private static final SubjectSpec LONG =
      SubjectSpec.ours("long", TrialSubjects.Pause.class, Map.of("micros", "5000"));
  private static final SubjectSpec FAILING =
      SubjectSpec.ours("failing", TrialSubjects.Failing.class, Map.of());
  private static final SubjectSpec STUCK =
      SubjectSpec.ours("stuck", TrialSubjects.Stuck.class, Map.of());

  /** Two measurements ("turns") per subject and load, after a minimal warm-up. */
  private static final Schedule SCHEDULE =
      new Schedule(
          2, 1, List.of(Load.platform(1), Load.virtual(4)), ForkMain.SLICE, Duration.ofMillis(150));

  @TempDir Path work;

  private final ByteArrayOutputStream progress = new ByteArrayOutputStream();

  @Test
  void cold_start_runs_a_fixed_number_of_units_and_is_compared_by_cpu_time() throws Exception {
    Load cold = new Load.Cold(2000);
    Schedule once =
        new Schedule(1, 0, List.of(cold, Load.platform(1)), Duration.ZERO, Duration.ofMillis(20));
    Benchmark benchmark =
        new Benchmark(
            "cold",
            "a cold start",
            "pauses",
            List.of(SHORT),
            List.of(new Benchmark.Comparison("short", "short").withCold()),
            List.of());
    SideBySide.Measured measured;
    try (ProcessGroup processes = ProcessGroup.guarded()) {
      measured =
          new SideBySide(forks(processes), work, new PrintStream(progress, true))
              .run(benchmark, once);
    }

    assertThat(measured.samples())
        .hasEntrySatisfying(
            "short",
            byLoad ->
                assertThat(byLoad.get(cold)).singleElement().returns(2000L, Sample::operations));
    assertThat(Report.of(benchmark, true, Machine.here(work), Instant.EPOCH, measured).ratios())
        .extracting(Ratio::name)
        .containsExactly("short / short, cpu@first2000", "short / short, throughput@1");
  }

  @Test
  void subjects_run_in_turn_and_one_that_fails_does_not_stop_the_others() throws Exception {
    Benchmark benchmark =
        new Benchmark(
            "smoke",
            "subjects whose behaviour is known",
            "pauses",
            List.of(SHORT, FAILING, LONG),
            List.of(
                new Benchmark.Comparison("short", "long"),
                new Benchmark.Comparison("short", "failing")),
            List.of("The subjects sleep for different durations."));
    SideBySide.Measured measured;
    try (ProcessGroup processes = ProcessGroup.guarded()) {
      SideBySide run = new SideBySide(forks(processes), work, new PrintStream(progress, true));
      measured = run.run(benchmark, SCHEDULE);
      assertThat(processes.running()).isZero();
    }
    assertThat(
            progress.toString(StandardCharsets.UTF_8).lines().filter(l -> l.startsWith("starting")))
        .containsExactly("starting: short", "starting: long", "starting: failing");
    assertThat(measured.failures()).containsOnlyKeys("failing");
    assertThat(measured.failures().get("failing")).contains("exit 1", "third unit");
    assertThat(work.resolve("trial0")).doesNotExist();
    checkFile(
        Report.of(
            benchmark, true, Machine.here(work), Instant.parse("2026-11-23T00:00:00Z"), measured));
  }

  private void checkFile(Report report) throws IOException {
    Path file = ReportFile.write(work, report);
    JsonNode result = ResultFormat.check(Files.readString(file));
    List<String> figures = new ArrayList<>();
    for (JsonNode row : result.get("rows")) {
      String metric = row.get("metric").asString();
      assertThat(row.get("runs").size()).isEqualTo(SCHEDULE.turns());
      if (metric.startsWith("throughput")) {
        figures.add(row.get("subject").asString() + " " + metric);
      }
      if (metric.startsWith("p50")) {
        double pauseMicros = row.get("subject").asString().equals("short") ? 500 : 5_000;
        assertThat(row.get("min").asDouble()).isGreaterThan(pauseMicros * 0.99);
      }
    }
    assertThat(figures)
        .containsExactlyInAnyOrder(
            "short throughput@1", "short throughput@4v", "long throughput@1", "long throughput@4v");
    assertThat(result.get("ratios").size()).isEqualTo(2);
  }

  @Test
  void raft_group_is_measured_at_each_load_and_fails_if_a_node_misses_proposals() throws Exception {
    Benchmark benchmark =
        new Benchmark(
            "groups",
            "groups whose behaviour is known",
            "commits",
            List.of(
                SubjectSpec.ours("counters", TrialSubjects.Counters.class, Map.of()),
                SubjectSpec.ours("straggler", TrialSubjects.Straggler.class, Map.of())),
            List.of(),
            List.of());
    // A window load has a number of proposals in flight and a payload size in bytes.
    Schedule windows =
        new Schedule(
            1,
            0,
            List.of(Load.window(1, 16), Load.window(64, 1024)),
            Duration.ZERO,
            Duration.ofMillis(100));
    try (ProcessGroup processes = ProcessGroup.guarded()) {
      SideBySide run = new SideBySide(forks(processes), work, new PrintStream(progress, true));
      SideBySide.Measured measured = run.run(benchmark, windows);
      assertThat(measured.failures()).containsOnlyKeys("straggler");
      assertThat(measured.failures().get("straggler")).contains("third node: 0 of ");
      Report report =
          Report.of(
              benchmark, true, Machine.here(work), Instant.parse("2026-11-23T00:00:00Z"), measured);
      JsonNode result = ResultFormat.check(Files.readString(ReportFile.write(work, report)));
      List<String> metrics = new ArrayList<>();
      result.get("rows").forEach(row -> metrics.add(row.get("metric").asString()));
      assertThat(metrics)
          .contains("throughput@1x16B", "throughput@64x1024B", "cpu@64x1024B", "alloc@64x1024B");
    }
  }

  @Test
  void subject_is_measured_once_even_with_a_zero_time_budget() throws Exception {
    Benchmark benchmark =
        new Benchmark("smoke", "x", "pauses", List.of(SHORT), List.of(), List.of());
    Schedule noTime = SCHEDULE.within(Duration.ZERO, 1);
    try (ProcessGroup processes = ProcessGroup.guarded()) {
      SideBySide run = new SideBySide(forks(processes), work, new PrintStream(progress, true));
      SideBySide.Measured measured = run.run(benchmark, noTime);
      assertThat(measured.samples().getOrDefault("short", Map.of()).get(Load.platform(1)))
          .hasSize(1);
    }
  }

  @Test
  void process_that_times_out_is_killed() throws Exception {
    try (ProcessGroup processes = ProcessGroup.guarded();
        Trial trial = Trial.open(forks(processes), STUCK, work, null)) {
      ForkOutcome outcome = trial.run(List.of(), new ForkSpec.Count(1), Duration.ofMillis(1500));
      assertThat(outcome)
          .isInstanceOfSatisfying(
              ForkOutcome.Failed.class,
              failed -> assertThat(failed.why()).startsWith("timed out after PT1.5S"));
      assertThat(processes.running()).isZero();
    }
    // A killed process stays listed until it has been reaped.
    for (ProcessHandle killed : descendants()) {
      killed.onExit().get(60, TimeUnit.SECONDS);
    }
    assertThat(descendants()).isEmpty();
  }

  @Test
  void process_that_exits_early_has_failed_regardless_of_its_exit_code() throws Exception {
    SubjectSpec quitting = SubjectSpec.ours("quitting", TrialSubjects.Quitting.class, Map.of());
    try (ProcessGroup processes = ProcessGroup.guarded();
        Trial trial = Trial.open(forks(processes), quitting, work, null)) {
      assertThat(trial.run(List.of(), new ForkSpec.Count(1), Duration.ofMinutes(1)))
          .isInstanceOfSatisfying(
              ForkOutcome.Failed.class, failed -> assertThat(failed.why()).startsWith("exit 0"));
    }
  }

  @Test
  void closing_kills_the_remaining_processes() throws Exception {
    ChildProcess orphan;
    try (ProcessGroup processes = ProcessGroup.guarded()) {
      orphan = processes.start(stuckProcess());
    }
    assertThat(orphan.isAlive()).isFalse();
  }

  @Test
  void child_process_exits_when_the_pipe_from_its_parent_closes() throws Exception {
    try (ChildProcess orphan = stuckProcess().start()) {
      orphan.closeInput();
      assertThat(orphan.awaitExit()).isEqualTo(3);
    }
  }

  @Test
  void error_for_an_unbuilt_peer_module_names_the_module_and_the_build_command() {
    ClassPaths nowhere = new ClassPaths(work);
    assertThatThrownBy(() -> nowhere.of(new SubjectSpec.Peer("seata")))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("seata")
        .hasMessageContaining("./mvnw");
  }

  private Forks forks(ProcessGroup processes) {
    return new Forks(new ClassPaths(work), processes);
  }

  private Command stuckProcess() {
    ForkSpec spec = new ForkSpec(STUCK.className(), Map.of(), work, null, new ForkSpec.Count(1));
    return Command.java(ForkMain.class).with(spec.arguments());
  }

  private static List<ProcessHandle> descendants() {
    try (Stream<ProcessHandle> descendants = ProcessHandle.current().descendants()) {
      return descendants.filter(ProcessHandle::isAlive).toList();
    }
  }
}
