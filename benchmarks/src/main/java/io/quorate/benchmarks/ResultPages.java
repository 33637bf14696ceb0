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
 * The measured figures in this module's pages and the root README. A page has no figure of its own:
 * a comment names what it shows, and the lines below it, up to the next empty one, are written from
 * the results' files.
 *
 * <pre>
 *   &lt;!-- figures:saga machine --&gt;                               command, date and machine
 *   &lt;!-- figures:saga throughput 1 16 256v --&gt;                  a row for each subject
 *   &lt;!-- figures:tx throughput 1 16 | PostgreSQL: --&gt;           only subjects that begin so
 *   &lt;!-- figures:raft p50,p99 1x16B 64x16B --&gt;                  several metrics
 *   &lt;!-- figures:saga ratio 1 16 | Quorate, JDBC log --&gt;        throughputs divided
 *   &lt;!-- figures:registry ratio p99@register --&gt;             other figures divided
 *   &lt;!-- figures:txsafety verdicts --&gt;, &lt;!-- figures:txfailover times --&gt;
 *   &lt;!-- figures:all headlines --&gt;                              each {@link Headline}
 * </pre>
 */
final class ResultPages {
  private static final Pattern BLOCK =
      Pattern.compile("(?m)^(<!-- figures:(\\S+) ([^|\\n]+?)(?: \\| (.+))? -->\\n)(?:.+\\n)*");

  private final Path home;

  /**
   * @param home this module's folder
   */
  ResultPages(Path home) {
    this.home = home;
  }

  /** The pages with figures, in both languages. */
  List<Path> pages() {
    return Stream.of("README", "gateway", "txsafety", "../README")
        .flatMap(name -> Stream.of(name + ".md", name + ".zh-CN.md"))
        .map(name -> home.resolve(name).normalize())
        .filter(Files::exists)
        .toList();
  }

  /** Returns the reasons against publishing the stored results, each with its file name. */
  List<String> objections() {
    List<String> found = new ArrayList<>();
    for (String name :
        Stream.concat(Catalog.all().stream().map(Benchmark::name), Stream.of(JmhRuns.HOT_PATHS))
            .filter(this::exists)
            .toList()) {
      Report report = report(name);
      Conditions conditions = report.conditions();
      if (conditions != null) {
        conditions.objections(report).forEach(why -> found.add(name + ".json: " + why));
      } else {
        found.add(name + ".json: conditions: missing (expected: a run in paired turns)");
      }
    }
    return found;
  }

  private boolean exists(String name) {
    return Files.exists(home.resolve("results").resolve(name + ".json"));
  }

  /**
   * Writes the figures into the pages.
   *
   * @return the pages that have changed
   */
  List<Path> renew() throws IOException {
    List<Path> changed = new ArrayList<>();
    for (Path page : pages()) {
      String text = Files.readString(page);
      String renewed = renewed(text, PageWords.of(page));
      if (!renewed.equals(text)) {
        Files.writeString(page, renewed);
        changed.add(page);
      }
    }
    return changed;
  }

  /** The contents of the chapters' charts, in both languages, by file. */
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
   * A page's text with the figures of the results' files.
   *
   * @throws IllegalArgumentException naming a comment that asks for what no result has
   */
  String renewed(String page, PageWords words) {
    return BLOCK.matcher(page).replaceAll(block -> Matcher.quoteReplacement(block(block, words)));
  }

  /** A page's text without what is written from the results' files. */
  static String withoutFigures(String page) {
    return BLOCK.matcher(page).replaceAll("");
  }

  private String block(MatchResult block, PageWords words) {
    String name = block.group(2);
    List<String> asked = List.of(block.group(3).split(" "));
    List<String> lines =
        switch (asked.getFirst()) {
          case "machine" -> List.of(machine(name, words));
          case "headlines" -> PageTables.headlines(this::report, words);
          case "verdicts" -> PageTables.verdicts(read(name, SafetyReport.class), words);
          case "times" -> PageTables.times(read(name, FailoverReport.class), words);
          default -> {
            String only = block.group(4) == null ? "" : block.group(4);
            yield new PageTables(report(name), words, only)
                .figures(List.of(asked.getFirst().split(",")), asked.subList(1, asked.size()));
          }
        };
    if (lines.size() < 3 && !asked.getFirst().equals("machine")) {
      throw new IllegalArgumentException(
          block.group(1).strip() + ": nothing in " + name + ".json (expected: figures)");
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

  /** What all results have. */
  private record Origin(Machine machine, Instant date, @Nullable Conditions conditions) {}

  /** Command, day and machine in one line; the file has the rest. */
  private String machine(String name, PageWords words) {
    Origin origin = read(name, Origin.class);
    Machine machine = origin.machine();
    List<String> facts = new ArrayList<>();
    facts.add("`./quorate bench %s`".formatted(name.replace("-forces", " --count-forces")));
    facts.add(origin.date().atOffset(ZoneOffset.UTC).toLocalDate().toString());
    facts.add(machine.cpus() + " × " + machine.cpuModel());
    facts.add((machine.memoryMiB() + 512) / 1024 + " GiB");
    facts.add(machine.fs());
    facts.add(machine.jdk());
    machine.services().forEach(service -> facts.add(service.replaceAll(",.*", "")));
    Conditions conditions = origin.conditions();
    if (conditions == null) {
      facts.add("load before " + PageTables.figure(machine.loadBefore()));
    } else {
      facts.add("CPU busy before " + Math.round(conditions.busyPercent()) + " %");
      if (conditions.turns() > 0) {
        facts.add(conditions.turns() + " paired turns");
      }
    }
    facts.add("[`%s.json`](results/%s.json)".formatted(name, name));
    return words.translated(String.join(" · ", facts));
  }
}
