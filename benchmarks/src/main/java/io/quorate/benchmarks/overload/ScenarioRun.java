package io.quorate.benchmarks.overload;

import io.quorate.benchmarks.overload.TimeLine.Ended;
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

/** Calls services in trouble, through all callers at the same time. */
public final class ScenarioRun {
  private static final double CRITICAL = 0.1;

  /** Until all servers run. */
  private static final Duration START = Duration.ofSeconds(1);

  private final PrintStream progress;

  /**
   * A run.
   *
   * @param progress gets a line for each trouble
   */
  public ScenarioRun(PrintStream progress) {
    this.progress = progress;
  }

  /**
   * Runs.
   *
   * @return what became of the calls, by trouble and subject, a time line for each round
   */
  public Map<Scenario, Map<String, List<TimeLine>>> run(int rounds)
      throws IOException, InterruptedException {
    Map<Scenario, Map<String, List<TimeLine>>> all = new LinkedHashMap<>();
    for (int round = 1; round <= rounds; round++) {
      for (Scenario trouble : Scenario.values()) {
        progress.printf("round %d of %d: %s%n", round, rounds, trouble.title());
        Map<String, List<TimeLine>> lines =
            all.computeIfAbsent(trouble, key -> new LinkedHashMap<>());
        run(trouble, round)
            .forEach(
                (name, line) -> lines.computeIfAbsent(name, key -> new ArrayList<>()).add(line));
      }
    }
    return all;
  }

  private static Map<String, TimeLine> run(Scenario trouble, long seed)
      throws IOException, InterruptedException {
    Map<String, TimeLine> lines = new LinkedHashMap<>();
    List<BusyServer> servers = new ArrayList<>();
    List<Thread> sources = new ArrayList<>();
    try (ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor()) {
      long begin = System.nanoTime() + START.toNanos();
      for (Map.Entry<String, Caller> each : Caller.all().entrySet()) {
        TimeLine line = new TimeLine(trouble);
        lines.put(each.getKey(), line);
        BusyServer server =
            new BusyServer(Scenario.WORKERS, () -> trouble.work(System.nanoTime() - begin));
        servers.add(server);
        sources.add(
            Thread.ofPlatform()
                .unstarted(
                    () -> source(trouble, seed, begin, each.getValue(), server, line, calls)));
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
   * Calls at random, whether earlier calls have ended or not; with the same seed at the same times.
   */
  private static void source(
      Scenario trouble,
      long seed,
      long begin,
      Caller caller,
      BusyServer server,
      TimeLine line,
      ExecutorService calls) {
    Random random = new Random(seed);
    double at = 0;
    while (at < Scenario.WATCHED.toNanos()) {
      long due = begin + (long) at;
      while (System.nanoTime() - due < 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      boolean isCritical = random.nextDouble() < CRITICAL;
      calls.execute(() -> line.add(call(caller, server, isCritical, begin, due)));
      at += -Math.log(1 - random.nextDouble()) * 1e9 / trouble.load((long) at);
    }
  }

  private static Ended call(
      Caller caller, BusyServer server, boolean isCritical, long begin, long due) {
    boolean hasSucceeded = true;
    try {
      caller.call(() -> server.call(Caller.ATTEMPT_TIMEOUT), isCritical);
    } catch (Exception failed) {
      hasSucceeded = false;
    }
    return new Ended(due - begin, System.nanoTime() - due, isCritical, hasSucceeded);
  }
}
