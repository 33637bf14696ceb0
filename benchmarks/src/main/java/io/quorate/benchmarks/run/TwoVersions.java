package io.quorate.benchmarks.run;

import io.quorate.benchmarks.kit.ForkMain;
import io.quorate.benchmarks.kit.ForkSpec;
import io.quorate.benchmarks.kit.Load;
import io.quorate.benchmarks.kit.Sample;
import io.quorate.benchmarks.kit.TurnsMain;
import io.quorate.benchmarks.run.Benchmark.Comparison;
import io.quorate.benchmarks.run.Benchmark.Figure;
import io.quorate.harness.ChildProcess;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Measures subjects with this checkout's code and with the jars of another version. The difference
 * is smaller than a machine's noise from one minute to the next, so both processes stay alive and
 * take short turns.
 */
public final class TwoVersions {
  private static final String OTHER = ", other jars";
  private static final List<Load> LOADS = List.of(Load.platform(1), Load.platform(64));
  private static final Schedule FULL = schedule(75, Duration.ofSeconds(30));
  private static final Schedule QUICK = schedule(3, Duration.ofSeconds(2));

  /**
   * Where the processes of one version run. Names of prepared transactions count for a whole
   * server, so each has its own.
   */
  public record Place(Path work, @Nullable PostgresServer server) {}

  private final Forks forks;
  private final Place ours;
  private final Place others;
  private final PrintStream progress;
  private final Map<String, Map<Load, List<Sample>>> samples = new LinkedHashMap<>();
  private final Map<String, String> failures = new LinkedHashMap<>();

  /** For one run; {@code progress} gets a line for each subject. */
  public TwoVersions(Forks forks, Place ours, Place others, PrintStream progress) {
    this.forks = forks;
    this.ours = ours;
    this.others = others;
    this.progress = progress;
  }

  private static Schedule schedule(int rounds, Duration firstWarmup) {
    return new Schedule(
        rounds,
        LOADS,
        Schedule.Turns.ROTATED,
        firstWarmup,
        Duration.ofMillis(50),
        Duration.ofMillis(200),
        Duration.ofHours(1));
  }

  /** Returns the schedule of these pairs, shortened in proportion if it exceeds the budget. */
  public static Schedule within(Benchmark pairs, boolean quick, Duration budget) {
    Schedule whole = pairs.schedule(quick);
    Duration turns =
        whole
            .warmup()
            .plus(whole.measured())
            .multipliedBy((long) whole.rounds() * whole.loads().size());
    Duration needed = whole.firstWarmup().plus(turns).multipliedBy(pairs.subjects().size());
    double part = Math.min(1, (double) budget.toMillis() / needed.toMillis());
    return new Schedule(
        Math.max(1, (int) (whole.rounds() * part)),
        whole.loads(),
        Schedule.Turns.ROTATED,
        Duration.ofMillis((long) (whole.firstWarmup().toMillis() * part)),
        whole.warmup(),
        whole.measured(),
        Duration.ofHours(1));
  }

  /** Those subjects of a benchmark that are Quorate's, each followed by itself with other jars. */
  public static Benchmark of(Benchmark benchmark, List<Path> jars) {
    return of(benchmark, jars, Figure.THROUGHPUT, FULL, QUICK);
  }

  /**
   * Like {@link #of}, for the CPU time of servers that warm up by themselves. The system counts
   * that time in steps of 10 ms, so the turns are longer.
   */
  public static Benchmark ofServers(Benchmark benchmark, List<Path> jars) {
    return of(benchmark, jars, Figure.SERVER_CPU, serverSchedule(30), serverSchedule(3));
  }

  /** Like {@link #of}, for Raft groups with 1, 64 and 1,024 proposals of 16 bytes in flight. */
  public static Benchmark ofProposals(Benchmark benchmark, List<Path> jars) {
    return of(benchmark, jars, Figure.THROUGHPUT, proposalSchedule(FULL), proposalSchedule(QUICK));
  }

  private static Schedule proposalSchedule(Schedule base) {
    return new Schedule(
        base.rounds(),
        List.of(Load.window(1, 16), Load.window(64, 16), Load.window(1024, 16)),
        base.turns(),
        base.firstWarmup(),
        Duration.ofMillis(100),
        Duration.ofMillis(300),
        base.budget());
  }

  private static Schedule serverSchedule(int rounds) {
    return new Schedule(
        rounds,
        List.of(Load.virtual(64)),
        Schedule.Turns.ROTATED,
        Duration.ofSeconds(1),
        Duration.ofMillis(100),
        Duration.ofMillis(800),
        Duration.ofHours(1));
  }

  private static Benchmark of(
      Benchmark benchmark, List<Path> jars, Figure figure, Schedule full, Schedule quick) {
    List<SubjectSpec> subjects = new ArrayList<>();
    List<Comparison> comparisons = new ArrayList<>();
    for (SubjectSpec each : benchmark.subjects()) {
      if (each.name().contains("Quorate")) {
        subjects.add(each);
        subjects.add(
            new SubjectSpec(
                each.name() + OTHER,
                each.className(),
                each.options(),
                new SubjectSpec.OtherJars(jars),
                each.databases()));
        comparisons.add(new Comparison(each.name(), each.name() + OTHER, figure));
      }
    }
    return new Benchmark(
        benchmark.name() + "-against",
        benchmark.title(),
        benchmark.unit(),
        subjects,
        comparisons,
        full,
        quick,
        List.of(
            "Each version runs in one process for all rounds: what its JIT compiler has chosen"
                + " counts in each of them. Repeat the run before you believe a few per cent."));
  }

  /** Runs what {@link #of} has made. */
  public SideBySide.Measured run(Benchmark pairs, Schedule schedule)
      throws IOException, InterruptedException, SQLException {
    for (Place place : List.of(ours, others)) {
      if (place.server() != null) {
        // An analysis of a table that is still small leaves plans that scan it, at one version
        // only.
        place.server().stopAutovacuum();
      }
    }
    List<SubjectSpec> all = pairs.subjects();
    for (int i = 0; i < all.size(); i += 2) {
      progress.printf("%d of %d: %s%n", i / 2 + 1, all.size() / 2, all.get(i).name());
      compare(all.get(i), all.get(i + 1), schedule);
    }
    return new SideBySide.Measured(schedule.rounds(), samples, failures);
  }

  private void compare(SubjectSpec subject, SubjectSpec other, Schedule schedule)
      throws IOException, InterruptedException, SQLException {
    ForkSpec.Measure task = schedule.task();
    Duration limit = Forks.limit(task);
    try (Trial first = Trial.open(forks, subject, ours.work(), ours.server());
        Trial second = Trial.open(forks, other, others.work(), others.server());
        ChildProcess one = first.takeTurns(task)) {
      List<Side> sides = new ArrayList<>(List.of(new Side(subject.name(), first, one)));
      if (answer(sides.getFirst(), TurnsMain.READY, limit).isEmpty()) {
        return;
      }
      try (ChildProcess two = second.takeTurns(task)) {
        sides.add(new Side(other.name(), second, two));
        if (answer(sides.getLast(), TurnsMain.READY, limit).isEmpty()
            || !alternate(sides, schedule, limit)) {
          sides.forEach(side -> samples.remove(side.name()));
        }
      }
    }
  }

  private record Side(String name, Trial trial, ChildProcess process) {}

  /** Returns whether both have answered all turns. */
  private boolean alternate(List<Side> sides, Schedule schedule, Duration limit)
      throws IOException, InterruptedException {
    for (int round = 0; round < schedule.rounds(); round++) {
      for (Load load : schedule.loads()) {
        for (Side side : round % 2 == 0 ? sides : sides.reversed()) {
          side.process().send(load.toString());
          Optional<String> sample = answer(side, ForkMain.SAMPLE, limit);
          if (sample.isEmpty()) {
            return false;
          }
          samples
              .computeIfAbsent(side.name(), name -> new LinkedHashMap<>())
              .computeIfAbsent(load, first -> new ArrayList<>())
              .add(Sample.decode(sample.get()));
        }
      }
    }
    return true;
  }

  private Optional<String> answer(Side side, String beginning, Duration limit)
      throws IOException, InterruptedException {
    Optional<String> answer = side.process().readLine(beginning, limit);
    if (answer.isEmpty()) {
      failures.put(side.name(), "no answer" + side.trial().lastWords());
    }
    return answer;
  }
}
