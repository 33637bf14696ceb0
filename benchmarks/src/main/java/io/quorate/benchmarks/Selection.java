package io.quorate.benchmarks;

import io.quorate.benchmarks.kit.Load;
import io.quorate.benchmarks.run.Benchmark;
import io.quorate.benchmarks.run.Schedule;
import io.quorate.benchmarks.run.SubjectSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The part of a benchmark that the command line selects.
 *
 * @param subjects a regular expression that selects each subject whose name contains a match, or
 *     {@code null} to run the default subjects
 * @param loads the loads (such as numbers of concurrent callers) to measure, or an empty list to
 *     use the benchmark's default loads
 * @param turns the number of turns (short measurements that alternate between subjects) per subject
 *     and load, or {@code null} to use the schedule's default
 * @param budget the approximate time that the run may take, or {@code null} for no limit
 */
record Selection(
    @Nullable String subjects,
    List<Load> loads,
    @Nullable Integer turns,
    @Nullable Duration budget) {
  static final Selection DEFAULT = new Selection(null, List.of(), null, null);

  /**
   * Returns the benchmark restricted to the selected subjects. If subjects or loads were specified,
   * its name gets the suffix {@code -selected}, so that the run does not overwrite the published
   * result file.
   */
  Benchmark of(Benchmark all) {
    return withLoads(
        matching(all, SubjectSpec::byDefault),
        subjects == null && loads.isEmpty() ? "" : "-selected");
  }

  /**
   * Returns a benchmark that compares two versions of Quorate. Each selected Quorate subject runs
   * both with the current build and with {@code jars}, which contain the other version.
   */
  Benchmark against(Benchmark all, List<Path> jars) {
    boolean isGateway = all.equals(Gateways.BENCHMARK);
    Benchmark ours =
        (isGateway ? Gateways.onClassPath() : all)
            .only(each -> each.name().contains("Quorate") && !each.equals(Catalog.CONTROL))
            // The other jars precede this module's class path, which lacks Spring Boot.
            .only(each -> !(each.home() instanceof SubjectSpec.Peer));
    return withLoads(
        matching(ours, each -> each.site() == SubjectSpec.Site.LOCAL)
            .against(jars, isGateway ? Benchmark.Figure.SERVER_CPU : Benchmark.Figure.THROUGHPUT),
        "");
  }

  /**
   * Returns the selected subjects for {@code --count-forces}. The outbox subjects are omitted,
   * because with a single caller their counts would mostly reflect polling.
   */
  Benchmark counted(Benchmark all) {
    Benchmark countable =
        all.only(each ->
            each.site() == SubjectSpec.Site.LOCAL
                && !each.name().startsWith("outbox")
                && !each.equals(Catalog.CONTROL));
    return withLoads(matching(countable, each -> true), subjects == null ? "" : "-selected");
  }

  /** Returns the benchmark's schedule, adjusted to the requested loads, turns and time budget. */
  Schedule schedule(Benchmark selected, boolean quick) {
    Schedule base = quick ? selected.schedule().quick() : selected.schedule();
    Schedule whole =
        base.with(loads.isEmpty() ? base.loads() : loads, turns == null ? base.turns() : turns);
    return budget == null ? whole : whole.within(budget, selected.subjects().size());
  }

  private Benchmark matching(Benchmark all, Predicate<SubjectSpec> byDefault) {
    if (subjects == null) {
      return all.only(byDefault);
    }
    String wrong =
        "--subjects: %s (expected: a regular expression found in one of: %s)"
            .formatted(
                subjects,
                all.subjects().stream().map(SubjectSpec::name).collect(Collectors.joining("; ")));
    try {
      Pattern pattern = Pattern.compile(subjects);
      Benchmark found = all.only(each -> pattern.matcher(each.name()).find());
      if (found.subjects().isEmpty()) {
        throw new IllegalArgumentException(wrong);
      }
      return found;
    } catch (PatternSyntaxException malformed) {
      throw new IllegalArgumentException(wrong, malformed);
    }
  }

  /**
   * Checks that the benchmark supports the requested loads, and appends {@code suffix} to its name.
   * By default, only some comparisons measure cold starts (the first operations of a new JVM). If
   * {@code --loads} includes a cold start, all comparisons measure it.
   */
  private Benchmark withLoads(Benchmark benchmark, String suffix) {
    Load usual = benchmark.schedule().loads().getLast();
    for (Load load : loads) {
      if (load instanceof Load.Window && !(usual instanceof Load.Window)) {
        throw new IllegalArgumentException(
            "--loads: %s (expected: a number of callers, such as %s)".formatted(load, usual));
      }
    }
    return benchmark.variant(
        suffix,
        benchmark.comparisons().stream()
            .map(each -> loads.isEmpty() ? each : each.withCold())
            .toList());
  }
}
