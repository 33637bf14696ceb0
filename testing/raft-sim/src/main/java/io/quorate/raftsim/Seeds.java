package io.quorate.raftsim;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongFunction;

/**
 * Runs many seeds on a thread pool, each on one thread; stops early after a number of violations.
 */
final class Seeds {
  private Seeds() {}

  /**
   * Runs seeds {@code first} to {@code first + many - 1}.
   *
   * @param violationsMax stops after this many violations, once the running seeds have ended; the
   *     lowest seeds with a violation are always included
   * @param plan creates the simulation of a seed
   */
  static Totals run(
      long first, long many, int threads, int violationsMax, LongFunction<RaftSimulation> plan) {
    Totals totals = new Totals();
    try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
      List<Future<SimulationReport>> batch = new ArrayList<>();
      for (long at = 0; at < many && totals.violations().size() < violationsMax; ) {
        batch.clear();
        for (int i = 0; i < 8 * threads && at < many; i++, at++) {
          long seed = first + at;
          batch.add(pool.submit(() -> plan.apply(seed).run()));
        }
        for (Future<SimulationReport> each : batch) {
          totals.add(each.get());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted (expected: to run to the end)", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException("the simulator failed: " + e.getCause(), e.getCause());
    }
    return totals;
  }
}
