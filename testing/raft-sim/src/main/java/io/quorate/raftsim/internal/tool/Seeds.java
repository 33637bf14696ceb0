package io.quorate.raftsim.internal.tool;

import io.quorate.raftsim.RaftSimulation;
import io.quorate.raftsim.SimulationReport;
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
public final class Seeds {
  private Seeds() {}

  /**
   * Runs {@code count} consecutive seeds, starting with {@code first}.
   *
   * @param violationsMax the number of violations after which no further batch of seeds is started;
   *     the lowest failing seeds are always included
   * @param plan creates the simulation for a seed
   */
  public static Totals run(
      long first, long count, int threads, int violationsMax, LongFunction<RaftSimulation> plan) {
    Totals totals = new Totals();
    try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
      List<Future<SimulationReport>> batch = new ArrayList<>();
      for (long at = 0; at < count && totals.violations().size() < violationsMax; ) {
        batch.clear();
        for (int i = 0; i < 8 * threads && at < count; i++, at++) {
          long seed = first + at;
          batch.add(pool.submit(() -> plan.apply(seed).run()));
        }
        for (Future<SimulationReport> each : batch) {
          totals.add(each.get());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the simulation was interrupted", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException("the simulator failed: " + e.getCause(), e.getCause());
    }
    return totals;
  }
}
