package io.quorate.benchmarks.report;

import io.quorate.benchmarks.kit.Load;
import io.quorate.benchmarks.kit.Reading;
import io.quorate.benchmarks.kit.Sample;
import io.quorate.benchmarks.run.Benchmark;
import io.quorate.benchmarks.run.SideBySide;
import io.quorate.benchmarks.run.SubjectSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The results of a benchmark run.
 *
 * @param name the base name of the result file
 * @param title a one-line description
 * @param quick whether this was a {@code --quick} run, whose results must not be published
 * @param machine the machine that ran the benchmark
 * @param date the time of the run
 * @param rows the measurements
 * @param ratios the comparisons between subjects
 * @param notEqual caveats about differences between the subjects, one sentence each
 * @param failures the error of each subject that failed
 * @param conditions the conditions that decide whether the run may be published; {@code null}
 *     unless it was measured by {@link SideBySide} or JMH
 */
public record Report(
    String name,
    String title,
    boolean quick,
    Machine machine,
    Instant date,
    List<Row> rows,
    List<Ratio> ratios,
    List<String> notEqual,
    Map<String, String> failures,
    @Nullable Conditions conditions) {

  public Report {
    rows = List.copyOf(rows);
    ratios = List.copyOf(ratios);
    notEqual = List.copyOf(notEqual);
    failures = Map.copyOf(failures);
  }

  /** Creates a report without conditions. */
  public Report(
      String name,
      String title,
      boolean quick,
      Machine machine,
      Instant date,
      List<Row> rows,
      List<Ratio> ratios,
      List<String> notEqual,
      Map<String, String> failures) {
    this(name, title, quick, machine, date, rows, ratios, notEqual, failures, null);
  }

  /** Builds the report of a side-by-side run. */
  public static Report of(
      Benchmark benchmark,
      boolean quick,
      Machine machine,
      Instant date,
      SideBySide.Measured measured) {
    List<Row> rows = new ArrayList<>();
    measured
        .samples()
        .forEach((subject, byLoad) ->
            byLoad.forEach(
                (load, samples) -> rows.addAll(rows(benchmark, subject, load, samples))));
    measured
        .readings()
        .forEach((subject, readings) -> readings.forEach(each -> rows.add(row(subject, each))));
    List<Ratio> ratios = new ArrayList<>(ratios(benchmark, measured));
    benchmark.comparisons().forEach(pair -> ratios.addAll(latencyRatios(pair, measured)));
    return new Report(
        benchmark.name(),
        benchmark.title(),
        quick,
        machine,
        date,
        rows,
        ratios,
        benchmark.notEqual(),
        measured.failures());
  }

  /**
   * Returns how often the measurements were repeated. For a {@link SideBySide} run, this is the
   * number of turns. Otherwise it is the smallest number of raw values in any row, or 0 if there
   * are no rows.
   */
  public int rounds() {
    if (conditions != null && conditions.turns() > 0) {
      return conditions.turns();
    }
    return rows.stream().mapToInt(row -> row.runs().size()).min().orElse(0);
  }

  /** Returns this report with the conditions of its run. */
  public Report under(Conditions known) {
    return new Report(name, title, quick, machine, date, rows, ratios, notEqual, failures, known);
  }

  private static List<Row> rows(
      Benchmark benchmark, String subject, Load load, List<Sample> samples) {
    String each = "us/" + benchmark.unitSingular();
    List<Row> rows = new ArrayList<>();
    rows.add(row(subject, "throughput", load, benchmark.unit() + "/s", samples, Sample::perSecond));
    rows.add(row(subject, "p50", load, "us", samples, sample -> sample.p50Nanos() / 1e3));
    rows.add(row(subject, "p99", load, "us", samples, sample -> sample.p99Nanos() / 1e3));
    rows.add(row(subject, "p999", load, "us", samples, sample -> sample.p999Nanos() / 1e3));
    rows.add(row(subject, "max", load, "us", samples, sample -> sample.maxNanos() / 1e3));
    rows.add(row(subject, "cpu", load, each, samples, Sample::cpuMicrosEach));
    if (samples.stream().noneMatch(sample -> sample.serverCpuNanos() == Sample.NOT_MEASURED)) {
      rows.add(row(subject, "serverCpu", load, each, samples, Sample::serverCpuMicrosEach));
    }
    if (samples.stream().noneMatch(sample -> sample.allocatedBytes() == Sample.NOT_MEASURED)) {
      rows.add(
          row(
              subject,
              "alloc",
              load,
              "B/" + benchmark.unitSingular(),
              samples,
              Sample::allocatedBytesEach));
    }
    rows.add(row(subject, "concurrency", load, "mean", samples, Sample::concurrency));
    if (samples.stream().noneMatch(sample -> sample.compileNanos() == Sample.NOT_MEASURED)) {
      rows.add(row(subject, "jit", load, "%", samples, Sample::compilePercent));
      if (!(load instanceof Load.Cold)) {
        rows.add(row(subject, "idleCpu", load, "%", samples, Sample::idleCpuPercent));
      }
    }
    return rows;
  }

  private static Row row(
      String subject,
      String metric,
      Load load,
      String unit,
      List<Sample> samples,
      ToDoubleFunction<Sample> figure) {
    return Row.of(
        subject, metric + "@" + load, unit, samples.stream().mapToDouble(figure).boxed().toList());
  }

  private static Row row(String subject, Reading reading) {
    return Row.of(subject, reading.metric(), reading.unit(), List.of(reading.value()));
  }

  /** Computes the ratios of the latencies that two subjects have measured themselves. */
  private static List<Ratio> latencyRatios(
      Benchmark.Comparison pair, SideBySide.Measured measured) {
    List<Ratio> ratios = new ArrayList<>();
    for (Reading ours : measured.readings().getOrDefault(pair.subject(), List.of())) {
      for (Reading other : measured.readings().getOrDefault(pair.baseline(), List.of())) {
        if (ours.unit().equals(Reading.MICROS) && ours.metric().equals(other.metric())) {
          String name = pair.subject() + " / " + pair.baseline() + ", " + ours.metric();
          ratios.add(Ratio.of(name, List.of(ours.value()), List.of(other.value())));
        }
      }
    }
    return ratios;
  }

  /**
   * Computes the ratio of each comparison. If a subject's throughput is compared with several peers
   * (third-party libraries), the lowest of those ratios is also reported under the label "best
   * peer".
   */
  private static List<Ratio> ratios(Benchmark benchmark, SideBySide.Measured measured) {
    List<String> peers =
        benchmark.subjects().stream()
            .filter(each -> each.home() instanceof SubjectSpec.Peer)
            .map(SubjectSpec::name)
            .toList();
    List<Ratio> ratios = new ArrayList<>();
    Map<String, List<Ratio>> againstPeers = new LinkedHashMap<>();
    for (Benchmark.Comparison pair : benchmark.comparisons()) {
      Map<Load, List<Sample>> baseline = measured.samples().getOrDefault(pair.baseline(), Map.of());
      for (var turns : measured.samples().getOrDefault(pair.subject(), Map.of()).entrySet()) {
        Load load = turns.getKey();
        List<Sample> divisors = baseline.get(load);
        if (divisors == null) {
          continue;
        }
        Benchmark.Figure figure = load instanceof Load.Cold ? Benchmark.Figure.CPU : pair.figure();
        String metric = ", " + figure.metric() + "@" + load;
        ratios.add(
            Ratio.of(
                pair.subject() + " / " + pair.baseline() + metric,
                figure.of(turns.getValue()),
                figure.of(divisors)));
        if (figure == Benchmark.Figure.THROUGHPUT && peers.contains(pair.baseline())) {
          againstPeers
              .computeIfAbsent(pair.subject() + " / best peer" + metric, first -> new ArrayList<>())
              .add(ratios.getLast());
        }
      }
    }
    againstPeers.forEach((label, all) -> {
      if (all.size() > 1) {
        Ratio lowest = Collections.min(all, Comparator.comparingDouble(Ratio::value));
        ratios.add(new Ratio(label, lowest.value(), lowest.min(), lowest.max(), lowest.interval()));
      }
    });
    return ratios;
  }
}
