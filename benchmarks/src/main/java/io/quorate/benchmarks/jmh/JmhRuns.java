package io.quorate.benchmarks.jmh;

import static java.util.Objects.requireNonNull;

import io.quorate.benchmarks.report.Machine;
import io.quorate.benchmarks.report.Report;
import io.quorate.benchmarks.report.Row;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.BenchmarkResult;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.BenchmarkList;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.format.OutputFormat;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/** Runs JMH. Its forks use the JDK that runs this. */
public final class JmhRuns {
  /** Tells a fork where to write: a system property. */
  private static final String WORK_PROPERTY = "quorate.benchmarks.work";

  /** What the profiler calls the bytes that an operation allocates. */
  private static final String ALLOCATED = "gc.alloc.rate.norm";

  /** The name of the command and the result of {@link #hotPaths}. */
  public static final String HOT_PATHS = "hotpaths";

  private static final String HOT_PATTERN =
      "\\.RaftBenchmark\\.|\\.(Saga|Tcc|Transaction|Wal)Benchmark\\.([a-zA-Z]+1|steps)$";

  private JmhRuns() {}

  /**
   * Checks that a pattern selects benchmarks, and returns it.
   *
   * @throws IllegalArgumentException if it selects none
   */
  public static String requireAny(String pattern) {
    OutputFormat silent =
        OutputFormatFactory.createFormatInstance(
            new PrintStream(OutputStream.nullOutputStream()), VerboseMode.SILENT);
    BenchmarkList all = BenchmarkList.defaultList();
    if (all.find(silent, List.of(pattern), List.of()).isEmpty()) {
      throw new IllegalArgumentException(
          "pattern: \"%s\" (expected: one that is found in %s)"
              .formatted(
                  pattern,
                  all.getAll(silent, List.of()).stream()
                      .map(each -> each.getUserClassQName())
                      .map(name -> name.substring(name.lastIndexOf('.') + 1))
                      .distinct()
                      .sorted()
                      .collect(Collectors.joining(", "))));
    }
    return pattern;
  }

  /**
   * In a fork: where to write. The default is below the working directory, because a temporary
   * directory may be in memory, where an fsync costs nothing.
   */
  static Path work() {
    return Path.of(System.getProperty(WORK_PROPERTY, "target/jmh"));
  }

  /**
   * Runs the benchmarks whose name {@code pattern} matches.
   *
   * @param pattern a regular expression, found anywhere in {@code package.Class.method}; empty
   *     matches all
   * @param quick one fork, three iterations of a second after five to warm up
   * @param work on the file system to measure
   * @throws RunnerException when none matches, or one fails
   */
  public static Report run(String pattern, boolean quick, Path work, Machine machine, Instant date)
      throws RunnerException {
    return report("jmh", options(pattern, quick, work), quick, machine, date);
  }

  /** Measures time and allocation of the consensus and transaction hot paths, on one thread. */
  public static Report hotPaths(boolean quick, Path work, Machine machine, Instant date)
      throws RunnerException {
    TimeValue iteration = TimeValue.milliseconds(quick ? 200 : 1000);
    ChainedOptionsBuilder options =
        options(HOT_PATTERN, quick, work)
            .mode(Mode.AverageTime)
            .timeUnit(TimeUnit.NANOSECONDS)
            .forks(quick ? 1 : 2)
            .warmupIterations(quick ? 1 : 12)
            .warmupTime(iteration)
            .measurementTime(iteration);
    return report(HOT_PATHS, options, quick, machine, date);
  }

  private static ChainedOptionsBuilder options(String pattern, boolean quick, Path work) {
    // JMH ends with its forks on a failure, but not on a signal.
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly),
                "kill-forks"));
    return new OptionsBuilder()
        .include(pattern)
        .shouldFailOnError(true)
        .jvmArgsAppend(
            "-Xms1g",
            "-Xmx1g",
            "-XX:+UseG1GC",
            "-XX:CICompilerCount=4",
            "-D" + WORK_PROPERTY + "=" + work)
        .forks(quick ? 1 : 3)
        // A coordinator compiles for 5 to 10 s on two cores.
        .warmupIterations(5)
        .measurementIterations(quick ? 3 : 5)
        .warmupTime(TimeValue.seconds(quick ? 1 : 2))
        .measurementTime(TimeValue.seconds(quick ? 1 : 2))
        .addProfiler(GCProfiler.class)
        .addProfiler(CpuProfiler.class)
        .timeout(TimeValue.minutes(1));
  }

  private static Report report(
      String name, ChainedOptionsBuilder options, boolean quick, Machine machine, Instant date)
      throws RunnerException {
    Collection<RunResult> results = new Runner(options.build()).run();
    return new Report(
        name,
        "JMH of the hot paths",
        quick,
        machine,
        date,
        results.stream().flatMap(each -> Stream.of(row(each), cpu(each), allocated(each))).toList(),
        List.of(),
        List.of(),
        Map.of());
  }

  private static Row row(RunResult result) {
    return row(
        result,
        result.getParams().getMode().shortLabel(),
        result.getPrimaryResult().getScoreUnit(),
        IterationResult::getPrimaryResult);
  }

  /** What an operation allocates. */
  private static Row allocated(RunResult result) {
    return row(result, "alloc", "B/op", secondary(ALLOCATED));
  }

  private static Row cpu(RunResult result) {
    return row(result, "cpu", "ns/op", secondary(CpuProfiler.CPU));
  }

  private static Function<IterationResult, Result<?>> secondary(String name) {
    return each -> requireNonNull(each.getSecondaryResults().get(name), name);
  }

  /** The score of each iteration of each fork is one raw figure. */
  private static Row row(
      RunResult result, String metric, String unit, Function<IterationResult, Result<?>> score) {
    BenchmarkParams params = result.getParams();
    List<Double> figures = new ArrayList<>();
    for (BenchmarkResult fork : result.getBenchmarkResults()) {
      for (IterationResult iteration : fork.getIterationResults()) {
        figures.add(score.apply(iteration).getScore());
      }
    }
    return Row.of(subject(params), metric + "@" + params.getThreads(), unit, figures);
  }

  /** {@code Class.method}, with its parameters if it has any. */
  private static String subject(BenchmarkParams params) {
    String[] parts = params.getBenchmark().split("\\.");
    String name = parts[parts.length - 2] + "." + parts[parts.length - 1];
    List<String> settings =
        params.getParamsKeys().stream().map(key -> key + "=" + params.getParam(key)).toList();
    return settings.isEmpty() ? name : name + " " + String.join(",", settings);
  }
}
