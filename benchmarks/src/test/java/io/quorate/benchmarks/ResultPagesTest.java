package io.quorate.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.quorate.benchmarks.discovery.Contenders;
import io.quorate.benchmarks.discovery.DiscoveryMetric;
import io.quorate.benchmarks.discovery.DiscoveryReport;
import io.quorate.benchmarks.discovery.DiscoveryRun;
import io.quorate.benchmarks.report.Machine;
import io.quorate.benchmarks.report.Ratio;
import io.quorate.benchmarks.report.Report;
import io.quorate.benchmarks.report.ReportFile;
import io.quorate.benchmarks.report.Row;
import io.quorate.benchmarks.run.Benchmark;
import io.quorate.benchmarks.run.SubjectSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tables and charts on the pages match the result files. */
final class ResultPagesTest {
  private static final Path HOME = Path.of("").toAbsolutePath();
  private static final String HOW_TO_FIX = "to regenerate the page: ./quorate bench pages";

  private static final PageWords ENGLISH = new PageWords(List.of());

  /** Matches throughputs and ratios in prose, which would become stale after the next run. */
  private static final Pattern MEASURED =
      Pattern.compile(
          "\\b\\d[\\d.,]* times (?:as|more|fewer|the|what)\\b|\\d[\\d.,]* ?倍"
              + "|\\b\\d[\\d.,]* (?:sagas|transactions|appends|commits) (?:a|per) second\\b"
              + "|每秒 ?\\d|\\d[\\d.,]* ?(?:次|个)?[/／]秒");

  @Test
  void pages_match_the_result_files() throws IOException {
    ResultPages pages = new ResultPages(HOME);
    assertThat(pages.objections()).isEmpty();
    for (Path page : pages.pages()) {
      String text = Files.readString(page);
      assertThat(text).as(HOW_TO_FIX).isEqualTo(pages.regenerated(text, PageWords.of(page)));
      assertThat(text).contains("<!-- figures:");
    }
  }

  @Test
  void charts_match_the_result_files() {
    assertThat(new ResultPages(HOME).charts())
        .hasSize(14)
        .allSatisfy((file, svg) -> assertThat(read(file)).as(HOW_TO_FIX).isEqualTo(svg));
  }

  @Test
  void bars_are_proportional_and_the_best_is_on_top() throws IOException {
    Report report = ReportFile.read(HOME.resolve("results"), "saga", Report.class);
    List<Double> values =
        report.rows().stream()
            .filter(row -> row.metric().equals("throughput@16"))
            .filter(row -> !row.subject().matches(".*(file log|control|1 ms:|MySQL:|replica).*"))
            .map(Row::value)
            .sorted(Comparator.reverseOrder())
            .toList();
    List<Double> widths =
        Pattern.compile("<rect y=\"\\d+\" width=\"([\\d.]+)")
            .matcher(Chart.ALL.getFirst().svg(report, ENGLISH))
            .results()
            .map(bar -> Double.valueOf(bar.group(1)))
            .toList();
    assertThat(widths).hasSameSizeAs(values);
    for (int i = 0; i < widths.size(); i++) {
      assertThat(widths.get(i) / widths.getFirst())
          .isCloseTo(values.get(i) / values.getFirst(), within(0.005));
    }
  }

  @Test
  void chart_is_labelled_median_only_if_there_are_several_rounds(@TempDir Path home)
      throws IOException {
    Chart chart = new Chart("raft", "raft", "throughput@1", "", "Commits");
    assertThat(chart.svg(raft(home, List.of(7.0)), ENGLISH))
        .contains("single round")
        .doesNotContain("median");
    assertThat(chart.svg(raft(home, List.of(7.0, 7.0)), ENGLISH))
        .contains("median")
        .doesNotContain("single round");
  }

  /**
   * Returns a result in which every subject of {@code raft} has the given throughputs, one per
   * round.
   */
  private static Report raft(Path home, List<Double> rounds) throws IOException {
    List<Row> rows =
        RaftGroups.BENCHMARK.subjects().stream()
            .map(subject -> Row.of(subject.name(), "throughput@1", "commits/s", rounds))
            .toList();
    return new Report(
        "raft", "", false, Machine.here(home), Instant.EPOCH, rows, List.of(), List.of(), Map.of());
  }

  @Test
  void no_chart_compares_a_file_log_with_a_log_in_postgresql() {
    Map<Path, String> charts = new ResultPages(HOME).charts();
    assertThat(charts.get(HOME.resolve("charts/saga.svg"))).doesNotContain("file log");
    assertThat(charts.get(HOME.resolve("charts/tcc.svg"))).doesNotContain("file log");
    assertThat(charts.get(HOME.resolve("charts/twopc.svg"))).doesNotContain("JDBC", "joined");
  }

  @Test
  void published_ratios_match_the_comparisons_defined_in_the_catalog() throws IOException {
    for (String name : List.of("saga", "raft", "tx")) {
      Report report = ReportFile.read(HOME.resolve("results"), name, Report.class);
      List<String> pairs =
          published(report).comparisons().stream()
              .map(each -> each.subject() + " / " + each.baseline())
              .toList();
      assertThat(
              report.ratios().stream()
                  .map(ratio -> ratio.name().substring(0, ratio.name().lastIndexOf(", ")))
                  .filter(pair -> !pair.endsWith("best peer")))
          .hasSameElementsAs(pairs);
    }
  }

  /** Returns the benchmark, reduced to the subjects that its stored result must contain. */
  private static Benchmark published(Report report) {
    Benchmark all = Catalog.named(report.name()).orElseThrow();
    return all.only(SubjectSpec::byDefault)
        .only(each ->
            report.notEqual().stream()
                .noneMatch(note -> note.startsWith("Skipped \"" + each.name() + "\"")));
  }

  @Test
  void both_languages_show_the_same_figures() throws IOException {
    List<List<String>> requested =
        new ResultPages(HOME)
            .pages().stream().map(ResultPagesTest::read).map(ResultPagesTest::comments).toList();
    assertThat(requested).hasSize(10);
    for (int english = 0; english < requested.size(); english += 2) {
      assertThat(requested.get(english)).isNotEmpty().isEqualTo(requested.get(english + 1));
    }
  }

  private static List<String> comments(String page) {
    return page.lines().filter(line -> line.startsWith("<!-- figures:")).toList();
  }

  @Test
  void prose_contains_no_hard_coded_measurements() throws IOException {
    for (Path page : new ResultPages(HOME).pages()) {
      String sentences = ResultPages.withoutFigures(read(page));
      // The benchmarks' READMEs state etcd's idle cost in a sentence, which must match the result
      // file.
      if (page.toString().contains("benchmarks/README")) {
        for (String subject : List.of("Quorate registry", "Quorate, watchTimeout 40 s")) {
          String ratio =
              PageTables.figure(idleServerCpu(subject) / idleServerCpu("jetcd 0.8.7 alone"))
                  + (page.toString().endsWith("zh-CN.md") ? " 倍" : " times");
          assertThat(sentences).as(page.toString()).containsOnlyOnce(ratio);
          sentences = sentences.replace(ratio, "");
        }
      }
      assertThat(MEASURED.matcher(sentences).results().map(MatchResult::group))
          .as(page + " (expected: measurements only in generated tables)")
          .isEmpty();
    }
    assertThat("9.6 times as many, 9.6 倍").containsPattern(MEASURED);
  }

  private static double idleServerCpu(String subject) throws IOException {
    return ReportFile.read(HOME.resolve("results"), "registry", Report.class).rows().stream()
        .filter(row -> row.subject().equals(subject) && row.metric().equals("idleServerCpu@steady"))
        .findFirst()
        .orElseThrow()
        .value();
  }

  @Test
  void published_results_have_figures_of_every_subject() throws IOException {
    for (Benchmark benchmark : Catalog.published()) {
      Report report = ReportFile.read(HOME.resolve("results"), benchmark.name(), Report.class);
      assertThat(report.quick()).isFalse();
      assertThat(report.rows().stream().map(Row::subject).distinct())
          .as("results/" + benchmark.name() + ".json")
          .containsExactlyInAnyOrderElementsOf(
              published(report).subjects().stream().map(SubjectSpec::name).toList());
    }
  }

  @Test
  void stale_table_is_regenerated(@TempDir Path home) throws IOException {
    Row row = Row.of("Quorate WriteAheadLog", "throughput@1", "appends/s", List.of(2208.0, 2208.0));
    ReportFile.write(
        home.resolve("results"),
        new Report(
            "wal",
            "",
            false,
            Machine.here(home),
            Instant.EPOCH,
            List.of(row),
            List.of(),
            List.of(),
            Map.of()));
    String page =
        """
        # Results

        <!-- figures:wal throughput 1 | Quorate -->
        | appends/s | 1 thread |
        |---|---|
        | Quorate WriteAheadLog | 7 |

        More.
        """;
    Files.writeString(home.resolve("README.md"), page);
    Files.writeString(home.resolve("README.zh-CN.md"), page);
    ResultPages pages = new ResultPages(home);
    assertThat(pages.regenerate()).hasSize(2);
    assertThat(home.resolve("README.md")).content().isEqualTo(page.replace("| 7 |", "| 2,208 |"));
    assertThat(home.resolve("README.zh-CN.md")).content().contains("| 每秒追加数 | 1 个线程 |");
    assertThat(pages.regenerate()).isEmpty();
  }

  @Test
  void phases_are_rendered_like_loads(@TempDir Path home) throws IOException {
    Map<String, Map<DiscoveryMetric, List<Double>>> figures = new LinkedHashMap<>();
    for (SubjectSpec subject : Contenders.subjects()) {
      double figure = figures.size() + 1.0;
      figures.put(
          subject.name(),
          Stream.of(DiscoveryMetric.values())
              .collect(Collectors.toMap(metric -> metric, metric -> List.of(figure))));
    }
    Report report =
        DiscoveryReport.of(
            Contenders.subjects().getFirst().name(),
            false,
            Machine.here(home),
            Instant.EPOCH,
            new DiscoveryRun.Measured(figures, Map.of()));
    ReportFile.write(home.resolve("results"), report);
    String requested =
        """
        <!-- figures:registry p50,p99 register end | jetcd -->

        <!-- figures:registry requests,idleCpu steady | Quorate -->

        <!-- figures:registry ratio idleCpu steady | Quorate, watchTimeout -->

        <!-- figures:registry ratio p99 register end -->
        """;
    assertThat(new ResultPages(home).regenerated(requested, ENGLISH))
        .isEqualTo(
            """
            <!-- figures:registry p50,p99 register end | jetcd -->
            | subject (single round) | register | end |
            |---|---|---|
            | p50, ms: jetcd 0.8.7 alone | 3.00 | 3.00 |
            | p99, ms: jetcd 0.8.7 alone | 3.00 | 3.00 |

            <!-- figures:registry requests,idleCpu steady | Quorate -->
            | subject (single round) | requests, /instance/min | idleCpu, ms/min |
            |---|---|---|
            | Quorate registry | 1.00 | 1.00 |
            | Quorate, watchTimeout 40 s | 2.00 | 2.00 |

            <!-- figures:registry ratio idleCpu steady | Quorate, watchTimeout -->
            | peer (single round) | Quorate: idleCpu, ms/min | peer: idleCpu, ms/min \
            | Quorate / peer (lower is better) |
            |---|---|---|---|
            | jetcd 0.8.7 alone | 2.00 | 3.00 | 0.67 |

            <!-- figures:registry ratio p99 register end -->
            | phase (single round) | peer | Quorate: p99, ms | peer: p99, ms \
            | Quorate / peer (lower is better) |
            |---|---|---|---|---|
            | register | jetcd 0.8.7 alone | 1.00 | 3.00 | 0.33 |
            | register | Curator 5.9.0 on ZooKeeper | 1.00 | 4.00 | 0.25 |
            | end | jetcd 0.8.7 alone | 1.00 | 3.00 | 0.33 |
            | end | Curator 5.9.0 on ZooKeeper | 1.00 | 4.00 | 0.25 |
            """);
  }

  @Test
  void each_comparison_has_one_row_with_both_values(@TempDir Path home) throws IOException {
    List<Row> rows =
        Map.of(
                "a: Quorate",
                1000.0,
                "a: X",
                400.0,
                "a: Y",
                401.0,
                "b: Quorate",
                500.0,
                "b: X",
                200.0)
            .entrySet()
            .stream()
            .map(each -> Row.of(each.getKey(), "throughput@1", "/s", List.of(each.getValue())))
            .toList();
    List<Ratio> ratios =
        Stream.of(
                "a: Quorate / a: X",
                "b: Quorate / b: X",
                "a: Quorate / a: Y",
                "a: Quorate / best peer")
            .map(pair -> Ratio.of(pair + ", throughput@1", List.of(5.0), List.of(2.0)))
            .toList();
    assertThat(tables(home, rows, ratios).ratios("throughput", List.of("1", "16")))
        .containsExactly(
            "| workload (single round) | callers | peer | Quorate: /s | peer: /s | Quorate / peer"
                + " |",
            "|---|---|---|---|---|---|",
            "| a | 1 | X | 1,000 | 400 | 2.50 |",
            "| a | 1 | Y | 1,000 | 401 | 2.50 |",
            "| b | 1 | X | 500 | 200 | 2.50 |");
  }

  @Test
  void peer_is_named_without_the_site_and_workload_that_it_shares() {
    Ratio ratio = Ratio.of("", List.of(1.0), List.of(1.0));
    assertThat(new PageComparison("1 ms: writes: Quorate, barrier", "1 ms: writes: X", "1", ratio))
        .returns("1 ms: writes, barrier", PageComparison::workload)
        .returns("X", PageComparison::peer);
  }

  @Test
  void times_and_sizes_are_shown_in_readable_units(@TempDir Path home) throws IOException {
    List<Row> rows =
        List.of(
            Row.of("slow", "avgt@1", "ns/op", List.of(8_261_871.0)),
            Row.of("slow", "alloc@1", "B/op", List.of(2048.0)),
            Row.of("fast", "avgt@1", "ns/op", List.of(720.0)),
            Row.of("other load", "avgt@2", "ns/op", List.of(1.0)));
    assertThat(tables(home, rows, List.of()).figures(List.of("avgt", "cpu", "alloc"), List.of("1")))
        .containsExactly(
            "| subject (single round) | time | alloc |",
            "|---|---|---|",
            "| slow | 8.26 ms | 2.00 KiB |",
            "| fast | 720 ns | – |");
  }

  private static PageTables tables(Path home, List<Row> rows, List<Ratio> ratios)
      throws IOException {
    Report report =
        new Report(
            "x", "", false, Machine.here(home), Instant.EPOCH, rows, ratios, List.of(), Map.of());
    return new PageTables(report, ENGLISH, "");
  }

  @Test
  void table_of_an_unknown_metric_or_subject_is_rejected() {
    ResultPages pages = new ResultPages(HOME);
    assertThatThrownBy(() -> pages.regenerated("<!-- figures:wal p42 1 -->\n", ENGLISH))
        .hasMessage("p42: not in wal.json (expected: a metric)");
    assertThatThrownBy(() -> pages.regenerated("<!-- figures:wal p50 1 | Nobody -->\n", ENGLISH))
        .hasMessageContaining("no matching data in wal.json (expected: at least one row)");
  }

  private static String read(Path page) {
    try {
      return Files.readString(page);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
