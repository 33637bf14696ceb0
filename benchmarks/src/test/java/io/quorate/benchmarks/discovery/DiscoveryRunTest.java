package io.quorate.benchmarks.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.benchmarks.report.Machine;
import io.quorate.benchmarks.report.Ratio;
import io.quorate.benchmarks.report.Report;
import io.quorate.benchmarks.report.ReportFile;
import io.quorate.benchmarks.report.ReportTable;
import io.quorate.benchmarks.report.ResultFormat;
import io.quorate.benchmarks.run.ClassPaths;
import io.quorate.benchmarks.run.SubjectSpec;
import io.quorate.etcd.EtcdNode;
import io.quorate.harness.ProcessGroup;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a small run of every library gives complete and consistent results, regardless of
 * speed.
 */
@Timeout(300)
@Tag("long")
final class DiscoveryRunTest {
  private static final int INSTANCES = 3;
  private static final int REQUESTS = 300;
  private static final int STREAMS = 7;
  private static final DiscoveryPlan SMALL =
      new DiscoveryPlan(1, INSTANCES, 2, 2, Duration.ZERO, 4, Duration.ofMillis(500));

  @TempDir Path work;

  /** An in-process etcd with fake traffic counters. */
  private record Embedded(EtcdNode node, AtomicInteger readings) implements DiscoveryServer {
    static DiscoveryServer start(Path directory, Path log) throws IOException {
      return new Embedded(EtcdNode.start(directory), new AtomicInteger());
    }

    @Override
    public String address() {
      return node.endpoint();
    }

    @Override
    public ProcessHandle process() {
      return ProcessHandle.current();
    }

    @Override
    public Traffic traffic() {
      return new Traffic(readings.incrementAndGet() * REQUESTS, STREAMS);
    }

    @Override
    public void close() {
      node.close();
    }
  }

  private DiscoveryRun.Measured run(ProcessGroup processes, List<Contender> contenders)
      throws Exception {
    ClassPaths classPaths = new ClassPaths(Path.of("").toAbsolutePath());
    PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
    return new DiscoveryRun(classPaths, processes, work, nowhere).run(contenders, SMALL);
  }

  @Test
  void every_library_reports_complete_and_consistent_metrics() throws Exception {
    try (ProcessGroup processes = ProcessGroup.guarded()) {
      List<Contender> contenders =
          Contenders.all(new ClassPaths(Path.of("").toAbsolutePath()), processes).stream()
              .map(each ->
                  each.subject().name().startsWith("Curator")
                      ? each
                      : new Contender(each.subject(), Embedded::start))
              .toList();
      DiscoveryRun.Measured measured = run(processes, contenders);
      assertThat(measured.failures()).isEmpty();
      assertThat(measured.figures().keySet())
          .containsExactlyElementsOf(
              Contenders.subjects().stream().map(SubjectSpec::name).toList());
      measured.figures().values().forEach(DiscoveryRunTest::check);
      checkTraffic(
          measured.figures().getOrDefault(Contenders.subjects().getFirst().name(), Map.of()));
      assertThat(measured.figures().values())
          .as("detection times that follow from the settings")
          .map(each -> figure(each, DiscoveryMetric.STEADY_DETECTION))
          .containsExactly(3.0, 40.0, 40.0, 6.666);
      checkReport(measured);
    }
  }

  private static double figure(Map<DiscoveryMetric, List<Double>> figures, DiscoveryMetric metric) {
    return figures.getOrDefault(metric, List.of()).getFirst();
  }

  private static void check(Map<DiscoveryMetric, List<Double>> figures) {
    assertThat(figures).containsOnlyKeys(DiscoveryMetric.values());
    assertThat(figures.values()).allSatisfy(each -> assertThat(each).hasSize(SMALL.rounds()));
    assertThat(figure(figures, DiscoveryMetric.REGISTER_P50))
        .isPositive()
        .isLessThanOrEqualTo(figure(figures, DiscoveryMetric.REGISTER_P99));
    assertThat(figure(figures, DiscoveryMetric.END_P50))
        .isPositive()
        .isLessThanOrEqualTo(figure(figures, DiscoveryMetric.END_MAX));
    assertThat(figure(figures, DiscoveryMetric.RESTART_CPU)).isPositive();
  }

  private static void checkTraffic(Map<DiscoveryMetric, List<Double>> figures) {
    double minutes = SMALL.steady().toMillis() / 60e3;
    assertThat(figure(figures, DiscoveryMetric.STEADY_REQUESTS))
        .isPositive()
        .isLessThan(REQUESTS / minutes / INSTANCES);
    assertThat(figure(figures, DiscoveryMetric.STEADY_STREAMS)).isEqualTo(STREAMS);
  }

  private void checkReport(DiscoveryRun.Measured measured) throws IOException {
    String ours = Contenders.subjects().getFirst().name();
    Report report = DiscoveryReport.of(ours, true, Machine.here(work), Instant.EPOCH, measured);
    ResultFormat.check(Files.readString(ReportFile.write(work, report)));
    assertThat(report.ratios())
        .map(Ratio::name)
        .filteredOn(name -> !name.startsWith(ours + " / "))
        .containsExactly("Quorate, watchTimeout 40 s / jetcd 0.8.7 alone, idleCpu@steady");
    assertThat(report.ratios())
        .filteredOn(each -> each.name().endsWith(", idleCpu@steady"))
        .hasSize(3)
        .allSatisfy(each -> assertThat(each.value()).isPositive().isFinite());
    assertThat(ReportTable.of(report)).contains("\nregister  ", "p99 ms", "\nsteady  ");
  }

  @Test
  void failing_library_is_reported_with_its_error_and_has_no_metrics() throws Exception {
    try (ProcessGroup processes = ProcessGroup.guarded()) {
      SubjectSpec absent = SubjectSpec.ours("absent", DiscoveryRunTest.class, Map.of());
      DiscoveryRun.Measured measured =
          run(processes, List.of(new Contender(absent, Embedded::start)));
      assertThat(measured.figures()).isEmpty();
      assertThat(measured.failures().get("absent")).contains("CLOCK", "absent.log");
      assertThat(work.resolve("absent.log")).content().contains("ClassCastException");
    }
  }

  @Test
  void percentile_uses_the_nearest_rank() {
    double[] sorted = {1, 2, 3, 4};
    assertThat(DiscoveryRun.percentile(sorted, 50)).isEqualTo(2);
    assertThat(DiscoveryRun.percentile(sorted, 99)).isEqualTo(4);
    assertThat(DiscoveryRun.percentile(sorted, 100)).isEqualTo(4);
  }
}
