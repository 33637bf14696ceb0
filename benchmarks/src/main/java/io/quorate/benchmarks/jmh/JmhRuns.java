package io.quorate.benchmarks.jmh;

import static java.util.Objects.requireNonNull;

import io.quorate.benchmarks.report.Machine;
import io.quorate.benchmarks.report.Report;
import io.quorate.benchmarks.report.Row;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.BenchmarkResult;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.ProfilerConfig;
import org.openjdk.jmh.runner.options.TimeValue;

/** Runs JMH, with forks on the current JDK, and converts its results to a {@link Report}. */
public final class JmhRuns {
  /** The system property that passes the work directory to a fork. */
  private static final String WORK_PROPERTY = "quorate.benchmarks.work";

  /** The GC profiler's label for the bytes allocated per operation. */
  private static final String ALLOCATED = "gc.alloc.rate.norm";

  /** The name of the command and the result of {@link #hotPaths}. */
  public static final String HOT_PATHS = "hotpaths";

  private JmhRuns() {}

  /**
   * Returns the directory for a benchmark's files. The default is below the working directory,
   * because a temporary directory may be in memory, where an fsync costs nothing.
   */
  static Path work() {
    return Path.of(System.getProperty(WORK_PROPERTY, "target/jmh"));
  }

  /**
   * Runs the selected benchmarks. JMH's options take precedence over {@code quick}, which takes
   * precedence over the benchmarks' annotations.
   *
   * @param quick whether to run only two warm-up iterations and three measured ones
   * @param work a directory on the file system to measure
   * @throws RunnerException if a benchmark fails
   */
  public static Report run(
      JmhCommand command, boolean quick, Path work, Machine machine, Instant date)
      throws RunnerException {
    return report("jmh", options(command, quick, work), quick, machine, date);
  }

  /**
   * Runs the single-threaded benchmarks of the published table of hot paths. A full run overrides
   * their annotations with two forks, a fixed heap size and warm-up iterations of three seconds.
   */
  public static Report hotPaths(boolean quick, Path work, Machine machine, Instant date)
      throws RunnerException {
    ChainedOptionsBuilder options =
        options(JmhCommand.parse(List.of(JmhModule.published())), quick, work)
            .param("servers", "200")
            .param("routes", "1000")
            .jvmArgsAppend("-Xms1g", "-Xmx1g", "-XX:+UseG1GC", "-XX:CICompilerCount=4")
            .mode(Mode.AverageTime)
            .timeUnit(TimeUnit.NANOSECONDS)
            .forks(quick ? 1 : 2)
            .warmupTime(TimeValue.milliseconds(quick ? 100 : 3000))
            .measurementIterations(quick ? 3 : 5)
            .measurementTime(TimeValue.milliseconds(quick ? 200 : 1000));
    return report(HOT_PATHS, options, quick, machine, date);
  }

  static ChainedOptionsBuilder options(JmhCommand command, boolean quick, Path work) {
    List<String> jvmArguments = new ArrayList<>(List.of("-D" + WORK_PROPERTY + "=" + work));
    jvmArguments.addAll(command.getJvmArgsPrepend().orElse(List.of()));
    ChainedOptionsBuilder options =
        new OptionsBuilder()
            .parent(command)
            .jvmArgsPrepend(jvmArguments.toArray(String[]::new))
            .shouldFailOnError(command.shouldFailOnError().orElse(true));
    if (quick) {
      options
          .warmupIterations(command.getWarmupIterations().orElse(2))
          .measurementIterations(command.getMeasurementIterations().orElse(3));
    }
    // JMH rejects a profiler that is added twice.
    List<String> profilers = command.getProfilers().stream().map(ProfilerConfig::getKlass).toList();
    if (!profilers.contains("gc") && !profilers.contains(GCProfiler.class.getName())) {
      options.addProfiler(GCProfiler.class);
    }
    if (!profilers.contains(CpuProfiler.class.getName())) {
      options.addProfiler(CpuProfiler.class);
    }
    return options;
  }

  private static Report report(
      String name, ChainedOptionsBuilder options, boolean quick, Machine machine, Instant date)
      throws RunnerException {
    // JMH stops its forks after a failure, but not after a signal.
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly),
                "kill-forks"));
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

  private static Row allocated(RunResult result) {
    return row(result, "alloc", "B/op", secondary(ALLOCATED));
  }

  private static Row cpu(RunResult result) {
    return row(result, "cpu", "ns/op", secondary(CpuProfiler.CPU));
  }

  private static Function<IterationResult, Result<?>> secondary(String name) {
    return each -> requireNonNull(each.getSecondaryResults().get(name), name);
  }

  /** Returns a row with one value for each iteration of each fork. */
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

  /** Returns {@code Class.method}, with its parameters if it has any. */
  private static String subject(BenchmarkParams params) {
    String name = shortName(params.getBenchmark());
    List<String> settings =
        params.getParamsKeys().stream().map(key -> key + "=" + params.getParam(key)).toList();
    return settings.isEmpty() ? name : name + " " + String.join(",", settings);
  }

  /** Removes the package from a benchmark's name. */
  static String shortName(String benchmark) {
    return benchmark.substring(JmhRuns.class.getPackageName().length() + 1);
  }
}
