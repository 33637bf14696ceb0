package io.quorate.testkit.crash;

import io.quorate.core.time.Ticker;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.testkit.sim.SimTrace;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Explores the runs of a protocol exhaustively or by sampling, and shrinks and replays violations.
 */
final class Explorer<S> {
  private static final int SHRINKS_MAX = 10_000;

  private final TransactionProtocol<S> protocol;
  private final Settings settings;

  Explorer(TransactionProtocol<S> protocol, Settings settings) {
    this.protocol = protocol;
    this.settings = settings;
  }

  /**
   * Explores every run within the limits by iterative deepening on the number of faults, so that
   * the first violation found has as few faults as possible.
   */
  CrashReport exhaust(Ticker ticker) {
    long startedAt = ticker.nanos();
    long allRuns = 0;
    Statistics statistics = new Statistics();
    long runs = 0;
    for (int faults = 0; faults <= settings.limits().faultsMax(); faults++) {
      // Each iteration also covers the runs with fewer faults, so only the last one is counted.
      statistics = new Statistics();
      runs = 0;
      DepthFirst choices = new DepthFirst();
      do {
        if (allRuns++ == settings.runsMax()) {
          throw new IllegalStateException(
              "%s takes more than %d runs to exhaust (at %d faults of %d): lower faultsMax, select"
                      .formatted(
                          protocol.id(), settings.runsMax(), faults, settings.limits().faultsMax())
                  + " fewer faults with only(), raise runsMax, or use sample()");
        }
        Violated violated = run(choices, settings.limits().total(faults), statistics);
        runs++;
        if (violated != null) {
          throw explain(choices.script(), violated);
        }
      } while (choices.next());
    }
    return report(statistics, runs, ticker, startedAt);
  }

  /** One run for each seed, 1 to {@code seeds}. */
  CrashReport sample(int seeds, Ticker ticker) {
    long startedAt = ticker.nanos();
    Statistics statistics = new Statistics();
    for (long seed = 1; seed <= seeds; seed++) {
      RandomWalk choices = new RandomWalk(seed);
      Violated violated = run(choices, settings.limits(), statistics);
      if (violated != null) {
        throw explain(shortest(choices.script(), violated), violated);
      }
    }
    return report(statistics, seeds, ticker, startedAt);
  }

  CrashTrace replay(Script script) {
    SimTrace trace = SimTrace.kept();
    Violated violated = violation(script.choices(), Budget.Limits.NONE, trace, new Statistics());
    CrashTrace result = new CrashTrace(trace.lines(), trace.hashText());
    if (violated != null) {
      throw new CrashViolation(protocol.id(), violated, script.toString(), result);
    }
    return result;
  }

  private CrashReport report(Statistics statistics, long runs, Ticker ticker, long startedAt) {
    return new CrashReport(
        protocol.id(),
        runs,
        statistics.crashPoints(),
        statistics.faults(),
        statistics.ends(),
        statistics.hash(),
        Duration.ofNanos(ticker.nanos() - startedAt));
  }

  private @Nullable Violated run(Choices choices, Budget.Limits limits, Statistics statistics) {
    SimTrace trace = SimTrace.hashed();
    Violated violated = violation(choices, limits, trace, statistics);
    statistics.run(trace.hash());
    return violated;
  }

  private @Nullable Violated violation(
      Choices choices, Budget.Limits limits, SimTrace trace, Statistics statistics) {
    try {
      new Run<>(protocol, settings.limits(limits), choices, trace, statistics).play();
      return null;
    } catch (Violated violated) {
      return violated;
    }
  }

  /**
   * Shrinks a failing run. It first searches a bounded number of runs, fewest faults first, for a
   * violation of the same invariant. If that bound is reached, it removes unnecessary choices from
   * the given script instead.
   */
  private Script shortest(Script script, Violated violated) {
    int runs = 0;
    for (int faults = 0; faults <= settings.limits().faultsMax(); faults++) {
      DepthFirst choices = new DepthFirst();
      do {
        if (runs++ == SHRINKS_MAX) {
          return removeUnneededChoices(script, violated);
        }
        Violated found =
            violation(
                choices, settings.limits().total(faults), SimTrace.hashed(), new Statistics());
        if (found != null && found.statement().equals(violated.statement())) {
          return choices.script();
        }
      } while (choices.next());
    }
    return script;
  }

  private Script removeUnneededChoices(Script script, Violated violated) {
    Script shortest = script;
    int tries = 0;
    boolean shrunk = true;
    while (shrunk) {
      shrunk = false;
      for (Script shorter : shortest.shorter()) {
        if (tries++ < SHRINKS_MAX && violatesTheSame(shorter, violated)) {
          shortest = shorter;
          shrunk = true;
          break;
        }
      }
    }
    return shortest;
  }

  private boolean violatesTheSame(Script script, Violated violated) {
    try {
      Violated found =
          violation(script.choices(), Budget.Limits.NONE, SimTrace.hashed(), new Statistics());
      return found != null && found.statement().equals(violated.statement());
    } catch (Script.MismatchException changed) {
      return false;
    }
  }

  /** Replays a failing run with tracing enabled, and checks that it fails in the same way. */
  private CrashViolation explain(Script script, Violated violated) {
    try {
      replay(script);
    } catch (CrashViolation again) {
      if (again.invariant().equals(violated.statement().id())) {
        return again;
      }
      throw new NotDeterministicException(
          "run %s violated %s, but its replay violated %s"
              .formatted(script, violated.statement().id(), again.invariant()));
    }
    throw new NotDeterministicException(
        "run %s violated %s, but its replay passed".formatted(script, violated.statement().id()));
  }
}
