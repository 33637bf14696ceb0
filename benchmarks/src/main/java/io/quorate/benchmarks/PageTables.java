package io.quorate.benchmarks;

import io.quorate.benchmarks.failover.FailoverReport;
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
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Results as tables in Markdown. */
final class PageTables {
  private static final String RATIO = "ratio";

  /** Between the subjects of a ratio and its metric. */
  private static final String METRIC = ", ";

  /** What is divided where only a load is asked for. */
  private static final String THROUGHPUT = "throughput@";

  private final Report report;
  private final PageWords words;
  private final String only;

  /**
   * What is the same in all names of the table: {@code PostgreSQL: } of {@code PostgreSQL:
   * Quorate}.
   */
  private final String group;

  /**
   * @param only the beginning of the names of the subjects, or ratios, to show
   */
  PageTables(Report report, PageWords words, String only) {
    this.report = report;
    this.words = words;
    this.only = only;
    int colon = only.indexOf(':');
    this.group = colon < 0 ? "" : only.substring(0, colon + 1) + " ";
  }

  /**
   * Figures of all subjects. A column is a load, or a metric if only one load is asked for of
   * several metrics. Loads that the result lacks are left out.
   */
  List<String> figures(List<String> metrics, List<String> asked) {
    List<String> loads = asked.stream().filter(this::measured).toList();
    if (metrics.equals(List.of(RATIO))) {
      return ratios(loads);
    }
    return markdown(
        metrics.size() > 1 && loads.size() == 1
            ? byMetric(metrics, loads.getFirst())
            : byLoad(metrics, loads));
  }

  private boolean measured(String load) {
    String ending = load.contains("@") ? load : "@" + load;
    return Stream.concat(
            report.rows().stream().map(Row::metric), report.ratios().stream().map(Ratio::name))
        .anyMatch(name -> name.endsWith(ending));
  }

  private List<List<String>> byMetric(List<String> metrics, String load) {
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
    return name.replace(group, "");
  }

  private String cell(String subject, String metric, String load) {
    return report.rows().stream()
        .filter(row -> row.subject().equals(subject))
        .filter(row -> row.metric().equals(metric + "@" + load))
        .map(row -> figure(row.value()))
        .findFirst()
        .orElse("");
  }

  /** In the order of the benchmark: rounds may have begun with any subject. */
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
        .filter(subject -> subject.startsWith(only))
        .sorted(Comparator.comparingInt(order::indexOf))
        .toList();
  }

  private String heading(String metric, List<String> loads) {
    String unit =
        report.rows().stream()
            .filter(
                row -> loads.stream().anyMatch(load -> row.metric().equals(metric + "@" + load)))
            .map(Row::unit)
            .findFirst()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        metric + ": not in " + report.name() + ".json (expected: a metric)"));
    return switch (metric) {
      case "throughput" -> unit;
      case "forces" -> "forced writes " + unit;
      case "commits" -> "commits " + unit;
      default -> metric + ", " + unit.replace("us", "µs");
    };
  }

  /**
   * {@code 16} as {@code 16 threads}, {@code 256v} as virtual ones, {@code 64x16B} as a window; a
   * word as it is.
   */
  private static String load(String load) {
    int at = load.indexOf('@');
    if (at >= 0) {
      return load.substring(0, at) + " " + load(load.substring(at + 1));
    }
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
   * Ratios.
   *
   * @param loads {@code 16} for throughput, other metrics with their names: {@code p99@register}
   */
  private List<String> ratios(List<String> loads) {
    List<List<String>> table = new ArrayList<>();
    boolean isThroughput = loads.stream().noneMatch(load -> load.contains("@"));
    table.add(row(isThroughput ? RATIO : RATIO + " of values", loads, PageTables::load));
    report.ratios().stream()
        .map(ratio -> ratio.name().substring(0, ratio.name().lastIndexOf(METRIC)))
        .distinct()
        .filter(pair -> pair.startsWith(only))
        .filter(pair -> loads.stream().anyMatch(load -> !ratio(pair, load).isEmpty()))
        .forEach(pair -> table.add(row(label(pair), loads, load -> ratio(pair, load))));
    return markdown(table);
  }

  private String ratio(String pair, String load) {
    String metric = load.contains("@") ? load : THROUGHPUT + load;
    return report.ratios().stream()
        .filter(ratio -> ratio.name().equals(pair + METRIC + metric))
        .map(this::spread)
        .findFirst()
        .orElse("");
  }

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

  /** Three digits are more than a shared machine repeats. */
  static String figure(double value) {
    return String.format(Locale.ROOT, value < 10 ? "%.2f" : value < 100 ? "%.1f" : "%,.0f", value);
  }

  /** Returns the root README's table, from the results that {@code reports} finds by name. */
  static List<String> headlines(Function<String, Report> reports, PageWords words) {
    List<List<String>> table = new ArrayList<>();
    table.add(List.of("work", "compared with", RATIO));
    for (Headline row : Headline.ALL) {
      String ratio =
          new PageTables(reports.apply(row.result()), words, "").ratio(row.pair(), row.load());
      table.add(List.of(row.work(), row.peer(), ratio.isEmpty() ? "not measured" : ratio));
    }
    return markdown(table, words);
  }

  /** What became of the money: a row for each fault, a column for each transaction manager. */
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
        .map(
            verdict -> {
              String word = verdict.name().toLowerCase(Locale.ROOT);
              return verdict.isSafe() ? word : "**" + word + "**";
            })
        .findFirst()
        .orElse("");
  }

  /** How long a takeover took. */
  static List<String> times(FailoverReport report, PageWords words) {
    List<FailoverReport.Kill> doubtful =
        report.kills().stream().filter(kill -> kill.inDoubt() > 0).toList();
    return markdown(
        List.of(
            List.of("seconds after the kill", "median", "min", "max"),
            seconds("next coordinator open", report.kills(), FailoverReport.Kill::coordinator),
            seconds("first branch in doubt ended", doubtful, FailoverReport.Kill::firstDecision),
            seconds("last branch in doubt ended", doubtful, FailoverReport.Kill::allDecided),
            seconds("first new transfer done", report.kills(), FailoverReport.Kill::firstTold)),
        words);
  }

  private static List<String> seconds(
      String what,
      List<FailoverReport.Kill> kills,
      ToDoubleFunction<FailoverReport.Kill> milliseconds) {
    Summary summary = Summary.of(kills.stream().mapToDouble(milliseconds).boxed().toList());
    return List.of(
        what,
        figure(summary.median() / 1e3),
        figure(summary.min() / 1e3),
        figure(summary.max() / 1e3));
  }
}
