package io.quorate.benchmarks;

import io.quorate.benchmarks.report.Report;
import io.quorate.benchmarks.report.Row;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * An SVG bar chart for a module's documentation. It shows one metric of a result file, with a bar
 * for each subject. The colors are CSS variables, so a page that inlines the chart can theme it;
 * their fallbacks are legible on light and dark backgrounds.
 *
 * @param name the name of the module, which is also the base name of the SVG file
 * @param result the name of the result file
 * @param metric the metric and its load, as in {@link Row#metric()}
 * @param group the prefix of the subjects to show, which is left out of the labels
 * @param title the English title, which ends in "(higher is better)" or "(lower is better)"
 * @param omitted name fragments of the subjects to exclude, such as those that use a different kind
 *     of storage and are therefore not comparable
 */
record Chart(
    String name, String result, String metric, String group, String title, List<String> omitted) {
  private static final String HIGHER = " (higher is better)";
  private static final String LOWER = " (lower is better)";

  static final List<Chart> ALL =
      List.of(
          new Chart(
              "saga",
              "saga",
              "throughput@16",
              "",
              "Sagas per second on PostgreSQL, 16 callers" + HIGHER,
              List.of("file log", "control", "1 ms: ", "MySQL: ", "replica")),
          new Chart(
              "tcc",
              "tx",
              "throughput@16",
              "TCC: ",
              "Transactions per second, 16 callers" + HIGHER,
              List.of("file log")),
          new Chart(
              "twopc",
              "tx",
              "throughput@16",
              "PostgreSQL: ",
              "Transactions per second, 16 callers" + HIGHER,
              List.of("JDBC log", "log joined")),
          new Chart(
              "raft",
              "raft",
              "throughput@64x16B",
              "",
              "Commits per second, 64 × 16 bytes in flight" + HIGHER),
          new Chart(
              "registry",
              "registry",
              "p50@register",
              "",
              "Median ms until all consumers see an instance" + LOWER,
              List.of("watchTimeout")),
          new Chart(
              "resilience",
              "resilience",
              "succeeded@brown-out",
              "",
              "Goodput in a brown-out, % of capacity" + HIGHER),
          new Chart(
              "gateway",
              "gateway",
              "serverCpu@64v",
              "JSON: ",
              "CPU per JSON call in µs, 64 callers" + LOWER));

  private static final int WIDTH = 560;
  private static final int BAR_WIDTH_MAX = 480;
  private static final int ROW_HEIGHT = 42;
  private static final int TOP = 34;
  private static final String TEXT = "var(--chart-text,#768390)";

  /** Creates a chart of all subjects of the group. */
  Chart(String name, String result, String metric, String group, String title) {
    this(name, result, metric, group, title, List.of());
  }

  /** Draws the chart from its result, with the best subject on top. */
  String svg(Report report, PageWords words) {

    Comparator<Row> ascending = Comparator.comparingDouble(Row::value);
    List<Row> rows =
        report.rows().stream()
            .filter(row -> row.metric().equals(metric) && row.subject().startsWith(group))
            .filter(row -> omitted.stream().noneMatch(row.subject()::contains))
            .sorted(title.endsWith(LOWER) ? ascending : ascending.reversed())
            .toList();
    if (rows.isEmpty()) {
      throw new IllegalArgumentException(
          metric + ": not in " + result + ".json (expected: a metric)");
    }
    double scale = BAR_WIDTH_MAX / rows.stream().mapToDouble(Row::max).max().orElseThrow();
    int bottom = TOP + rows.size() * ROW_HEIGHT;
    String heading = escaped(words.translated(title));
    StringBuilder svg = new StringBuilder();
    svg.append(
        String.format(
            Locale.ROOT,
            """
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %1$d %2$d" width="%1$d" \
            height="%2$d" role="img" font-family="system-ui,sans-serif" font-size="14">
            <title>%3$s</title>
            <text y="16" font-weight="600" style="fill:%4$s">%3$s</text>
            """,
            WIDTH,
            bottom + 24,
            heading,
            TEXT));
    for (int i = 0; i < rows.size(); i++) {
      svg.append(bar(rows.get(i), TOP + i * ROW_HEIGHT, scale, words));
    }
    String legend =
        words.translated(
            report.rounds() == 1
                ? "Measured in a single round; the order may differ between runs."
                : "Bars show the median of the rounds, lines their range.");
    return svg
        + String.format(
            Locale.ROOT,
            """
            <text y="%d" font-size="12" style="fill:var(--chart-muted,#768390)">%s</text>
            </svg>
            """,
            bottom + 16,
            legend);
  }

  private String bar(Row row, int y, double scale, PageWords words) {
    String subject = row.subject().substring(group.length());
    return String.format(
        Locale.ROOT,
        """
        <text y="%d" style="fill:%s">%s</text>
        <rect y="%d" width="%.1f" height="16" rx="2" style="fill:%s"/>
        <path d="M%.1f %dH%.1f" style="stroke:%2$s"/>
        <text x="%.1f" y="%d" font-weight="600" style="fill:%2$s">%s</text>
        """,
        y + 12,
        TEXT,
        escaped(words.translated(subject)),
        y + 18,
        Math.max(1, row.value() * scale),
        subject.contains("Quorate") ? "var(--chart-ours,#3b82f6)" : "var(--chart-peer,#adb5bd)",
        row.min() * scale,
        y + 26,
        row.max() * scale,
        row.max() * scale + 8,
        y + 31,
        PageTables.figure(row.value()));
  }

  private static String escaped(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;");
  }
}
