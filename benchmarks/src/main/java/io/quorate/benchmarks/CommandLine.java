package io.quorate.benchmarks;

import io.quorate.benchmarks.discovery.DiscoveryReport;
import io.quorate.benchmarks.jmh.JmhRuns;
import io.quorate.benchmarks.kit.Load;
import io.quorate.benchmarks.overload.ScenarioReport;
import io.quorate.benchmarks.run.Benchmark;
import io.quorate.core.internal.cli.Usage;
import io.quorate.harness.Picocli;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What the arguments ask for. */
sealed interface CommandLine {
  /** The help text, and the form of error messages. */
  Usage USAGE = new Usage("bench");

  /** Ends an argument with a number: {@code --minutes=20}. */
  String MINUTES = "--minutes=";

  /** Counts forced writes instead of time. */
  String COUNT_FORCES = "--count-forces";

  /** Ends an argument with a folder of jars. */
  String AGAINST = "--against=";

  /** Draws what happened. */
  String PICTURES = "--pictures";

  /** The arguments, before their combination is checked. */
  final class Flags {
    @Parameters List<String> names = new ArrayList<>();

    @Option(names = "--quick")
    boolean quick;

    @Option(names = COUNT_FORCES)
    boolean countForces;

    @Option(names = PICTURES)
    boolean pictures;

    @Option(names = "--minutes")
    @Nullable Long minutes;

    @Option(names = "--subjects")
    @Nullable String subjects;

    @Option(names = "--loads")
    @Nullable String loads;

    @Option(names = "--turns")
    @Nullable Long turns;

    @Option(names = "--against")
    List<String> against = new ArrayList<>();
  }

  /** Show what there is. */
  record Help() implements CommandLine {}

  /** Write the published figures into the pages. */
  record Pages() implements CommandLine {
    static final String NAME = "pages";
  }

  /** What takes the machine for itself, and ends in a file. */
  sealed interface Order extends CommandLine {}

  /** What ends in figures. */
  sealed interface Measurement extends Order {}

  /** Run subjects side by side. */
  record Compare(Benchmark benchmark, boolean quick, Selection selection) implements Measurement {}

  /** Run Quorate's subjects beside themselves with the jars of another version. */
  record Against(Benchmark benchmark, boolean quick, Selection selection, List<Path> jars)
      implements Measurement {
    /** The benchmarks whose subjects can run with other jars. */
    private static final List<String> NAMES = List.of("saga", "tx", "wal", "raft", "gateway");

    static Against of(Order order, String folder) {
      if (!(order instanceof Compare compare) || !NAMES.contains(compare.benchmark().name())) {
        throw new IllegalArgumentException(
            AGAINST + folder + " (expected: with one of " + String.join(", ", NAMES) + ")");
      }
      List<Path> jars = new ArrayList<>();
      String wrong = AGAINST + folder + " (expected: a folder with quorate-*.jar)";
      try (DirectoryStream<Path> files =
          Files.newDirectoryStream(Path.of(folder).toAbsolutePath(), "quorate-*.jar")) {
        files.forEach(jars::add);
      } catch (IOException e) {
        throw new IllegalArgumentException(wrong, e);
      }
      if (jars.isEmpty()) {
        throw new IllegalArgumentException(wrong);
      }
      var unused = compare.selection().against(compare.benchmark(), jars);
      return new Against(
          compare.benchmark(),
          compare.quick(),
          compare.selection(),
          jars.stream().sorted().toList());
    }
  }

  /** Count forced writes instead of time. */
  record CountForces(Benchmark benchmark) implements Measurement {}

  /**
   * Run JMH.
   *
   * @param pattern matches the benchmarks' names; empty matches all
   */
  record Jmh(String pattern, boolean quick) implements Measurement {
    static final String NAME = "jmh";
  }

  /** Run JMH for the published table of hot paths. */
  record HotPaths(boolean quick) implements Measurement {}

  /** Inject faults while money is transferred, and check that each transfer stays atomic. */
  record Safety() implements Order {
    static final String NAME = "txsafety";
  }

  /** Measure how soon consumers of a registry know what has changed. */
  record Discovery(boolean quick) implements Order {
    static final String NAME = DiscoveryReport.NAME;
  }

  /**
   * Call services in trouble.
   *
   * @param pictures whether to draw what happened
   */
  record Resilience(boolean quick, boolean pictures) implements Order {
    static final String NAME = ScenarioReport.NAME;
  }

  /** Kill the leader of a replicated log under load, and measure how long the takeover takes. */
  record Failover(boolean quick) implements Order {
    static final String NAME = "txfailover";
  }

  /**
   * Reads arguments.
   *
   * @throws IllegalArgumentException saying which argument is wrong and what is expected
   */
  static CommandLine parse(List<String> arguments) {
    if (arguments.isEmpty() || Stream.of("--help", "-h", "help").anyMatch(arguments::contains)) {
      return new Help();
    }
    Flags flags = Picocli.parse(new Flags(), arguments);
    if (flags.against.isEmpty()) {
      return parseOthers(flags, arguments);
    }
    if (flags.against.size() > 1) {
      throw new IllegalArgumentException("arguments: " + arguments + " (expected: --against once)");
    }
    CommandLine others = parseOthers(flags, arguments);
    return others instanceof Order order ? Against.of(order, flags.against.getFirst()) : others;
  }

  private static CommandLine parseOthers(Flags flags, List<String> arguments) {
    List<String> names = flags.names;
    boolean quick = flags.quick;
    boolean countForces = flags.countForces;
    boolean pictures = flags.pictures;
    @Nullable Duration budget =
        flags.minutes == null
            ? null
            : Duration.ofMinutes(Picocli.within("--minutes", flags.minutes, 1, 9999));
    if (names.isEmpty()) {
      throw unknown("nothing");
    }
    if (names.getFirst().equals(Pages.NAME)) {
      if (arguments.size() > 1) {
        throw new IllegalArgumentException(Pages.NAME + ": with arguments (expected: none)");
      }
      return new Pages();
    }
    Selection selection = selection(flags, budget);
    if (names.equals(List.of(Resilience.NAME)) && !countForces && budget == null) {
      return new Resilience(quick, pictures);
    }
    if (pictures) {
      throw new IllegalArgumentException(PICTURES + ": with " + names + " (expected: resilience)");
    }
    Order order = order(names, quick, countForces, selection);
    if (budget != null && !(order instanceof Compare)) {
      throw new IllegalArgumentException(
          MINUTES
              + budget.toMinutes()
              + ": without rounds to limit (expected: with a benchmark alone)");
    }
    return order;
  }

  private static Selection selection(Flags flags, @Nullable Duration budget) {
    boolean inTurns =
        !flags.countForces
            && Catalog.named(flags.names.getFirst().toLowerCase(Locale.ROOT)).isPresent();
    if (!inTurns && (flags.subjects != null || flags.loads != null || flags.turns != null)) {
      throw new IllegalArgumentException(
          "--subjects, --loads, --turns: with %s (expected: a benchmark that runs in turns)"
              .formatted(flags.countForces ? COUNT_FORCES : flags.names.getFirst()));
    }
    return new Selection(
        flags.subjects,
        flags.loads == null
            ? List.of()
            : Stream.of(flags.loads.split(",", -1)).map(Load::parse).distinct().toList(),
        flags.turns == null
            ? null
            : Math.toIntExact(Picocli.within("--turns", flags.turns, 1, 9999)),
        budget);
  }

  private static Order order(
      List<String> names, boolean quick, boolean countForces, Selection selection) {
    boolean jmh = names.getFirst().equals(Jmh.NAME);
    int namesMax = jmh ? 2 : 1;
    if (names.size() > namesMax) {
      throw new IllegalArgumentException(
          "arguments: %s (expected: at most %d)".formatted(names, namesMax));
    }
    if (jmh) {
      if (countForces) {
        throw new IllegalArgumentException(COUNT_FORCES + ": with jmh (expected: a benchmark)");
      }
      return new Jmh(names.size() == 2 ? JmhRuns.requireAny(names.getLast()) : "", quick);
    }
    String name = names.getFirst().toLowerCase(Locale.ROOT);
    if (name.equals(Safety.NAME)) {
      if (quick || countForces) {
        throw new IllegalArgumentException(Safety.NAME + ": with options (expected: none)");
      }
      return new Safety();
    }
    if (name.equals(Failover.NAME) || name.equals(JmhRuns.HOT_PATHS)) {
      if (countForces) {
        throw new IllegalArgumentException(
            COUNT_FORCES + ": with " + name + " (expected: a benchmark)");
      }
      return name.equals(Failover.NAME) ? new Failover(quick) : new HotPaths(quick);
    }
    if (name.equals(Discovery.NAME)) {
      if (countForces) {
        throw new IllegalArgumentException(
            COUNT_FORCES + ": with " + Discovery.NAME + " (expected: a benchmark of throughput)");
      }
      return new Discovery(quick);
    }
    if (name.equals(Resilience.NAME)) {
      throw new IllegalArgumentException(
          Resilience.NAME + ": with other options (expected: --quick or --pictures)");
    }
    Benchmark benchmark = Catalog.named(name).orElseThrow(() -> unknown(name));
    if (countForces && benchmark.equals(Catalog.MYSQL)) {
      throw new IllegalArgumentException(
          "--count-forces: with mysql (expected: another benchmark)");
    }
    var unused = selection.of(benchmark); // Rejects a wrong selection before anything starts.
    return countForces ? new CountForces(benchmark) : new Compare(benchmark, quick, selection);
  }

  private static IllegalArgumentException unknown(String name) {
    return new IllegalArgumentException(
        "%s: no such benchmark (expected: one of %s)".formatted(name, String.join(", ", names())));
  }

  /** All names that may follow {@code bench}. */
  static List<String> names() {
    return Stream.concat(
            Catalog.all().stream().map(Benchmark::name),
            Stream.of(
                Discovery.NAME,
                Resilience.NAME,
                Safety.NAME,
                Failover.NAME,
                Jmh.NAME,
                JmhRuns.HOT_PATHS,
                Pages.NAME))
        .toList();
  }
}
