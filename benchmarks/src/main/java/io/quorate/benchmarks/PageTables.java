package io.quorate.benchmarks;

import io.quorate.benchmarks.failover.FailoverReport;
import io.quorate.benchmarks.jmh.JmhModule;
import io.quorate.benchmarks.report.Interval;
import io.quorate.benchmarks.report.Ratio;
import io.quorate.benchmarks.report.Report;
import io.quorate.benchmarks.report.Row;
import io.quorate.benchmarks.report.Summary;
import io.quorate.benchmarks.run.Benchmark;
import io.quorate.benchmarks.run.SubjectSpec;
import io.quorate.benchmarks.safety.Finding;
import io.quorate.benchmarks.safety.SafetyReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Renders results as Markdown tables. */
final class PageTables {
  private static final String MISSING = "–";

  private final Report report;
  private final PageWords words;
  private final String prefix;

  /** The prefix that all rows share and their labels omit, such as {@code PostgreSQL: }. */
  private final String group;

  /**
   * @param prefix the beginning of the names of the subjects, or ratios, to show
   */
  PageTables(Report report, PageWords words, String prefix) {
    this.report = report;
    this.words = words;
    this.prefix = prefix;
    int colon = prefix.indexOf(':');
    this.group = colon < 0 ? "" : prefix.substring(0, colon + 1) + " ";
  }

  /**
   * Returns a table with a row for each subject. The columns are loads, or metrics if several are
   * requested at a single load. Rows and columns that the result lacks are omitted.
   */
  List<String> figures(List<String> metrics, List<String> requestedLoads) {
    List<String> loads = requestedLoads.stream().filter(this::measured).toList();
    List<List<String>> table =
        metrics.size() > 1 && loads.size() == 1
            ? byMetric(metrics, loads.getFirst())
            : byLoad(metrics, loads);
    table.removeIf(cells -> cells.stream().skip(1).allMatch(MISSING::equals));
    return markdown(table);
  }

  /**
   * Returns a table with a row for each comparison: two subjects at one load, with their values and
   * their ratio. It omits the workload if all rows share it, and the values if none were stored.
   */
  List<String> ratios(String metric, List<String> loads) {
    List<PageComparison> rows = PageComparison.select(report, prefix, metric, loads);
    Map<String, Function<PageComparison, String>> columns = new LinkedHashMap<>();
    if (rows.stream().map(PageComparison::subject).distinct().count() > 1) {
      columns.put("workload", PageComparison::workload);
    }
    if (loads.size() > 1) {
      columns.put(
          loadHeading(loads.getFirst()), row -> load(row.load()).replaceAll(" threads?", ""));
    }
    columns.put("peer", PageComparison::peer);
    String ratio = "Quorate / peer";
    if (rows.stream().anyMatch(row -> !cell(row.subject(), metric, row.load()).equals(MISSING))) {
      String heading = heading(metric, loads);
      columns.put("Quorate: " + heading, row -> cell(row.subject(), metric, row.load()));
      columns.put("peer: " + heading, row -> cell(row.baseline(), metric, row.load()));
    } else {
      ratio += ": " + metric;
    }
    columns.put(
        metric.equals("throughput") ? ratio : ratio + " (lower is better)",
        row -> spread(row.ratio()));
    List<List<String>> table = new ArrayList<>();
    table.add(List.copyOf(columns.keySet()));
    rows.forEach(row -> table.add(columns.values().stream().map(cell -> cell.apply(row)).toList()));
    return markdown(table);
  }

  private static String loadHeading(String load) {
    if (!Character.isDigit(load.charAt(0))) {
      return "phase";
    }
    return load.contains("x") ? "in flight" : "callers";
  }

  /** Returns whether the report has a value for a load, or for a {@code metric@load}. */
  private boolean measured(String load) {
    String ending = load.contains("@") ? load : "@" + load;
    return report.rows().stream().anyMatch(row -> row.metric().endsWith(ending));
  }

  private List<List<String>> byMetric(List<String> requested, String load) {
    List<String> metrics =
        requested.stream().filter(metric -> measured(metric + "@" + load)).toList();
    List<List<String>> table = new ArrayList<>();
    table.add(row("subject", metrics, metric -> heading(metric, List.of(load))));
    for (String subject : subjects()) {
      table.add(row(label(subject), metrics, metric -> cell(subject, metric, load)));
    }
    return table;
  }

  private List<List<String>> byLoad(List<String> metrics, List<String> loads) {
    boolean single = metrics.size() == 1;
    List<List<String>> table = new ArrayList<>();
    table.add(
        row(single ? heading(metrics.getFirst(), loads) : "subject", loads, PageTables::load));
    for (String metric : metrics) {
      String before = single ? "" : heading(metric, loads) + ": ";
      for (String subject : subjects()) {
        table.add(row(before + label(subject), loads, load -> cell(subject, metric, load)));
      }
    }
    return table;
  }

  private static List<String> row(
      String first, List<String> columns, Function<String, String> cell) {
    return Stream.concat(Stream.of(first), columns.stream().map(cell)).toList();
  }

  private String label(String name) {
    return JmhModule.of(name).map(module -> module + ": " + name).orElse(name.replace(group, ""));
  }

  private String cell(String subject, String metric, String load) {
    return report.rows().stream()
        .filter(row -> row.subject().equals(subject))
        .filter(row -> row.metric().equals(metric + "@" + load))
        .map(row -> scaled(row.value(), row.unit()))
        .findFirst()
        .orElse(MISSING);
  }

  /** Formats a short time or a size in the unit that suits it, and any other value without one. */
  private static String scaled(double value, String unit) {
    List<String> units = scale(unit);
    if (units.isEmpty()) {
      return figure(value);
    }
    int factor = units.contains("KiB") ? 1024 : 1000;
    int index = 0;
    double shown = value;
    while (shown >= factor && index < units.size() - 1) {
      shown /= factor;
      index++;
    }
    return figure(shown) + " " + units.get(index);
  }

  /** Returns the units that cells may use for a stored unit, or none if the heading names it. */
  private static List<String> scale(String unit) {
    return switch (unit.replaceFirst("/.*", "")) {
      case "ns" -> List.of("ns", "µs", "ms", "s");
      case "us" -> List.of("µs", "ms", "s");
      case "B" -> List.of("B", "KiB", "MiB");
      default -> List.of();
    };
  }

  /** Returns the subjects in catalog or module order, because a run visits them in any order. */
  private List<String> subjects() {
    List<String> order =
        Catalog.named(report.name().replace("-forces", "")).stream()
            .map(Benchmark::subjects)
            .flatMap(List::stream)
            .map(SubjectSpec::name)
            .toList();
    return report.rows().stream()
        .map(Row::subject)
        .distinct()
        .filter(subject -> subject.startsWith(prefix) && !subject.endsWith(SubjectSpec.OTHER_JARS))
        .sorted(
            Comparator.<String>comparingInt(order::indexOf)
                .thenComparing(subject -> JmhModule.of(subject).orElse(JmhModule.CORE)))
        .toList();
  }

  private String heading(String metric, List<String> loads) {
    String unit =
        report.rows().stream()
            .filter(
                row -> loads.stream().anyMatch(load -> row.metric().equals(metric + "@" + load)))
            .map(Row::unit)
            .findFirst()
            .orElseThrow(() ->
                new IllegalArgumentException(
                    metric + ": not in " + report.name() + ".json (expected: a metric)"));
    return switch (metric) {
      case "throughput" -> unit;
      case "forces" -> "forced writes " + unit;
      case "commits" -> "commits " + unit;
      case "roundTrips" -> "round trips " + unit;
      case "walBytes" -> "WAL bytes " + unit;
      case "avgt" -> "time";
      case "done", "refused" -> unit + " " + metric;
      default -> scale(unit).isEmpty() ? metric + ", " + unit : metric;
    };
  }

  /**
   * Returns the heading of a load: {@code 16 threads} for {@code 16}, {@code 256 virtual threads}
   * for {@code 256v}, and {@code 64 × 16 B} for {@code 64x16B}. The name of a phase is unchanged.
   */
  private static String load(String load) {
    if (!Character.isDigit(load.charAt(0))) {
      return load;
    }
    if (load.contains("x")) {
      return load.replace("x", " × ").replace("B", " B");
    }
    if (load.endsWith("v")) {
      return load.replace("v", " virtual threads");
    }

    return load.equals("1") ? "1 thread" : load + " threads";
  }

  /**
   * Formats a ratio with its confidence interval, or else with its range if there were several
   * rounds.
   */
  private String spread(Ratio ratio) {
    Interval interval = ratio.interval();
    if (interval != null) {
      return "%s [%s, %s]"
          .formatted(figure(ratio.value()), figure(interval.low()), figure(interval.high()));
    }
    if (report.rounds() == 1) {
      return figure(ratio.value());
    }
    return "%s (%s–%s)".formatted(figure(ratio.value()), figure(ratio.min()), figure(ratio.max()));
  }

  private List<String> markdown(List<List<String>> table) {
    if (report.rounds() == 1) {
      List<String> head = new ArrayList<>(table.getFirst());
      head.set(0, head.getFirst() + " (single round)");
      table.set(0, head);
    }
    return markdown(table, words);
  }

  private static List<String> markdown(List<List<String>> table, PageWords words) {
    List<String> lines = new ArrayList<>();
    for (List<String> cells : table) {
      lines.add(words.translated("| " + String.join(" | ", cells) + " |"));
      if (lines.size() == 1) {
        lines.add("|" + "---|".repeat(cells.size()));
      }
    }
    return lines;
  }

  /**
   * Formats a value with two decimals below 10, one below 100 and none otherwise, because further
   * digits are measurement noise.
   */
  static String figure(double value) {
    return String.format(Locale.ROOT, value < 10 ? "%.2f" : value < 100 ? "%.1f" : "%,.0f", value);
  }

  /** Returns a table of the root README, from the results that {@code reports} finds by name. */
  static List<String> headlines(
      String heading, List<Headline> rows, Function<String, Report> reports, PageWords words) {
    List<List<String>> table = new ArrayList<>();
    table.add(List.of(heading, "peer", "Quorate / peer"));
    for (Headline row : rows) {
      table.add(List.of(row.work(), row.peer(), row.range(reports.apply(row.result()))));
    }
    return markdown(table, words);
  }

  /**
   * Returns the fault-injection verdicts: a row for each fault, a column for each transaction
   * manager.
   */
  static List<String> verdicts(SafetyReport report, PageWords words) {
    List<String> subjects = report.findings().stream().map(Finding::subject).distinct().toList();
    List<List<String>> table = new ArrayList<>();
    table.add(row("fault", subjects, subject -> subject));
    for (SafetyReport.Described trap : report.traps()) {
      table.add(
          row("`" + trap.name() + "`", subjects, subject -> verdict(report, trap.name(), subject)));
    }
    return markdown(table, words);
  }

  private static String verdict(SafetyReport report, String trap, String subject) {
    return report.findings().stream()
        .filter(finding -> finding.trap().equals(trap) && finding.subject().equals(subject))
        .map(Finding::verdict)
        .map(verdict -> {
          String word = verdict.name().toLowerCase(Locale.ROOT);
          return verdict.isSafe() ? word : "**" + word + "**";
        })
        .findFirst()
        .orElse("");
  }

  /** Returns the table of failover times. */
  static List<String> times(FailoverReport report, PageWords words) {
    List<FailoverReport.Kill> withBranchesInDoubt =
        report.kills().stream().filter(kill -> kill.inDoubt() > 0).toList();
    return markdown(
        List.of(
            List.of("seconds after the kill", "median", "min", "max"),
            seconds("next coordinator open", report.kills(), FailoverReport.Kill::coordinator),
            seconds(
                "first branch in doubt ended",
                withBranchesInDoubt,
                FailoverReport.Kill::firstDecision),
            seconds(
                "last branch in doubt ended", withBranchesInDoubt, FailoverReport.Kill::allDecided),
            seconds("first new transfer done", report.kills(), FailoverReport.Kill::firstTold)),
        words);
  }

  private static List<String> seconds(
      String label,
      List<FailoverReport.Kill> kills,
      ToDoubleFunction<FailoverReport.Kill> milliseconds) {
    Summary summary = Summary.of(kills.stream().mapToDouble(milliseconds).boxed().toList());
    return List.of(
        label,
        figure(summary.median() / 1e3),
        figure(summary.min() / 1e3),
        figure(summary.max() / 1e3));
  }
}
