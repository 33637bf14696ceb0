package io.quorate.benchmarks.run;

import io.quorate.benchmarks.kit.ForkMain;
import io.quorate.benchmarks.kit.ForkSpec;
import io.quorate.benchmarks.kit.Load;
import io.quorate.benchmarks.kit.Sample;
import io.quorate.harness.ChildProcess;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Measures subjects in paired turns. Subjects that are compared warm up once, stay alive in their
 * own processes, and alternate in short turns in random order, so that changes in the machine's
 * speed affect them alike. An instance serves one run.
 *
 * <p>Waiting subjects are not suspended, because their leases and election timeouts would expire.
 * Each sample records the CPU time that its subject used while waiting.
 */
public final class SideBySide {
  /** The percentage of one core up to which JIT compilation counts as settled. */
  public static final int COMPILE_PERCENT_MAX = 10;

  /** The warm-up ends after this many slices in a row with little compilation. */
  private static final int CALM_SLICES = 2;

  /** Higher than the limit for turns, because a slice includes compilation while waiting. */
  private static final Duration CALM_COMPILE = ForkMain.SLICE.dividedBy(5);

  private static final Duration RESPONSE_MAX = Duration.ofMinutes(4);

  private final Forks forks;
  private final Path work;
  private final PrintStream progress;
  private final Random random = new Random(1);
  private final Map<String, Map<Load, List<Sample>>> samples = new LinkedHashMap<>();
  private final Map<String, String> failures = new LinkedHashMap<>();
  private final Set<String> services = new LinkedHashSet<>();

  /**
   * The outcome of a run.
   *
   * @param samples by subject and load; samples with the same index are a pair
   * @param failures the subjects without samples, each with the reason
   * @param services the database servers that were used
   */
  public record Measured(
      Map<String, Map<Load, List<Sample>>> samples,
      Map<String, String> failures,
      List<String> services) {
    /** Returns whether compilation had settled in every subject at every load. */
    public boolean compilationSettled() {
      return samples.values().stream().allMatch(SideBySide::settled);
    }
  }

  private record Side(String name, Trial trial, ChildProcess process) {}

  /** Creates a run that writes below {@code work}, on the file system to measure. */
  public SideBySide(Forks forks, Path work, PrintStream progress) {
    this.forks = forks;
    this.work = work;
    this.progress = progress;
  }

  /** Runs all subjects of the benchmark. One that fails does not stop the others. */
  public Measured run(Benchmark benchmark, Schedule asked)
      throws IOException, InterruptedException, SQLException {
    for (List<SubjectSpec> group : benchmark.groups()) {
      List<Load> usual = benchmark.loadsOf(group);
      Schedule schedule =
          asked.loads().equals(benchmark.schedule().loads())
              ? asked.with(usual, asked.turns())
              : asked;
      // A selected load must meet the same compiled code and pool sizes as in a full run.
      List<Load> warming =
          Stream.of(asked.with(usual, asked.turns()), schedule)
              .flatMap(each -> each.timedLoads().stream())
              .distinct()
              .toList();
      ForkSpec.Measure task = new ForkSpec.Measure(warming, schedule.leadIn(), schedule.measured());
      try (Servers servers = new Servers(work, services);
          Cleanup cleanup = new Cleanup()) {
        startCold(
            group.stream().filter(each -> startsCold(each, benchmark)).toList(),
            schedule,
            task,
            servers);
        if (!schedule.timedLoads().isEmpty()) {
          List<Side> sides = new ArrayList<>();
          for (SubjectSpec subject : group) {
            progress.printf("starting: %s%n", subject.name());
            sides.add(start("trial" + sides.size(), subject, task, servers, cleanup));
          }
          warmUp(sides, schedule.warmupMax().dividedBy(ForkMain.SLICE));
          alternate(sides, schedule);
          for (Side side : sides) {
            side.process().send(ForkMain.DONE);
            var unused = response(side, ForkMain.DONE);
          }
        }
      }
    }
    return new Measured(samples, failures, List.copyOf(services));
  }

  private static boolean startsCold(SubjectSpec subject, Benchmark benchmark) {
    List<Benchmark.Comparison> own =
        benchmark.comparisons().stream().filter(each -> each.involves(subject)).toList();
    return own.isEmpty() || own.stream().anyMatch(Benchmark.Comparison::cold);
  }

  private void startCold(
      List<SubjectSpec> subjects, Schedule schedule, ForkSpec.Measure task, Servers servers)
      throws IOException, InterruptedException, SQLException {
    for (Load load : schedule.loads().stream().filter(Load.Cold.class::isInstance).toList()) {
      for (int i = 0; i < schedule.coldStarts(); i++) {
        for (SubjectSpec subject : i % 2 == 0 ? subjects : subjects.reversed()) {
          progress.printf(
              "cold start %d of %d: %s%n", i + 1, schedule.coldStarts(), subject.name());
          try (Cleanup cleanup = new Cleanup()) {
            takeTurn(start("cold", subject, task, servers, cleanup), load, schedule.coldStarts());
          }
        }
      }
    }
  }

  private Side start(
      String place, SubjectSpec subject, ForkSpec.Measure task, Servers servers, Cleanup cleanup)
      throws IOException, InterruptedException, SQLException {
    Trial trial = cleanup.add(Trial.open(place, forks, subject, work, servers.of(subject)));
    Side side = new Side(subject.name(), trial, cleanup.add(trial.takeTurns(task)));
    var unused = response(side, ForkMain.READY);
    return side;
  }

  /** Alternates too, so that a compiler works off its queue while another subject is loaded. */
  private void warmUp(List<Side> sides, long slicesMax) throws IOException, InterruptedException {
    int[] calm = new int[sides.size()];
    for (int slice = 1; slice <= slicesMax; slice++) {
      for (int i = 0; i < calm.length; i++) {
        Side side = sides.get(i);
        if (calm[i] < CALM_SLICES && !failures.containsKey(side.name())) {
          side.process().send(ForkMain.WARM);
          long nanos = Long.parseLong(response(side, ForkMain.WARM).orElse("0"));
          calm[i] = nanos <= CALM_COMPILE.toNanos() ? calm[i] + 1 : 0;
          if (calm[i] == CALM_SLICES || slice == slicesMax) {
            progress.printf("warmed up for %d s: %s%n", slice, side.name());
          }
        }
      }
    }
  }

  private void alternate(List<Side> sides, Schedule schedule)
      throws IOException, InterruptedException {
    List<Side> order = new ArrayList<>(sides);
    for (int turn = 1; turn <= schedule.turns() + schedule.spareTurns(); turn++) {
      for (Load load : schedule.timedLoads()) {
        Collections.shuffle(order, random);
        for (Side side : order) {
          takeTurn(side, load, schedule.turns());
        }
      }
      if (turn % 10 == 0) {
        progress.printf(
            "turn %d of %d%s%n",
            turn, schedule.turns(), turn > schedule.turns() ? ", still compiling" : "");
      }
      if (turn >= schedule.turns()
          && sides.stream()
              .allMatch(side -> settled(samples.getOrDefault(side.name(), Map.of())))) {
        return;
      }
    }
  }

  /** Returns whether most turns at each load, and thus the median one, saw little compilation. */
  private static boolean settled(Map<Load, List<Sample>> byLoad) {
    return byLoad.values().stream()
        .allMatch(turns -> 2 * turns.stream().filter(SideBySide::isCalm).count() > turns.size());
  }

  private static boolean isCalm(Sample turn) {
    return turn.load() instanceof Load.Cold
        || (turn.compileNanos() != Sample.NOT_MEASURED
            && turn.compilePercent() <= COMPILE_PERCENT_MAX);
  }

  private void takeTurn(Side side, Load load, int kept) throws IOException, InterruptedException {
    side.process().send(load.toString());
    Optional<String> sample = response(side, ForkMain.SAMPLE);
    if (sample.isPresent()) {
      List<Sample> turns =
          samples
              .computeIfAbsent(side.name(), name -> new LinkedHashMap<>())
              .computeIfAbsent(load, first -> new ArrayList<>());
      turns.add(Sample.decode(sample.get()));
      if (turns.size() > kept) {
        turns.removeFirst();
      }
    }
  }

  /**
   * Returns the next response, or empty if the subject has failed, whose process is then killed.
   */
  private Optional<String> response(Side side, String prefix)
      throws IOException, InterruptedException {
    if (!failures.containsKey(side.name())) {
      Optional<String> line = side.process().readLine(prefix, RESPONSE_MAX);
      if (line.isPresent()) {
        return line;
      }
      String why =
          side.process().awaitExit(Duration.ofSeconds(10))
              ? "exit " + side.process().awaitExit()
              : "no response after " + RESPONSE_MAX;
      failures.put(side.name(), why + side.trial().lastWords());
      samples.remove(side.name());
      progress.printf("%s failed: %s%n", side.name(), failures.get(side.name()));
    }
    side.process().close();
    return Optional.empty();
  }
}
