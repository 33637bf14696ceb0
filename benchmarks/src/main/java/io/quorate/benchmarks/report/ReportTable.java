package io.quorate.benchmarks.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Formats a report as text: one table for each load, a line for each subject, a column for each
 * metric.
 */
public final class ReportTable {
  private ReportTable() {}

  /** Returns the formatted report, which ends with a newline. */
  public static String of(Report report) {
    StringBuilder text = new StringBuilder();
    line(text, report.name() + ": " + report.title() + (report.quick() ? " (quick run)" : ""));
    line(text, report.machine().inWords());
    Conditions conditions = report.conditions();
    if (conditions != null
        ? conditions.beganBusy()
        : report.machine().loadBefore() > report.machine().cpus() / 2.0) {
      line(
          text,
          "Other processes were using this machine: rely on the ranking, not on the"
              + " absolute values.");
    }
    boolean single = report.rounds() == 1;
    if (single) {
      line(text, "These figures come from a single round.");
    }
    byLoad(report.rows()).forEach((load, rows) -> table(text, load, rows));
    if (!report.ratios().isEmpty()) {
      line(text, single ? "\nratios" : "\nratios, median of rounds (min..max)");
    }
    for (Ratio ratio : report.ratios()) {
      String value =
          single ? figure(ratio.value()) : spread(ratio.value(), ratio.min(), ratio.max());
      Interval interval = ratio.interval();
      if (interval != null) {
        value +=
            String.format(
                Locale.ROOT, ", 95 %% interval %.3f..%.3f", interval.low(), interval.high());
      }
      line(text, "  " + ratio.name() + ": " + value);
    }
    if (!report.notEqual().isEmpty()) {
      line(text, "\ndifferences between the subjects");
    }
    report.notEqual().forEach(sentence -> line(text, "  - " + sentence));
    report.failures().forEach((subject, why) -> line(text, "\nFAILED " + subject + ": " + why));
    if (conditions != null) {
      conditions.objections(report).forEach(why -> line(text, "not publishable: " + why));
    }
    return text.toString();
  }

  private static Map<String, List<Row>> byLoad(List<Row> rows) {
    Map<String, List<Row>> byLoad = new LinkedHashMap<>();
    for (Row row : rows) {
      String load = row.metric().substring(row.metric().indexOf('@') + 1);
      byLoad.computeIfAbsent(load, key -> new ArrayList<>()).add(row);
    }
    return byLoad;
  }

  private static void table(StringBuilder text, String load, List<Row> rows) {
    List<String> headers = new ArrayList<>();
    Map<String, Map<String, String>> lines = new LinkedHashMap<>();
    for (Row row : rows) {
      String metric = row.metric().substring(0, row.metric().indexOf('@'));
      String header = metric + " " + row.unit();
      if (!headers.contains(header)) {
        headers.add(header);
      }
      lines
          .computeIfAbsent(row.subject(), subject -> new LinkedHashMap<>())
          .put(header, cell(row, metric));
    }
    String corner = Character.isDigit(load.charAt(0)) ? "load " + load : load;
    int nameWidth = width(lines.keySet().stream().toList(), corner);
    StringBuilder head = new StringBuilder(padded(corner, -nameWidth));
    Map<String, Integer> widths = new LinkedHashMap<>();
    for (String header : headers) {
      List<String> column =
          lines.values().stream().map(cells -> cells.getOrDefault(header, "-")).toList();
      widths.put(header, width(column, header));
      head.append("  ").append(padded(header, widths.get(header)));
    }
    line(text, "\n" + head);
    lines.forEach((subject, cells) -> {
      StringBuilder line = new StringBuilder(padded(subject, -nameWidth));
      widths.forEach((header, width) ->
          line.append("  ").append(padded(cells.getOrDefault(header, "-"), width)));
      line(text, line.toString());
    });
  }

  /** Formats the median. Throughput also shows its range, because ratios are computed from it. */
  private static String cell(Row row, String metric) {
    return metric.equals("throughput") && row.runs().size() > 1
        ? spread(row.value(), row.min(), row.max())
        : figure(row.value());
  }

  private static String spread(double value, double min, double max) {
    return "%s (%s..%s)".formatted(figure(value), figure(min), figure(max));
  }

  private static String figure(double value) {
    return String.format(Locale.ROOT, value < 100 ? "%.2f" : "%.0f", value);
  }

  private static int width(List<String> cells, String header) {
    return Math.max(header.length(), cells.stream().mapToInt(String::length).max().orElseThrow());
  }

  /** Right-aligns a cell, or left-aligns it if {@code width} is negative. */
  private static String padded(String cell, int width) {
    return String.format(Locale.ROOT, "%" + width + "s", cell);
  }

  private static void line(StringBuilder text, String line) {
    text.append(line).append('\n');
  }
}
