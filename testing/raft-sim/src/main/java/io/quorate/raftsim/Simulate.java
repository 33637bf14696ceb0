package io.quorate.raftsim;

import io.quorate.core.time.Ticker;
import io.quorate.testkit.linearizability.HistoryWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Command line tool that simulates many seeds, or one with a trace of its events. Exit code 0: no
 * violation.
 */
public final class Simulate {
  private static final String USAGE =
      "[--seeds N] [--from S] [--seed S] [--nodes N] [--seconds T] [--store model|wal|mixed]\n"
          + "  [--threads T] [--first] [--trace] [--history FILE]";
  private static final int VIOLATIONS_MAX = 10;

  private long seeds = 200;
  private long from = 1;
  private boolean one;
  private int nodes;
  private long seconds = 4;
  private int threads = Runtime.getRuntime().availableProcessors();
  private boolean first;
  private boolean trace;
  private @Nullable Path history;
  private String store = "mixed";
  private final Supplier<RaftSimulation> simulations;

  private Simulate(Supplier<RaftSimulation> simulations) {
    this.simulations = simulations;
  }

  /** See {@code ./quorate --help}. */
  public static void main(String[] arguments) {
    run("raft", arguments, RaftSimulation::ofRegisters);
  }

  /**
   * Simulates something else with the same arguments and output, and ends the process.
   *
   * @param name for messages: that of the command {@code sim NAME}
   * @param simulations creates one for each seed
   */
  public static void run(String name, String[] arguments, Supplier<RaftSimulation> simulations) {
    Simulate command = new Simulate(simulations);
    try {
      command.read(List.of(arguments));
    } catch (IllegalArgumentException e) {
      System.err.println("sim " + name + ": " + e.getMessage() + "; usage: " + USAGE);
      System.exit(2);
    }
    long began = Ticker.system().nanos();
    Totals totals = command.one ? command.runOne() : command.runAll();
    System.out.println(totals);
    System.out.printf(
        "took %.2f min on %d threads, trace %016x%n",
        (Ticker.system().nanos() - began) / 6e10, command.threads, totals.hash());
    for (Violation violation : totals.violations()) {
      System.out.println(violation);
      System.out.printf(
          "  replay: ./quorate sim %s --seed %d%s%s%s --trace%n",
          name,
          violation.seed(),
          command.nodes == 0 ? "" : " --nodes " + command.nodes,
          command.seconds == 4 ? "" : " --seconds " + command.seconds,
          command.store.equals("mixed") ? "" : " --store " + command.store);
    }
    System.exit(totals.violations().isEmpty() ? 0 : 1);
  }

  private Totals runAll() {
    return Seeds.run(from, seeds, threads, first ? 1 : VIOLATIONS_MAX, this::plan);
  }

  private Totals runOne() {
    RaftSimulation run = plan(from);
    Totals totals = new Totals();
    totals.add(run.run());
    if (history != null) {
      try {
        HistoryWriter.write(run.workload().history(), history);
      } catch (IOException e) {
        throw new UncheckedIOException("--history: " + history + " (expected: a new file)", e);
      }
    }
    return totals;
  }

  private void read(List<String> arguments) {
    for (int i = 0; i < arguments.size(); i++) {
      String option = arguments.get(i);
      if (option.equals("--trace")) {
        trace = true;
        continue;
      }
      if (option.equals("--first")) {
        first = true;
        continue;
      }
      if (i + 1 == arguments.size()) {
        throw new IllegalArgumentException(option + ": no value (expected: one)");
      }
      String value = arguments.get(++i);
      switch (option) {
        case "--seeds" -> seeds = number(option, value, 1);
        case "--from" -> from = number(option, value, Long.MIN_VALUE);
        case "--seed" -> {
          from = number(option, value, Long.MIN_VALUE);
          seeds = 1;
          one = true;
        }
        case "--nodes" -> nodes = Math.clamp(number(option, value, 1), 1, Integer.MAX_VALUE);
        case "--seconds" -> seconds = number(option, value, 1);
        case "--store" -> {
          if (!List.of("model", "wal", "mixed").contains(value)) {
            throw new IllegalArgumentException(
                "--store: %s (expected: model, wal or mixed)".formatted(value));
          }
          store = value;
        }
        case "--history" -> history = Path.of(value);
        case "--threads" -> threads = Math.clamp(number(option, value, 1), 1, Integer.MAX_VALUE);
        default -> throw new IllegalArgumentException(option + ": unknown");
      }
    }
    if (history != null && !one) {
      throw new IllegalArgumentException("--history: without --seed (expected: with --seed)");
    }
  }

  private static long number(String option, String value, long least) {
    long number;
    try {
      number = Long.parseLong(value);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "%s: %s (expected: a whole number)".formatted(option, value), e);
    }
    if (number < least) {
      throw new IllegalArgumentException(
          "%s: %s (expected: >= %d)".formatted(option, value, least));
    }
    return number;
  }

  private RaftSimulation plan(long seed) {
    RaftSimulation run = simulations.get().seed(seed);
    // Mostly three nodes: five are needed for few mistakes, and cost twice as much.
    run.nodes(nodes != 0 ? nodes : seed % 4 == 0 ? 5 : 3);
    // Every sixth seed uses the real store, which takes as much time as all the others together.
    run.realStores(store.equals("wal") || (store.equals("mixed") && seed % 6 == 5));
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
