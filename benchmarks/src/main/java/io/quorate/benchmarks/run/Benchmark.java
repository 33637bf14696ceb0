package io.quorate.benchmarks.run;

import io.quorate.benchmarks.kit.Load;
import io.quorate.benchmarks.kit.Sample;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The definition of a benchmark: a set of subjects that do the same work and are measured in one
 * run.
 *
 * @param name the name on the command line, which is also the base name of the result file
 * @param title a one-line description
 * @param unit the name of a unit of work, in the plural
 * @param subjects the library configurations and baselines to measure
 * @param comparisons the pairs of subjects whose ratios are reported
 * @param schedule the loads, and the number and duration of the measurements, of a full run
 * @param notEqual one sentence for each known difference between the subjects
 */
public record Benchmark(
    String name,
    String title,
    String unit,
    List<SubjectSpec> subjects,
    List<Comparison> comparisons,
    Schedule schedule,
    List<String> notEqual) {

  /** The metric of a comparison. */
  public enum Figure {
    /** Units of work per second. */
    THROUGHPUT("throughput"),
    /** The median latency. */
    P50("p50"),
    /** The subject's CPU time per unit of work. */
    CPU("cpu"),
    /** The server's CPU time per unit of work. */
    SERVER_CPU("serverCpu");

    private final String metric;

    Figure(String metric) {
      this.metric = metric;
    }

    /** Returns the metric's name in result files. */
    public String metric() {
      return metric;
    }

    /** Returns this metric's value in each sample. */
    public List<Double> of(List<Sample> samples) {
      return samples.stream().map(this::of).toList();
    }

    private double of(Sample sample) {
      return switch (this) {
        case THROUGHPUT -> sample.perSecond();
        case P50 -> sample.p50Nanos() / 1e3;
        case CPU -> sample.cpuMicrosEach();
        case SERVER_CPU -> sample.serverCpuMicrosEach();
      };
    }
  }

  /**
   * A pair of subjects to compare. Each measurement of the subject is divided by the measurement of
   * the baseline from the same round.
   *
   * @param subject the name of the subject in the numerator
   * @param baseline the name of the subject in the denominator
   * @param figure the metric to compare
   * @param cold whether the CPU time of cold starts is compared too
   */
  public record Comparison(String subject, String baseline, Figure figure, boolean cold) {
    /** Compares warm processes only. */
    public Comparison(String subject, String baseline, Figure figure) {
      this(subject, baseline, figure, false);
    }

    /** Returns this comparison, including cold starts. */
    public Comparison withCold() {
      return new Comparison(subject, baseline, figure, true);
    }

    boolean involves(SubjectSpec one) {
      return subject.equals(one.name()) || baseline.equals(one.name());
    }

    /** Compares throughputs. */
    public Comparison(String subject, String baseline) {
      this(subject, baseline, Figure.THROUGHPUT);
    }
  }

  public Benchmark {
    subjects = List.copyOf(subjects);
    comparisons = List.copyOf(comparisons);
    notEqual = List.copyOf(notEqual);
    List<String> names = subjects.stream().map(SubjectSpec::name).toList();
    if (names.stream().distinct().count() != names.size()) {
      throw new IllegalArgumentException("subjects: " + names + " (expected: unique names)");
    }
    for (Comparison comparison : comparisons) {
      if (!names.contains(comparison.subject) || !names.contains(comparison.baseline)) {
        throw new IllegalArgumentException(
            "comparisons: " + comparison + " (expected: two of " + names + ")");
      }
    }
  }

  /** Creates a benchmark with the default loads of 1 to 256 blocking callers. */
  public Benchmark(
      String name,
      String title,
      String unit,
      List<SubjectSpec> subjects,
      List<Comparison> comparisons,
      List<String> notEqual) {
    this(
        name,
        title,
        unit,
        subjects,
        comparisons,
        Schedule.of(Load.platform(1), Load.platform(16), Load.platform(64), Load.virtual(256)),
        notEqual);
  }

  /** Returns this benchmark with only the matching subjects and the comparisons among them. */
  public Benchmark only(Predicate<SubjectSpec> kept) {
    List<Comparison> rest =
        comparisons.stream()
            .filter(each -> subjects.stream().filter(each::involves).allMatch(kept))
            .toList();
    return new Benchmark(
        name, title, unit, subjects.stream().filter(kept).toList(), rest, schedule, notEqual);
  }

  /** Returns this benchmark without the matching subjects, with a note for each. */
  public Benchmark skipping(Predicate<SubjectSpec> skipped, String reason) {
    Benchmark rest = only(skipped.negate());
    Stream<String> notes =
        subjects.stream()
            .filter(skipped)
            .map(each -> "Skipped \"%s\", because %s.".formatted(each.name(), reason));
    return new Benchmark(
        name,
        title,
        unit,
        rest.subjects,
        rest.comparisons,
        schedule,
        Stream.concat(notEqual.stream(), notes).toList());
  }

  /**
   * Returns a copy that reports the given comparisons. The suffix is appended to its name, so that
   * it writes a separate result file.
   */
  public Benchmark variant(String suffix, List<Comparison> others) {
    return new Benchmark(name + suffix, title, unit, subjects, others, schedule, notEqual);
  }

  /**
   * Returns a benchmark that compares two versions of Quorate. Each Quorate subject runs twice: on
   * the current build, and as the baseline on {@code jars}, the jars of the other version.
   */
  public Benchmark against(List<Path> jars, Figure figure) {
    List<SubjectSpec> both = new ArrayList<>();
    List<Comparison> pairs = new ArrayList<>();
    for (SubjectSpec each : subjects) {
      if (each.name().contains("Quorate")) {
        both.add(each);
        both.add(each.withJars(jars));
        pairs.add(new Comparison(each.name(), both.getLast().name(), figure));
      }
    }
    return new Benchmark(
        name + "-against",
        title,
        unit,
        both,
        pairs,
        schedule,
        List.of(
            "Each version runs in one process, so the confidence interval does not cover"
                + " JIT differences between processes. Repeat the run to confirm a difference of"
                + " a few per cent."));
  }

  /** Returns this benchmark with its peers, and with the subjects and pairs of {@link #against}. */
  public Benchmark alsoAgainst(List<Path> jars) {
    Benchmark versions =
        against(jars, comparisons.isEmpty() ? Figure.THROUGHPUT : comparisons.getFirst().figure());
    return new Benchmark(
        name,
        title,
        unit,
        Stream.concat(subjects.stream(), versions.subjects.stream()).distinct().toList(),
        Stream.concat(comparisons.stream(), versions.comparisons.stream()).toList(),
        schedule,
        notEqual);
  }

  /**
   * Returns the groups of subjects that are compared with each other, whose processes must run at
   * the same time.
   */
  List<List<SubjectSpec>> groups() {
    List<List<SubjectSpec>> groups = new ArrayList<>();
    subjects.forEach(each -> groups.add(List.of(each)));
    for (Comparison comparison : comparisons) {
      List<List<SubjectSpec>> joined =
          groups.stream().filter(group -> group.stream().anyMatch(comparison::involves)).toList();
      int first = groups.indexOf(joined.getFirst());
      groups.removeAll(joined);
      groups.add(first, joined.stream().flatMap(List::stream).toList());
    }
    return groups;
  }

  /** Returns the loads at which a full run measures a group of subjects. */
  public List<Load> loadsOf(List<SubjectSpec> group) {
    return group.stream()
        .flatMap(each -> (each.loads().isEmpty() ? schedule.loads() : each.loads()).stream())
        .distinct()
        .toList();
  }

  /** Returns the name of a unit of work in the singular. */
  public String unitSingular() {
    return unit.endsWith("s") ? unit.substring(0, unit.length() - 1) : unit;
  }
}
