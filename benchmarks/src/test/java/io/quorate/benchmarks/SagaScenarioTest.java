package io.quorate.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.benchmarks.kit.Load;
import io.quorate.benchmarks.report.Conditions;
import io.quorate.benchmarks.report.Machine;
import io.quorate.benchmarks.report.Ratio;
import io.quorate.benchmarks.report.Report;
import io.quorate.benchmarks.report.ReportFile;
import io.quorate.benchmarks.report.Row;
import io.quorate.benchmarks.run.Benchmark;
import io.quorate.benchmarks.run.ClassPaths;
import io.quorate.benchmarks.run.Forks;
import io.quorate.benchmarks.run.Schedule;
import io.quorate.benchmarks.run.SideBySide;
import io.quorate.benchmarks.run.SubjectSpec;
import io.quorate.harness.ProcessGroup;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(300)
final class SagaScenarioTest {
  @TempDir Path home;

  @Test
  void the_list_runs_beside_dbos_and_another_version() throws IOException {
    Path jar = Files.createFile(home.resolve("quorate-core.jar"));
    assertThat(CommandLine.parse(List.of("saga", "--workload=list", "--against=" + home)))
        .isEqualTo(new CommandLine.Scenario(SagaScenario.LIST, false, List.of(jar)));
    assertThat(SagaScenario.LIST.benchmark(false).alsoAgainst(List.of(jar)).comparisons())
        .extracting(pair -> pair.subject() + " / " + pair.baseline())
        .containsExactly(
            "parallelism 8: Quorate / parallelism 8: DBOS Transact 1.1.0-m6",
            "parallelism 64: Quorate / parallelism 64: DBOS Transact 1.1.0-m6",
            "parallelism 8: Quorate / parallelism 8: Quorate, other jars",
            "parallelism 64: Quorate / parallelism 64: Quorate, other jars");
  }

  @Test
  @Tag("extended")
  void the_list_reports_its_commits_per_item() throws Exception {
    Benchmark ours =
        SagaScenario.LIST.benchmark(true).only(each -> each.name().endsWith("64: Quorate"));
    Schedule brief = new Schedule(2, 0, List.of(Load.platform(1)), Duration.ZERO, Duration.ZERO);
    Report report;
    try (ProcessGroup processes = ProcessGroup.guarded()) {
      report = report(ours, sideBySide(processes).run(ours, brief));
    }
    // A list needs its first record, and at least one commit for each of its two waves.
    assertThat(value(report, "parallelism 64: Quorate", "commits@1")).isGreaterThanOrEqualTo(0.03);
  }

  @ParameterizedTest
  @EnumSource(names = {"REPLY", "CHECKOUT"})
  @Tag("extended")
  void a_saga_that_is_woken_reports_its_commits(SagaScenario scenario) throws Exception {
    String subject = "3 replicas: Quorate";
    Benchmark ours = scenario.benchmark(true).only(each -> each.name().equals(subject));
    Schedule brief = new Schedule(2, 0, List.of(Load.platform(1)), Duration.ZERO, Duration.ZERO);
    Report report;
    try (ProcessGroup processes = ProcessGroup.guarded()) {
      report = report(ours, sideBySide(processes).run(ours, brief));
    }
    // Its start, a release and a claim each need one.
    assertThat(value(report, subject, "commits@1")).isGreaterThanOrEqualTo(3);
  }

  @Test
  @Tag("extended")
  void the_hot_key_accounts_for_every_order_and_the_page_omits_other_versions() throws Exception {
    String ours = "3 replicas: Quorate";
    Benchmark both =
        SagaScenario.HOT_KEY
            .benchmark(true)
            .only(each -> each.name().equals(ours))
            .alsoAgainst(List.of(home.resolve("quorate-absent.jar")));
    Report report;
    try (ProcessGroup processes = ProcessGroup.guarded()) {
      report = report(both, sideBySide(processes).runOnceEach(both));
    }
    for (String subject : List.of(ours, ours + SubjectSpec.OTHER_JARS)) {
      assertThat(value(report, subject, "done@orders") + value(report, subject, "refused@orders"))
          .isEqualTo(80);
      assertThat(value(report, subject, "serial@orders")).isPositive();
    }
    assertThat(report.ratios())
        .extracting(Ratio::name)
        .contains(ours + " / " + ours + ", other jars, p90@orders");
    ReportFile.write(home.resolve("results"), report);
    ResultPages pages = new ResultPages(home);
    assertThat(pages.objections()).isEmpty();
    String page =
        "<!-- figures:saga-hot-key machine -->\n\n"
            + "<!-- figures:saga-hot-key p90,refused orders -->\n";
    assertThat(pages.regenerated(page, new PageWords(List.of())))
        .contains("`./quorate bench saga --workload=hot-key`", "| p90 | orders refused |", ours)
        .doesNotContain("other jars");
  }

  private SideBySide sideBySide(ProcessGroup processes) {
    return new SideBySide(
        new Forks(new ClassPaths(home), processes),
        home,
        new PrintStream(OutputStream.nullOutputStream()));
  }

  private Report report(Benchmark benchmark, SideBySide.Measured measured) throws IOException {
    assertThat(measured.failures()).isEmpty();
    return Report.of(benchmark, false, Machine.here(home), Instant.EPOCH, measured)
        .under(new Conditions(0, 0, true));
  }

  private static double value(Report report, String subject, String metric) {
    return report.rows().stream()
        .filter(row -> row.subject().equals(subject) && row.metric().equals(metric))
        .map(Row::value)
        .findFirst()
        .orElseThrow();
  }
}
