package io.quorate.benchmarks;

import io.quorate.benchmarks.failover.FailoverReport;
import io.quorate.benchmarks.jmh.JmhRuns;
import io.quorate.benchmarks.report.Conditions;
import io.quorate.benchmarks.report.Machine;
import io.quorate.benchmarks.report.Report;
import io.quorate.benchmarks.report.ReportFile;
import io.quorate.benchmarks.run.Benchmark;
import io.quorate.benchmarks.safety.SafetyReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Generates the tables in this module's pages and the root README from the result files. An HTML
 * comment specifies each table, which replaces the lines between that comment and the next blank
 * line.
 *
 * <pre>
 *   &lt;!-- figures:saga machine --&gt;                               command, date and machine
 *   &lt;!-- figures:saga throughput 1 16 256v --&gt;                  a row for each subject
 *   &lt;!-- figures:tx throughput 1 16 | PostgreSQL: --&gt;           only subjects with this prefix
 *   &lt;!-- figures:raft p50,p99 1x16B 64x16B --&gt;                  several metrics
 *   &lt;!-- figures:saga ratio throughput 1 16 --&gt;                 a row for each comparison
 *   &lt;!-- figures:txsafety verdicts --&gt;, &lt;!-- figures:txfailover times --&gt;
 *   &lt;!-- figures:all headlines --&gt;, &lt;!-- figures:all costs --&gt;  each {@link Headline}
 * </pre>
 *
 * <p>Tables and charts of a result with one round are marked "single round", and show no range. The
 * Chinese labels come from the resource {@code words.zh-CN.txt}.
 */
final class ResultPages {
  private static final Pattern BLOCK =
      Pattern.compile("(?m)^(<!-- figures:(\\S+) ([^|\\n]+?)(?: \\| (.+))? -->\\n)(?:.+\\n)*");

  private final Path home;

  /**
   * @param home this module's directory
   */
  ResultPages(Path home) {
    this.home = home;
  }

  /** Returns the pages that contain generated tables, in both languages. */
  List<Path> pages() {
    return Stream.of("README", "fsyncs", "gateway", "txsafety", "../README")
        .flatMap(name -> Stream.of(name + ".md", name + ".zh-CN.md"))
        .map(name -> home.resolve(name).normalize())
        .filter(Files::exists)
        .toList();
  }

  /**
   * Returns the problems that make stored results unfit for publication, each with its file name.
   */
  List<String> objections() {
    List<String> found = new ArrayList<>();
    for (String name :
        Stream.of(
                Catalog.published().stream().map(Benchmark::name),
                Stream.of(SagaScenario.values()).map(SagaScenario::result),
                Stream.of(JmhRuns.HOT_PATHS))
            .flatMap(names -> names)
            .filter(this::exists)
            .toList()) {
      Report report = report(name);
      Conditions conditions = report.conditions();
      if (conditions != null) {
        conditions.objections(report).forEach(why -> found.add(name + ".json: " + why));
      } else {
        found.add(
            name
                + ".json: conditions: missing (expected: the recorded conditions of a"
                + " side-by-side run)");
      }
    }
    return found;
  }

  private boolean exists(String name) {
    return Files.exists(home.resolve("results").resolve(name + ".json"));
  }

  /**
   * Regenerates the tables in all pages.
   *
   * @return the pages that have changed
   */
  List<Path> regenerate() throws IOException {
    List<Path> changed = new ArrayList<>();
    for (Path page : pages()) {
      String text = Files.readString(page);
      String regenerated = regenerated(text, PageWords.of(page));
      if (!regenerated.equals(text)) {
        Files.writeString(page, regenerated);
        changed.add(page);
      }
    }
    return changed;
  }

  /** Returns the SVG content of each chart file, in both languages. */
  Map<Path, String> charts() {
    Map<Path, String> charts = new TreeMap<>();
    for (Chart chart : Chart.ALL) {
      Report report = report(chart.result());
      for (String ending : List.of(".svg", ".zh-CN.svg")) {
        Path file = home.resolve("charts").resolve(chart.name() + ending);
        charts.put(file, chart.svg(report, PageWords.of(file)));
      }
    }
    return charts;
  }

  /**
   * Draws the charts.
   *
   * @return the files that have changed
   */
  List<Path> redraw() throws IOException {
    Files.createDirectories(home.resolve("charts"));
    List<Path> changed = new ArrayList<>();
    for (Map.Entry<Path, String> chart : charts().entrySet()) {
      Path file = chart.getKey();
      if (!Files.exists(file) || !Files.readString(file).equals(chart.getValue())) {
        Files.writeString(file, chart.getValue());
        changed.add(file);
      }
    }
    return changed;
  }

  /**
   * Returns a page's text with its tables regenerated from the result files.
   *
   * @throws IllegalArgumentException if a comment requests data that the result file lacks
   */
  String regenerated(String page, PageWords words) {
    return BLOCK.matcher(page).replaceAll(block -> Matcher.quoteReplacement(block(block, words)));
  }

  /** Returns a page's text without its generated tables. */
  static String withoutFigures(String page) {
    return BLOCK.matcher(page).replaceAll("");
  }

  private String block(MatchResult block, PageWords words) {
    String name = block.group(2);
    List<String> arguments = List.of(block.group(3).split(" "));
    String only = block.group(4) == null ? "" : block.group(4);
    List<String> lines =
        switch (arguments.getFirst()) {
          case "machine" -> List.of(machine(name, words));
          case "headlines" ->
              PageTables.headlines(
                  "throughput (higher is better)", Headline.THROUGHPUT, this::report, words);
          case "costs" ->
              PageTables.headlines("cost (lower is better)", Headline.COSTS, this::report, words);
          case "verdicts" -> PageTables.verdicts(read(name, SafetyReport.class), words);
          case "times" -> PageTables.times(read(name, FailoverReport.class), words);
          case "ratio" ->
              new PageTables(report(name), words, only)
                  .ratios(arguments.get(1), arguments.subList(2, arguments.size()));
          default ->
              new PageTables(report(name), words, only)
                  .figures(
                      List.of(arguments.getFirst().split(",")),
                      arguments.subList(1, arguments.size()));
        };
    if (lines.size() < 3 && !arguments.getFirst().equals("machine")) {
      throw new IllegalArgumentException(
          block.group(1).strip()
              + ": no matching data in "
              + name
              + ".json (expected: at least one row)");
    }
    return block.group(1) + String.join("\n", lines) + "\n";
  }

  private Report report(String name) {
    return read(name, Report.class);
  }

  private <T extends Record> T read(String name, Class<T> type) {
    try {
      return ReportFile.read(home.resolve("results"), name, type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The fields that all result files have in common. */
  private record Origin(Machine machine, Instant date, @Nullable Conditions conditions) {}

  /** Returns a line with the command, the date, the machine and a link to the result file. */
  private String machine(String name, PageWords words) {
    Origin origin = read(name, Origin.class);
    Machine machine = origin.machine();
    List<String> facts = new ArrayList<>();
    String arguments =
        name.replace("-forces", " --count-forces").replace("saga-", "saga --workload=");
    facts.add("`./quorate bench %s`".formatted(arguments));
    facts.add(origin.date().atOffset(ZoneOffset.UTC).toLocalDate().toString());
    facts.add(machine.cpus() + " × " + machine.cpuModel());
    facts.add((machine.memoryMiB() + 512) / 1024 + " GiB");
    facts.add(machine.fs());
    facts.add(machine.jdk());
    machine.services().forEach(service -> facts.add(service.replaceAll(",.*", "")));
    Conditions conditions = origin.conditions();
    if (conditions == null) {
      facts.add("load before " + PageTables.figure(machine.loadBefore()));
    } else if (conditions.turns() > 0) {
      facts.add(conditions.turns() + " paired turns");
    }
    facts.add("[`%s.json`](results/%s.json)".formatted(name, name));
    return words.translated(String.join(" · ", facts));
  }
}
