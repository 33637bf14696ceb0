package io.quorate.benchmarks.forces;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.benchmarks.report.Machine;
import io.quorate.benchmarks.report.Report;
import io.quorate.benchmarks.report.Row;
import io.quorate.benchmarks.run.Benchmark;
import io.quorate.benchmarks.run.ClassPaths;
import io.quorate.benchmarks.run.Forks;
import io.quorate.benchmarks.run.PostgresServer;
import io.quorate.benchmarks.run.SubjectSpec;
import io.quorate.benchmarks.run.TrialSubjects;
import io.quorate.benchmarks.subjects.AutocommitFloor;
import io.quorate.harness.ProcessGroup;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("extended")
final class ForceCountTest {
  private static final Benchmark BENCHMARK =
      new Benchmark(
          "smoke",
          "x",
          "units",
          List.of(SubjectSpec.ours("three", TrialSubjects.ThreeForces.class, Map.of())),
          List.of(),
          List.of());

  @Test
  void fsyncs_are_counted_per_operation_excluding_startup_and_shutdown(@TempDir Path work)
      throws Exception {
    assertThat(ForceCount.canTrace()).as("strace is installed").isTrue();
    try (ProcessGroup processes = ProcessGroup.guarded()) {
      Forks forks = new Forks(new ClassPaths(work), processes);
      Report report =
          new ForceCount(forks, 10, 60, work, new PrintStream(OutputStream.nullOutputStream()))
              .run(BENCHMARK, Machine.here(work), Instant.EPOCH, null);
      assertThat(report.failures()).isEmpty();
      assertThat(report.rows())
          .containsExactly(
              new Row("three", "forces@1", "per unit", 3, 3, 3, List.of(3.0)),
              new Row("three", "writes@1", "per unit", 3, 3, 3, List.of(3.0)));
    }
  }

  @Test
  void round_trips_and_wal_bytes_are_counted_per_unit(@TempDir Path work) throws Exception {
    SubjectSpec baseline = SubjectSpec.ours("a", AutocommitFloor.class, Map.of()).onPostgres();
    Benchmark identicalSubjects =
        new Benchmark(
            "smoke",
            "x",
            "units",
            List.of(baseline, baseline.named("b")),
            List.of(new Benchmark.Comparison("a", "b")),
            List.of());
    try (ProcessGroup processes = ProcessGroup.guarded();
        PostgresServer server = PostgresServer.start(work.resolve("postgres"))) {
      Forks forks = new Forks(new ClassPaths(work), processes);
      Report report =
          new ForceCount(forks, 10, 210, work, new PrintStream(OutputStream.nullOutputStream()))
              .run(identicalSubjects, Machine.here(work), Instant.EPOCH, server);
      assertThat(report.failures()).isEmpty();
      // The pool occasionally adds round trips to open or validate a connection.
      assertThat(report.rows())
          .filteredOn(row -> row.metric().equals("roundTrips@1"))
          .extracting(row -> Math.round(row.value()))
          .containsExactly(4L, 4L);
      // Each unit of work (one saga) writes four small row versions and four commit records.
      assertThat(report.rows())
          .filteredOn(row -> row.metric().equals("walBytes@1"))
          .hasSize(2)
          .allSatisfy(row -> assertThat(row.value()).isBetween(300.0, 1_000.0));
      assertThat(report.ratios())
          .singleElement()
          .satisfies(ratio -> assertThat(ratio.value()).isBetween(0.8, 1.25));
    }
  }
}
