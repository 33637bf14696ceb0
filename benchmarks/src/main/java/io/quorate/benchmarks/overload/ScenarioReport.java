package io.quorate.benchmarks.overload;

import io.quorate.benchmarks.report.Machine;
import io.quorate.benchmarks.report.Ratio;
import io.quorate.benchmarks.report.Report;
import io.quorate.benchmarks.report.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Builds the {@link Report} and the charts of the {@code resilience} benchmark. */
public final class ScenarioReport {
  /** The name of the command and of its result. */
  public static final String NAME = "resilience";

  /** A one-line description of the benchmark. */
  public static final String TITLE =
      "calls to a service that becomes slow, stalls or is overloaded";

  private static final List<String> CAVEATS =
      List.of(
          "All subjects run concurrently, each against its own gRPC server with 10"
              + " threads and a queue. One call in ten is critical; only Quorate receives this"
              + " priority.",
          "All subjects make up to three attempts, each with a one-second timeout."
              + " concurrency-limits and the subject without a library retry without backoff.",
          "resilience4j uses Quorate's backoff and circuit breaker open duration, which"
              + " are shorter than its defaults; otherwise it would reject all calls for a"
              + " minute. Its other settings are the defaults.");

  private ScenarioReport() {}

  /** Returns the names of the subjects. */
  public static List<String> subjects() {
    return List.copyOf(Caller.all().keySet());
  }

  /**
   * Builds the report of a run.
   *
   * @param cost the CPU time of a call with a policy, relative to one without
   */
  public static Report of(
      boolean quick,
      Machine machine,
      Instant date,
      Ratio cost,
      Map<Scenario, Map<String, List<TimeLine>>> measured) {
    List<Row> rows = new ArrayList<>();
    measured.forEach((scenario, subjects) ->
        subjects.forEach((subject, lines) -> {
          if (scenario.maxSuccesses() > 0) {
            rows.add(row(subject, "succeeded", "%", scenario, lines, TimeLine::succeeded));
            rows.add(row(subject, "critical", "%", scenario, lines, TimeLine::criticalSucceeded));
          }
          rows.add(row(subject, "recovery", "s", scenario, lines, TimeLine::recovery));
        }));
    return new Report(NAME, TITLE, quick, machine, date, rows, List.of(cost), CAVEATS, Map.of());
  }

  private static Row row(
      String subject,
      String metric,
      String unit,
      Scenario scenario,
      List<TimeLine> lines,
      ToDoubleFunction<TimeLine> figure) {
    return Row.of(
        subject,
        metric + "@" + scenario.label(),
        unit,
        lines.stream().mapToDouble(figure).boxed().toList());
  }

  /** Writes a chart of each scenario's last round, and returns the files. */
  public static List<Path> draw(Path directory, Map<Scenario, Map<String, List<TimeLine>>> measured)
      throws IOException {
    List<Path> files = new ArrayList<>();
    Files.createDirectories(directory);
    for (Map.Entry<Scenario, Map<String, List<TimeLine>>> each : measured.entrySet()) {
      Map<String, TimeLine> last = new LinkedHashMap<>();
      each.getValue().forEach((subject, lines) -> last.put(subject, lines.getLast()));
      files.add(
          Files.writeString(
              directory.resolve(each.getKey().label() + ".svg"),
              ScenarioChart.of(each.getKey(), last)));
    }
    return files;
  }
}
