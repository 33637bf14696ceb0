package io.quorate.benchmarks.overload;

import io.quorate.benchmarks.overload.TimeLine.CallResult;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;

/** Runs each {@link Scenario} with all subjects concurrently, each against its own server. */
public final class ScenarioRun {
  private static final double CRITICAL_FRACTION = 0.1;

  /** The time allowed for all servers to start. */
  private static final Duration START_DELAY = Duration.ofSeconds(1);

  private final PrintStream progress;

  /**
   * @param progress receives a line for each scenario and round
   */
  public ScenarioRun(PrintStream progress) {
    this.progress = progress;
  }

  /**
   * Runs every scenario {@code rounds} times.
   *
   * @return one timeline per round, by scenario and subject
   */
  public Map<Scenario, Map<String, List<TimeLine>>> run(int rounds)
      throws IOException, InterruptedException {
    Map<Scenario, Map<String, List<TimeLine>>> all = new LinkedHashMap<>();
    for (int round = 1; round <= rounds; round++) {
      for (Scenario scenario : Scenario.values()) {
        progress.printf("round %d of %d: %s%n", round, rounds, scenario.title());
        Map<String, List<TimeLine>> lines =
            all.computeIfAbsent(scenario, key -> new LinkedHashMap<>());
        run(scenario, round)
            .forEach(
                (name, line) -> lines.computeIfAbsent(name, key -> new ArrayList<>()).add(line));
      }
    }
    return all;
  }

  private static Map<String, TimeLine> run(Scenario scenario, long seed)
      throws IOException, InterruptedException {
    Map<String, TimeLine> lines = new LinkedHashMap<>();
    List<BusyServer> servers = new ArrayList<>();
    List<Thread> sources = new ArrayList<>();
    try (ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor()) {
      long begin = System.nanoTime() + START_DELAY.toNanos();
      for (Map.Entry<String, Caller> each : Caller.all().entrySet()) {
        TimeLine line = new TimeLine(scenario);
        lines.put(each.getKey(), line);
        BusyServer server =
            new BusyServer(Scenario.WORKERS, () -> scenario.work(System.nanoTime() - begin));
        servers.add(server);
        sources.add(
            Thread.ofPlatform()
                .unstarted(() ->
                    generateLoad(scenario, seed, begin, each.getValue(), server, line, calls)));
      }
      sources.forEach(Thread::start);
      for (Thread source : sources) {
        source.join();
      }
    } finally {
      servers.forEach(BusyServer::close);
    }
    return lines;
  }

  /**
   * Generates an open-loop load with Poisson arrivals. The same seed gives the same arrival times.
   */
  private static void generateLoad(
      Scenario scenario,
      long seed,
      long begin,
      Caller caller,
      BusyServer server,
      TimeLine line,
      ExecutorService calls) {
    Random random = new Random(seed);
    double at = 0;
    while (at < Scenario.TOTAL_DURATION.toNanos()) {
      long due = begin + (long) at;
      while (System.nanoTime() - due < 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      boolean isCritical = random.nextDouble() < CRITICAL_FRACTION;
      calls.execute(() -> line.add(call(caller, server, isCritical, begin, due)));
      at += -Math.log(1 - random.nextDouble()) * 1e9 / scenario.load((long) at);
    }
  }

  private static CallResult call(
      Caller caller, BusyServer server, boolean isCritical, long begin, long due) {
    boolean hasSucceeded = true;
    try {
      caller.call(() -> server.call(Caller.ATTEMPT_TIMEOUT), isCritical);
    } catch (Exception failed) {
      hasSucceeded = false;
    }
    return new CallResult(due - begin, System.nanoTime() - due, isCritical, hasSucceeded);
  }
}
