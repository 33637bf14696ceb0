package io.quorate.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.benchmarks.kit.Load;
import io.quorate.benchmarks.kit.Sample;
import io.quorate.benchmarks.report.Conditions;
import io.quorate.benchmarks.report.Machine;
import io.quorate.benchmarks.report.Report;
import io.quorate.benchmarks.report.ReportFile;
import io.quorate.benchmarks.run.Benchmark;
import io.quorate.benchmarks.run.SideBySide;
import io.quorate.benchmarks.run.SubjectSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A default run can replace its stored result, unless it was measured under bad conditions. */
@Tag("extended")
final class PublishingTest {
  private static final long SECOND = 1_000_000_000;

  @TempDir Path home;

  /**
   * Returns a fake report of a default run, in which the nth subject completes {@code 100 * n}
   * units of work per second.
   */
  private Report run(String name, int turns, double busy, int inFlightMax, long compileNanos)
      throws IOException {
    Benchmark benchmark = Selection.DEFAULT.of(Catalog.named(name).orElseThrow());
    Map<String, Map<Load, List<Sample>>> samples = new LinkedHashMap<>();
    for (SubjectSpec subject : benchmark.subjects()) {
      Map<Load, List<Sample>> byLoad = new LinkedHashMap<>();
      samples.put(subject.name(), byLoad);
      for (Load load : benchmark.loadsOf(List.of(subject))) {
        long latencies = Math.min(inFlightMax, load.inFlight()) * SECOND;
        byLoad.put(
            load,
            Collections.nCopies(
                turns,
                new Sample(
                    load,
                    100L * samples.size(),
                    SECOND,
                    1,
                    1,
                    1,
                    1,
                    SECOND,
                    SECOND,
                    1,
                    latencies,
                    compileNanos,
                    0,
                    1)));
      }
    }
    SideBySide.Measured measured = new SideBySide.Measured(samples, Map.of(), Map.of(), List.of());
    return Report.of(
            benchmark, false, Machine.here(home), Instant.parse("2030-01-01T00:00:00Z"), measured)
        .under(new Conditions(busy, turns, measured.compilationSettled()));
  }

  /** Writes a result file, and returns the reasons why the stored results cannot be published. */
  private List<String> store(Report report) throws IOException {
    ReportFile.write(home.resolve("results"), report);
    return new ResultPages(home).objections();
  }

  @Test
  void pages_can_be_regenerated_after_each_result_file_is_replaced() throws IOException {
    Files.createDirectories(home.resolve("results"));
    try (Stream<Path> files = Files.list(Path.of("results"))) {
      for (Path file : files.toList()) {
        Files.copy(file, home.resolve(file));
      }
    }
    Path page = Files.copy(Path.of("README.md"), home.resolve("README.md"));
    ResultPages pages = new ResultPages(home);
    for (Benchmark each : Catalog.all()) {
      assertThat(store(run(each.name(), each.schedule().turns(), 1, 4096, 0))).isEmpty();
      pages.regenerate();
      pages.redraw();
    }
    assertThat(page)
        .content()
        .contains(
            "40 paired turns",
            "| peer | Quorate: cpu | peer: cpu |",
            "| empty steps | 1 | Quorate, share, control | 1,600 | 1,700 | 0.94 [0.94, 0.94] |",
            "| writes, 8 replicas, barrier | 16 | DBOS Transact 1.1.0-m6 | 600 | 500 | 1.20 [",
            "| MySQL: empty steps | 16 | Seata saga engine 2.6.0 | 1,900 | 1,800 | 1.06 [");
    String front = "<!-- figures:all headlines -->\n\n<!-- figures:all costs -->\n";
    assertThat(pages.regenerated(front, PageWords.of(page)))
        .contains(
            "| DBOS 1.1.0-m6 | 1.20–2.00 |",
            "and Narayana | 0.13 |",
            "and Narayana | 0.63 |",
            "JRaft 1.4.1 | 0.14 |")
        .doesNotContain("not measured");
  }

  @Test
  void result_measured_under_bad_conditions_is_not_publishable() throws IOException {
    assertThat(store(run("raft", 30, 11, 64, 0)))
        .containsExactly("raft.json: busyPercent: 11.0 (expected: at most 10)");
    assertThat(store(run("raft", 29, 0, 64, 0)))
        .containsExactly("raft.json: turns: 29 (expected: at least 30)");
    assertThat(store(run("raft", 5, 0, 64, 0))).anyMatch(why -> why.contains("interval: missing"));
    assertThat(store(run("raft", 30, 0, 25, 0)))
        .contains("raft.json: Quorate raft, concurrency@64x16B: 25.0 (expected: at least 44.8)");
    for (long compileNanos : List.of(SECOND / 9, Sample.NOT_MEASURED)) {
      assertThat(store(run("raft", 30, 0, 64, compileNanos)))
          .singleElement()
          .asString()
          .contains("compilationSettled: false");
    }
    Report good = run("raft", 30, 0, 64, 0);
    assertThat(
            store(
                new Report(
                    "raft",
                    "",
                    false,
                    good.machine(),
                    good.date(),
                    good.rows(),
                    good.ratios(),
                    List.of(),
                    Map.of())))
        .singleElement()
        .asString()
        .contains("conditions: missing");
  }
}
