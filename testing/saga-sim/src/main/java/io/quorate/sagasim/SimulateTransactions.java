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

/** The commands {@code quorate sim saga}, {@code tcc} and {@code twopc}. */
public final class SimulateTransactions {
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

    Simulation.Result run(Workload.Kind kind, long index) {
      return Simulation.run(
          kind, from + index, isReplay || printsTrace ? SimTrace.kept() : SimTrace.hashed());
    }
  }

  private SimulateTransactions() {}

  /** Takes the name of the workload, and then the options of {@code quorate sim --help}. */
  public static void main(String[] arguments) {
    // The libraries would log every injected fault.
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
    Workload.Kind kind = Workload.Kind.valueOf(arguments[0].toUpperCase(Locale.ROOT));
    System.exit(run(kind, List.of(arguments).subList(1, arguments.length), System.out, System.err));
  }

  static int run(Workload.Kind kind, List<String> words, PrintStream out, PrintStream err) {
    Options options;
    try {
      options = Options.parse(words);
    } catch (IllegalArgumentException mistake) {
      return new Usage("sim " + EventLoop.label(kind)).reject(mistake, err);
    }
    Map<Occurrence, Long> counts = new EnumMap<>(Occurrence.class);
    int violations = 0;
    long hash = 0;
    for (long first = 0; first < options.seeds(); first += BATCH) {
      LongStream batch = LongStream.range(first, Math.min(first + BATCH, options.seeds()));
      for (Simulation.Result result :
          batch.parallel().mapToObj(index -> options.run(kind, index)).toList()) {
        print(kind, result, options.printsTrace(), out);
        result.counts().forEach((what, count) -> counts.merge(what, (long) count, Long::sum));
        hash = SeededRandom.mix(hash) + result.trace().hash();
        violations += result.violation() == null ? 0 : 1;
        if (violations > 0 && options.stopsAtFirst()) {
          return 1;
        }
      }
    }
    counts.forEach((what, count) -> out.printf("%10d %s%n", count, EventLoop.label(what)));
    out.printf(
        Locale.ROOT,
        "seeds: %d, violations: %d, trace hash: %016x%n",
        options.seeds(),
        violations,
        hash);
    return violations == 0 ? 0 : 1;
  }

  /**
   * Prints a violation after the events that were kept, by default without those of other
   * transactions.
   */
  static void print(
      Workload.Kind kind, Simulation.Result result, boolean printsAll, PrintStream out) {
    EventLoop.Violation violation = result.violation();
    for (String line : result.trace().lines()) {
      if (printsAll
          || (violation != null
              && (line.contains(violation.subject()) || !line.contains(Simulation.ID_PREFIX)))) {
        out.println(line);
      }
    }
    if (violation != null) {
      out.printf(
          Locale.ROOT,
          "seed %d: %s is violated after %.3f s: %s%n  replay: ./quorate sim %s --seed %1$d%n",
          result.seed(),
          EventLoop.label(violation.invariant()),
          violation.after().toMillis() / 1e3,
          (violation.subject().isEmpty() ? "" : violation.subject() + ": ") + violation.detail(),
          EventLoop.label(kind));
    }
  }
}
