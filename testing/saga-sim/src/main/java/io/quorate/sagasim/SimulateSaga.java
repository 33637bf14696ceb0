package io.quorate.sagasim;

import io.quorate.core.internal.cli.Arguments;
import io.quorate.core.internal.cli.Usage;
import io.quorate.testkit.seed.SeededRandom;
import io.quorate.testkit.sim.SimTrace;
import java.io.PrintStream;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.LongStream;

/** The command {@code quorate sim saga}. */
public final class SimulateSaga {
  private static final int BATCH = 64;

  private record Options(
      long from, long seeds, boolean isReplay, boolean stopsAtFirst, boolean printsTrace) {
    static Options parse(List<String> words) {
      Arguments arguments =
          Arguments.parse(
              words, List.of("--seeds", "--from", "--seed"), List.of("--first", "--trace"));
      arguments.expect();
      boolean isReplay = arguments.value("--seed").isPresent();
      long seeds = arguments.number("--seeds", 1, Integer.MAX_VALUE, 200);
      return new Options(
          arguments.number(isReplay ? "--seed" : "--from", Long.MIN_VALUE, Long.MAX_VALUE, 1),
          isReplay ? 1 : seeds,
          isReplay,
          arguments.isOn("--first"),
          arguments.isOn("--trace"));
    }

    SagaSimulation.Result run(long index) {
      return SagaSimulation.run(
          from + index, isReplay || printsTrace ? SimTrace.kept() : SimTrace.hashed());
    }
  }

  private SimulateSaga() {}

  /** See {@code quorate sim --help}. */
  public static void main(String[] arguments) {
    System.exit(run(List.of(arguments), System.out, System.err));
  }

  static int run(List<String> words, PrintStream out, PrintStream err) {
    Options options;
    try {
      options = Options.parse(words);
    } catch (IllegalArgumentException mistake) {
      return new Usage("sim saga").reject(mistake, err);
    }
    Map<Occurrence, Long> counts = new EnumMap<>(Occurrence.class);
    int violations = 0;
    long hash = 0;
    for (long first = 0; first < options.seeds(); first += BATCH) {
      LongStream batch = LongStream.range(first, Math.min(first + BATCH, options.seeds()));
      for (SagaSimulation.Result result : batch.parallel().mapToObj(options::run).toList()) {
        print(result, options.printsTrace(), out);
        result.counts().forEach((kind, count) -> counts.merge(kind, (long) count, Long::sum));
        hash = SeededRandom.mix(hash) + result.trace().hash();
        violations += result.violation() == null ? 0 : 1;
        if (violations > 0 && options.stopsAtFirst()) {
          return 1;
        }
      }
    }
    counts.forEach((kind, count) -> out.printf("%10d %s%n", count, EventLoop.label(kind)));
    out.printf("seeds: %d, violations: %d, trace hash: %016x%n", options.seeds(), violations, hash);
    return violations == 0 ? 0 : 1;
  }

  /**
   * Prints a violation after the events that were kept, by default without those of other sagas.
   */
  static void print(SagaSimulation.Result result, boolean printsAll, PrintStream out) {
    EventLoop.Violation violation = result.violation();
    for (String line : result.trace().lines()) {
      if (printsAll
          || (violation != null
              && (line.contains(violation.subject())
                  || !line.contains(SagaSimulation.ID_PREFIX)))) {
        out.println(line);
      }
    }
    if (violation != null) {
      out.printf(
          Locale.ROOT,
          "seed %d: %s is violated after %.3f s: %s%n  replay: ./quorate sim saga --seed %1$d%n",
          result.seed(),
          EventLoop.label(violation.invariant()),
          violation.after().toMillis() / 1e3,
          (violation.subject().isEmpty() ? "" : violation.subject() + ": ") + violation.detail());
    }
  }
}
