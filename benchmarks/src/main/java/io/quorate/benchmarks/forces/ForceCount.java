package io.quorate.benchmarks.forces;

import io.quorate.benchmarks.kit.ForkSpec;
import io.quorate.benchmarks.report.Machine;
import io.quorate.benchmarks.report.Ratio;
import io.quorate.benchmarks.report.Report;
import io.quorate.benchmarks.report.Row;
import io.quorate.benchmarks.run.Benchmark;
import io.quorate.benchmarks.run.ForkOutcome;
import io.quorate.benchmarks.run.Forks;
import io.quorate.benchmarks.run.PostgresServer;
import io.quorate.benchmarks.run.ProxiedPostgres;
import io.quorate.benchmarks.run.SubjectSpec;
import io.quorate.benchmarks.run.Trial;
import io.quorate.harness.Installed;
import io.quorate.harness.RoundTripProxy;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts forced writes (calls of fsync and the like) per unit of work, one caller at a time.
 *
 * <p>A subject's process is traced by {@code strace}: its calls of fsync, fdatasync,
 * sync_file_range and msync count. For a subject with a database, the fsyncs of its PostgreSQL
 * backends are added, but not those of the server's background processes. PostgreSQL also reports
 * the commits, including read-only ones, and the bytes appended to its write-ahead log. A proxy in
 * front of it counts the round trips of all connections.
 */
public final class ForceCount {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String WAL_BYTES = "walBytes";

  private static final List<String> CAVEATS =
      List.of(
          "Forced writes are the fsync-like system calls of the subject's process,"
              + " counted by strace. For subjects with a database, the fsyncs that the server"
              + " reports are added.",
          "Round trips are those of all connections to the database, including concurrent ones"
              + " and background polling.",
          "The counts are for a single caller. With concurrent callers, subjects that"
              + " use group commit share fsyncs and need fewer.");

  private final Forks forks;
  private final long few;
  private final long many;
  private final Path work;
  private final PrintStream progress;

  /**
   * @param few the number of units of work in the first run
   * @param many the number of units of work in the second run; must exceed {@code few}
   * @param work a directory on the file system to measure
   * @param progress gets a line for each subject
   */
  public ForceCount(Forks forks, long few, long many, Path work, PrintStream progress) {
    if (few < 1 || many <= few) {
      throw new IllegalArgumentException(
          "few, many: %d, %d (expected: 1 <= few < many)".formatted(few, many));
    }
    this.forks = forks;
    this.few = few;
    this.many = many;
    this.work = work;
    this.progress = progress;
  }

  /** Whether {@code strace} can be run here. */
  public static boolean canTrace() {
    return Installed.find("strace").isPresent();
  }

  /**
   * Runs each subject twice, with different amounts of work, and reports the difference in the
   * counts per additional unit of work. This cancels out the cost of startup and shutdown.
   *
   * @param server the PostgreSQL server for subjects that need a database; {@code null} if none
   *     does
   */
  public Report run(
      Benchmark benchmark, Machine machine, Instant date, @Nullable PostgresServer server)
      throws IOException, InterruptedException, SQLException {
    if (server != null) {
      // A vacuum, or the full-page writes after a checkpoint, would add to a subject's WAL bytes.
      server.stopMaintenance();
    }
    boolean canTrace = canTrace();
    List<Row> rows = new ArrayList<>();
    Map<String, String> failures = new LinkedHashMap<>();
    for (SubjectSpec subject : benchmark.subjects()) {
      if (!canTrace) {
        failures.put(
            subject.name(),
            "strace: not installed (expected: installed, to count the fsyncs of a process)");
        continue;
      }
      progress.printf("counting fsyncs: %s%n", subject.name());
      try {
        Map<String, Long> atFew = counts(subject, few, server);
        Map<String, Long> atMany = counts(subject, many, server);
        atMany.forEach((metric, count) ->
            rows.add(
                Row.of(
                    subject.name(),
                    metric + "@1",
                    "per " + benchmark.unitSingular(),
                    List.of((count - atFew.getOrDefault(metric, 0L)) / (double) (many - few)))));
      } catch (CountFailed failed) {
        failures.put(subject.name(), failed.getMessage());
      }
    }
    return new Report(
        benchmark.name() + "-forces",
        "forced writes per " + benchmark.unitSingular() + ", " + benchmark.title(),
        false,
        machine,
        date,
        rows,
        walRatios(benchmark, rows),
        CAVEATS,
        failures);
  }

  /** Computes the ratios of WAL bytes for the comparisons of a default run. */
  private static List<Ratio> walRatios(Benchmark benchmark, List<Row> rows) {
    String metric = WAL_BYTES + "@1";
    Map<String, List<Double>> bytes = new LinkedHashMap<>();
    rows.stream()
        .filter(row -> row.metric().equals(metric))
        .forEach(row -> bytes.put(row.subject(), row.runs()));
    List<Ratio> ratios = new ArrayList<>();
    for (Benchmark.Comparison pair : benchmark.only(SubjectSpec::byDefault).comparisons()) {
      List<Double> subject = bytes.get(pair.subject());
      List<Double> baseline = bytes.get(pair.baseline());
      if (subject != null && baseline != null) {
        ratios.add(
            Ratio.of(pair.subject() + " / " + pair.baseline() + ", " + metric, subject, baseline));
      }
    }
    return ratios;
  }

  private Map<String, Long> counts(
      SubjectSpec subject, long operations, @Nullable PostgresServer server)
      throws IOException, InterruptedException, SQLException, CountFailed {
    Map<String, Long> counts = new LinkedHashMap<>();
    if (server == null || !subject.database()) {
      try (Trial trial = Trial.open(forks, subject, work, server)) {
        StraceSummary own = traced(trial, operations);
        counts.put("forces", own.forces());
        counts.put("writes", own.writes());
      }
      return counts;
    }
    try (RoundTripProxy proxy = new RoundTripProxy(server.port());
        Trial trial = Trial.open(forks, subject, work, new ProxiedPostgres(server, proxy.port()))) {
      PostgresServer.Counters before = trial.counters(server);
      StraceSummary own = traced(trial, operations);
      PostgresServer.Counters after = trial.counters(server);
      counts.put("forces", own.forces() + after.logForces() - before.logForces());
      counts.put("commits", after.commits() - before.commits());
      counts.put("roundTrips", (long) proxy.roundTrips());
      counts.put(WAL_BYTES, after.walBytes() - before.walBytes());
      counts.put("writes", own.writes());
    }
    return counts;
  }

  private StraceSummary traced(Trial trial, long operations)
      throws IOException, InterruptedException, CountFailed {
    Path table = work.resolve("strace.txt");
    List<String> tracer = StraceSummary.command(table.toString());
    requireFinished(trial.run(tracer, new ForkSpec.Count(operations), TIMEOUT));
    StraceSummary summary = StraceSummary.parse(Files.readAllLines(table));
    Files.delete(table);
    return summary;
  }

  private static void requireFinished(ForkOutcome outcome) throws CountFailed {
    if (outcome instanceof ForkOutcome.Failed failed) {
      throw new CountFailed(failed.why());
    }
  }

  private static final class CountFailed extends Exception {
    private static final long serialVersionUID = 1;

    CountFailed(String why) {
      super(why);
    }
  }
}
