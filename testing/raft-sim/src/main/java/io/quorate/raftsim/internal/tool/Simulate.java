package io.quorate.raftsim.internal.tool;

import io.quorate.core.internal.cli.Arguments;
import io.quorate.core.internal.cli.Usage;
import io.quorate.core.time.Ticker;
import io.quorate.raftsim.RaftSimulation;
import io.quorate.raftsim.Violation;
import io.quorate.testkit.linearizability.HistoryWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The command line tool that simulates many seeds, or one seed with a trace of its events. It exits
 * with 0 if there is no violation, 1 if there is one, and 2 on a usage error.
 */
public final class Simulate {
  private static final int VIOLATIONS_MAX = 10;

  private final long seeds;
  private final long from;
  private final boolean singleSeed;
  private final int nodes;
  private final long seconds;
  private final int threads;
  private final boolean stopAtFirst;
  private final boolean trace;
  private final @Nullable Path history;

  private final Supplier<RaftSimulation> simulations;

  private Simulate(List<String> words, Supplier<RaftSimulation> simulations) {
    this.simulations = simulations;
    Arguments parsed =
        Arguments.parse(
            words,
            List.of(
                "--seeds", "--from", "--seed", "--nodes", "--seconds", "--history", "--threads"),
            List.of("--first", "--trace"));
    parsed.expect();
    singleSeed = parsed.value("--seed").isPresent();
    seeds = parsed.number("--seeds", 1, Long.MAX_VALUE, 200);
    long firstSeed = parsed.number("--from", Long.MIN_VALUE, Long.MAX_VALUE, 1);
    from = parsed.number("--seed", Long.MIN_VALUE, Long.MAX_VALUE, firstSeed);
    nodes = (int) parsed.number("--nodes", 1, Integer.MAX_VALUE, 0);
    seconds = parsed.number("--seconds", 1, Integer.MAX_VALUE, 4);
    threads =
        (int)
            parsed.number(
                "--threads", 1, Integer.MAX_VALUE, Runtime.getRuntime().availableProcessors());
    stopAtFirst = parsed.isOn("--first");
    trace = parsed.isOn("--trace");
    history = parsed.value("--history").map(Path::of).orElse(null);
    if (history != null && !singleSeed) {
      throw new IllegalArgumentException("--history needs --seed, because it records a single run");
    }
  }

  /** Runs the tool; {@code quorate sim --help} lists the arguments. */
  public static void main(String[] arguments) {
    run("raft", arguments, RaftSimulation::ofRegisters);
  }

  /**
   * Runs custom simulations with the same arguments and output as {@link #main}, and exits the
   * process.
   *
   * @param name the NAME in the command {@code sim NAME}, used in messages
   * @param simulations creates a simulation for each seed
   */
  public static void run(String name, String[] arguments, Supplier<RaftSimulation> simulations) {
    Usage usage = new Usage("sim " + name);
    if (usage.printHelpIfAsked(List.of(arguments), System.out)) {
      System.exit(0);
    }
    Simulate command;
    try {
      command = new Simulate(List.of(arguments), simulations);
    } catch (IllegalArgumentException e) {
      System.exit(usage.reject(e, System.err));
      return;
    }
    long began = Ticker.system().nanos();
    Totals totals = command.singleSeed ? command.runOne() : command.runAll();
    System.out.println(totals);
    System.out.printf(
        Locale.ROOT,
        "took %.2f min on %d threads, trace %016x%n",
        (Ticker.system().nanos() - began) / 6e10,
        command.threads,
        totals.hash());
    for (Violation violation : totals.violations()) {
      System.out.println(violation);
      System.out.printf(
          Locale.ROOT,
          "  replay: ./quorate sim %s --seed %d%s%s --trace%n",
          name,
          violation.seed(),
          command.nodes == 0 ? "" : " --nodes " + command.nodes,
          command.seconds == 4 ? "" : " --seconds " + command.seconds);
    }
    System.exit(totals.violations().isEmpty() ? 0 : 1);
  }

  private Totals runAll() {
    return Seeds.run(from, seeds, threads, stopAtFirst ? 1 : VIOLATIONS_MAX, this::plan);
  }

  private Totals runOne() {
    RaftSimulation run = plan(from);
    Totals totals = new Totals();
    totals.add(run.run());
    if (history != null) {
      try {
        HistoryWriter.write(run.workload().history(), history);
      } catch (IOException e) {
        throw new UncheckedIOException("--history: cannot write " + history, e);
      }
    }
    return totals;
  }

  private RaftSimulation plan(long seed) {
    RaftSimulation run = simulations.get().seed(seed).nodesOfSeed();
    if (nodes != 0) {
      run.nodes(nodes);
    }
    run.faultyNanos(seconds * 1_000_000_000);
    if (trace) {
      run.trace(Simulate::line);
    }
    return run;
  }

  private static void line(String words) {
    System.out.append(words).append(System.lineSeparator());
  }
}
