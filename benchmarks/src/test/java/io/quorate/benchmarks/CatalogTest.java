package io.quorate.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.benchmarks.discovery.Contenders;
import io.quorate.benchmarks.discovery.DiscoveryReport;
import io.quorate.benchmarks.kit.Load;
import io.quorate.benchmarks.kit.Subject;
import io.quorate.benchmarks.kit.SubjectContext;
import io.quorate.benchmarks.overload.ScenarioReport;
import io.quorate.benchmarks.run.Benchmark;
import io.quorate.benchmarks.run.Schedule;
import io.quorate.benchmarks.run.SubjectSpec;
import io.quorate.benchmarks.subjects.GatewayProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CatalogTest {
  @Test
  void every_subject_names_a_class_that_implements_subject() throws ReflectiveOperationException {
    for (Benchmark benchmark : Catalog.all()) {
      for (SubjectSpec subject : benchmark.subjects()) {
        if (subject.home() instanceof SubjectSpec.Peer(String module)) {
          // Peers are not built by default; the long tests open each of them.
          assertThat(
                  Path.of(
                      "peers",
                      module,
                      "src/main/java",
                      subject.className().replace('.', '/') + ".java"))
              .content()
              .containsPattern("(implements|extends) \\w*Subject");
          continue;
        }
        Class<?> found =
            Class.forName(subject.className(), false, CatalogTest.class.getClassLoader());
        assertThat(Subject.class).isAssignableFrom(found);
        assertThat(found.getConstructor(SubjectContext.class)).isNotNull();
      }
    }
  }

  @Test
  void every_benchmark_lists_its_differences_and_has_a_comparison() {
    for (Benchmark benchmark : Catalog.all()) {
      assertThat(benchmark.notEqual()).isNotEmpty().allMatch(sentence -> sentence.endsWith("."));
      assertThat(benchmark.comparisons()).isNotEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"saga", "tx"})
  void compared_subjects_use_the_same_log_storage_unless_a_note_explains_it(String benchmark) {
    Predicate<String> inPostgres =
        Pattern.compile("share|replica|JDBC log|log joined|autocommits|Seata|DBOS|dtm")
            .asPredicate();
    assertThat(Catalog.named(benchmark).orElseThrow().comparisons())
        .filteredOn(each -> inPostgres.test(each.subject()) != inPostgres.test(each.baseline()))
        .allMatch(each -> each.subject().startsWith("TCC: Quorate, file log"));
    assertThat(Transactions.BENCHMARK.notEqual()).anyMatch(note -> note.contains("equal storage"));
  }

  @Test
  void gateway_whose_program_is_missing_is_skipped_with_a_note() {
    String nginx = "HTTP: nginx, installed";
    Benchmark rest =
        Gateways.runnable(
            Gateways.BENCHMARK,
            each -> each == GatewayProcess.NGINX_HTTP ? Optional.of("nginx") : Optional.empty());
    assertThat(rest.subjects())
        .hasSize(Gateways.BENCHMARK.subjects().size() - 1)
        .noneMatch(subject -> subject.name().equals(nginx));
    assertThat(rest.notEqual().getLast()).contains(nginx, "not installed");
    assertThat(Gateways.runnable(Gateways.BENCHMARK, each -> Optional.empty()))
        .isEqualTo(Gateways.BENCHMARK);
  }

  @Test
  void selecting_subjects_keeps_their_comparisons_and_uses_a_separate_result_file() {
    var command =
        (CommandLine.Compare)
            parse("saga", "--subjects=^1 ms: (Seata|Quorate)", "--loads=4,first10", "--turns=7");
    Benchmark selected = command.selection().of(command.benchmark());
    assertThat(selected.name()).isEqualTo("saga-selected");
    assertThat(selected.comparisons())
        .containsExactly(
            new Benchmark.Comparison("1 ms: Quorate, share", "1 ms: Seata saga engine 2.6.0")
                .withCold());
    assertThat(command.selection().schedule(selected, false))
        .returns(7, Schedule::turns)
        .returns(List.of(Load.platform(4), new Load.Cold(10)), Schedule::loads);
  }

  @ParameterizedTest
  @CsvSource({"saga, 2", "tx, 1"})
  void pairs_across_the_network_delay_both_sides_and_have_1_and_8_callers(String name, int pairs) {
    Benchmark distant =
        Catalog.named(name).orElseThrow().only(each -> each.name().matches("1 ms: (writes|TCC).*"));
    assertThat(distant.comparisons()).hasSize(pairs);
    assertThat(distant.subjects()).allMatch(each -> each.site() == SubjectSpec.Site.DISTANT);
    assertThat(distant.loadsOf(distant.subjects()))
        .containsExactly(Load.platform(1), Load.platform(8));
  }

  @Test
  void comparison_with_another_version_omits_the_starter_which_needs_its_own_class_path() {
    Benchmark saga = Catalog.named("saga").orElseThrow();
    assertThat(Selection.DEFAULT.against(saga, List.of(Path.of("other.jar"))).subjects())
        .extracting(SubjectSpec::name)
        .contains("writes, 1 replica: Quorate, barrier, other jars")
        .noneMatch(name -> name.contains("@Branch"));
  }

  @Test
  void command_line_is_parsed() {
    Benchmark saga = Catalog.named("saga").orElseThrow();
    assertThat(parse()).isEqualTo(new CommandLine.Help());
    assertThat(parse("saga", "--help")).isEqualTo(new CommandLine.Help());
    assertThat(parse("saga")).isEqualTo(new CommandLine.Compare(saga, false, Selection.DEFAULT));
    assertThat(parse("--quick", "SAGA"))
        .isEqualTo(new CommandLine.Compare(saga, true, Selection.DEFAULT));
    assertThat(parse("saga", "--minutes", "7"))
        .isEqualTo(
            new CommandLine.Compare(
                saga, false, new Selection(null, List.of(), null, Duration.ofMinutes(7))));
    assertThat(parse("pages")).isEqualTo(new CommandLine.Pages());
    assertThat(parse("registry")).isEqualTo(new CommandLine.Discovery(false));
    assertThat(parse("resilience", "--pictures"))
        .isEqualTo(new CommandLine.Resilience(false, true));
    assertThat(parse("txsafety")).isEqualTo(new CommandLine.Safety());
    assertThat(parse("txfailover", "--quick")).isEqualTo(new CommandLine.Failover(true));
    assertThat(parse("jmh")).isEqualTo(new CommandLine.Jmh(List.of(), false));
    assertThat(parse("jmh", "Wal.*16", "--quick"))
        .isEqualTo(new CommandLine.Jmh(List.of("Wal.*16"), true));
    assertThat(parse("jmh", "raft", "-f", "1", "--quick", "-jvmArgs", "-Xmx2g"))
        .isEqualTo(new CommandLine.Jmh(List.of("raft", "-f", "1", "-jvmArgs", "-Xmx2g"), true));
  }

  @Test
  void fsync_counting_includes_the_write_workloads_and_a_selection_uses_a_separate_file() {
    Benchmark all = ((CommandLine.CountForces) parse("saga", "--count-forces")).benchmark();
    assertThat(all.name()).isEqualTo("saga");
    assertThat(all.subjects())
        .extracting(SubjectSpec::name)
        .contains(
            "writes, 1 replica: Quorate, @Branch",
            "writes, 8 replicas: Quorate, barrier",
            "Quorate, file log, EVERY_STEP")
        .noneMatch(name -> name.matches("(outbox|MySQL|1 ms).*|.*control"));
    var some = (CommandLine.CountForces) parse("saga", "--count-forces", "--subjects=barrier");
    assertThat(some.benchmark().name()).isEqualTo("saga-selected");
    assertThat(some.benchmark().subjects()).hasSize(2);
  }

  @Test
  void raft_comparison_with_another_version_uses_three_loads_and_fits_in_four_minutes() {
    Benchmark pairs =
        Selection.DEFAULT.against(RaftGroups.BENCHMARK, List.of(Path.of("other.jar")));
    Schedule full = pairs.schedule();

    assertThat(pairs.subjects())
        .extracting(SubjectSpec::name)
        .containsExactly(
            "Quorate raft",
            "Quorate raft, other jars",
            "on a follower: Quorate raft",
            "on a follower: Quorate raft, other jars");
    assertThat(full.loads()).extracting(Load::inFlight).containsExactly(1, 64, 64);
    assertThat(full.within(Duration.ofMinutes(4), 2).turns()).isEqualTo(full.turns());
  }

  @Test
  void unmatched_jmh_pattern_is_rejected_with_the_list_of_benchmarks() {
    assertThatThrownBy(() -> parse("jmh", "NoSuch"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("pattern: \"NoSuch\" (expected: one that is found in ")
        .hasMessageContaining(" PolicyBenchmark, ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          nothing            | nothing: no such benchmark (expected: one of saga, wal, raft, etcd, gateway, tx, mysql, registry, resilience, txsafety, txfailover, jmh, hotpaths, pages)
          --quick            | nothing: no such benchmark (expected: one of saga, wal, raft, etcd, gateway, tx, mysql, registry, resilience, txsafety, txfailover, jmh, hotpaths, pages)
          saga wal           | arguments: [saga, wal] (expected: at most 1)
          jmh a b            | arguments: [jmh, a, b] (expected: at most 2)
          jmh a -f 1 b       | arguments: [jmh, a, b] (expected: at most 2)
          jmh saga -x        | JMH options: x is not a recognized option
          saga -f 1          | -f: unexpected argument
          saga --count-forces --loads=4 | --loads, --turns: with --count-forces (expected: a timed run)
          saga --turns=0     | --turns: 0 (expected: a whole number, 1..9999)
          saga --loads=1x16B | --loads: 1x16B (expected: a number of callers, such as 16)
          jmh --loads=1      | --subjects, --loads, --turns: with jmh (expected: a benchmark that runs in turns)
          mysql --subjects=( | --subjects: ( (expected: a regular expression found in one of: Seata saga engine 2.6.0; Quorate, JDBC log, EVERY_STEP)
          mysql --subjects=x | --subjects: x (expected: a regular expression found in one of: Seata saga engine 2.6.0; Quorate, JDBC log, EVERY_STEP)
          saga --workload=x  | --workload: x (expected: list, hot-key, reply or checkout)
          tx --workload=list | --workload: with other arguments (expected: saga, --quick and --against only)
          saga --workload=list --loads=4 | --workload: with other arguments (expected: saga, --quick and --against only)
          saga --fast        | --fast: unknown option
          etcd --against=.   | --against=. (expected: with one of saga, tx, wal, raft, gateway)
          raft --against=.   | --against=. (expected: a folder with quorate-*.jar)
          tx --against=.     | --against=. (expected: a folder with quorate-*.jar)
          tx --against=none  | --against=none (expected: a folder with quorate-*.jar)
          tx --against=. --against=a | arguments: [tx, --against=., --against=a] (expected: --against once)
          jmh --minutes=5    | --minutes=5: not supported here (expected: a timed side-by-side benchmark)
          tx --count-forces --minutes=5 | --minutes=5: not supported here (expected: a timed side-by-side benchmark)
          pages --quick      | pages: with arguments (expected: none)
          saga --minutes=0   | --minutes: 0 (expected: a whole number, 1..9999)
          registry --count-forces | --count-forces: with registry (expected: a throughput benchmark)
          registry --minutes=5 | --minutes=5: not supported here (expected: a timed side-by-side benchmark)
          saga --pictures    | --pictures: with [saga] (expected: resilience)
          resilience --count-forces | resilience: with other options (expected: --quick or --pictures)
          txsafety --quick   | txsafety: with options (expected: none)
          txfailover --count-forces | --count-forces: with txfailover (expected: a benchmark)
          jmh --count-forces | --count-forces: with jmh (expected: a benchmark)
          """)
  void error_names_the_invalid_argument_and_the_expected_value(String arguments, String message) {
    assertThatThrownBy(() -> parse(arguments.split(" ")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(message);
  }

  @Test
  void help_names_every_benchmark_with_its_title_and_its_subjects() {
    StringBuilder all = new StringBuilder();
    for (Benchmark benchmark : Catalog.all()) {
      all.append(described(benchmark.name(), benchmark.title(), benchmark.subjects()));
    }
    all.append(described(DiscoveryReport.NAME, DiscoveryReport.TITLE, Contenders.subjects()));
    all.append("\nsubjects of resilience\n");
    ScenarioReport.subjects().forEach(each -> all.append("  ").append(each).append('\n'));
    assertThat(CommandLine.USAGE.help()).endsWith(all);
    assertThat(CommandLine.names())
        .allSatisfy(name -> assertThat(CommandLine.USAGE.help()).contains("\n  " + name + "  "));
  }

  private static String described(String name, String title, List<SubjectSpec> subjects) {
    assertThat(CommandLine.USAGE.help()).contains("\n  %-11s  %s\n".formatted(name, title));
    return subjects.stream()
        .map(each -> "  " + each.name() + (each.byDefault() ? "\n" : " *\n"))
        .collect(Collectors.joining("", "\nsubjects of " + name + "\n", ""));
  }

  private static CommandLine parse(String... arguments) {
    return CommandLine.parse(List.of(arguments));
  }
}
