package io.quorate.benchmarks;

import static java.util.Objects.requireNonNull;

import io.quorate.benchmarks.discovery.Contenders;
import io.quorate.benchmarks.discovery.DiscoveryPlan;
import io.quorate.benchmarks.discovery.DiscoveryReport;
import io.quorate.benchmarks.discovery.DiscoveryRun;
import io.quorate.benchmarks.discovery.InstalledEtcd;
import io.quorate.benchmarks.failover.FailoverReport;
import io.quorate.benchmarks.failover.FailoverRun;
import io.quorate.benchmarks.forces.ForceCount;
import io.quorate.benchmarks.jmh.JmhCommand;
import io.quorate.benchmarks.jmh.JmhRuns;
import io.quorate.benchmarks.overload.CallCost;
import io.quorate.benchmarks.overload.Scenario;
import io.quorate.benchmarks.overload.ScenarioReport;
import io.quorate.benchmarks.overload.ScenarioRun;
import io.quorate.benchmarks.overload.TimeLine;
import io.quorate.benchmarks.report.Conditions;
import io.quorate.benchmarks.report.Machine;
import io.quorate.benchmarks.report.Ratio;
import io.quorate.benchmarks.report.Report;
import io.quorate.benchmarks.report.ReportFile;
import io.quorate.benchmarks.report.ReportTable;
import io.quorate.benchmarks.run.Benchmark;
import io.quorate.benchmarks.run.ClassPaths;
import io.quorate.benchmarks.run.Forks;
import io.quorate.benchmarks.run.PostgresServer;
import io.quorate.benchmarks.run.Schedule;
import io.quorate.benchmarks.run.SideBySide;
import io.quorate.benchmarks.run.SubjectSpec;
import io.quorate.benchmarks.safety.Finding;
import io.quorate.benchmarks.safety.SafetyReport;
import io.quorate.benchmarks.safety.SafetyRun;
import io.quorate.benchmarks.safety.Trap;
import io.quorate.benchmarks.subjects.GatewayNeeds;
import io.quorate.benchmarks.subjects.GatewayProcess;
import io.quorate.harness.MySql;
import io.quorate.harness.ProcessGroup;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URISyntaxException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.openjdk.jmh.runner.ProfilersFailedException;

/**
 * The command {@code bench}. Exits with 0 if every subject (a library configuration or baseline)
 * was measured, with 1 if one failed, and with 2 if the arguments are invalid. {@code txsafety} and
 * {@code txfailover} exit with 0 when Quorate kept every transaction atomic.
 */
public final class Bench {
  private static final int EXIT_FAILED = 1;

  private static final int ROUNDS = 5;
  private static final int IDLE_WAIT_SECONDS = 60;
  private static final int KILLS = 20;
  private static final int KILLS_QUICK = 2;

  /** The units of work in the shorter of the two runs that {@link ForceCount} compares. */
  private static final long COUNT_FEW = 200;

  private static final long COUNT_MANY = 700;

  private final Path home;
  private final PrintStream out;
  private final PrintStream progress;

  private Bench(Path home, PrintStream out, PrintStream progress) {
    this.home = home;
    this.out = out;
    this.progress = progress;
  }

  /** Runs the command; {@code --help} describes the arguments. */
  public static void main(String[] arguments) throws Exception {
    CommandLine command;
    try {
      command = CommandLine.parse(List.of(arguments));
    } catch (IllegalArgumentException wrong) {
      System.exit(CommandLine.USAGE.reject(wrong, System.err));
      return;
    }
    boolean complete = new Bench(home(), System.out, System.err).execute(command);
    System.exit(complete ? 0 : EXIT_FAILED);
  }

  /** Returns this module's directory, which is two levels above both its classes and its jar. */
  private static Path home() throws URISyntaxException {
    Path classes = Path.of(Bench.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    return classes.resolve("../..").normalize();
  }

  private boolean execute(CommandLine command) throws Exception {
    return switch (command) {
      case CommandLine.Help() -> {
        out.print(CommandLine.USAGE.help());
        yield true;
      }
      case CommandLine.Pages() -> {
        ResultPages pages = new ResultPages(home);
        List<String> objections = pages.objections();
        if (!objections.isEmpty()) {
          objections.forEach(why -> progress.println("bench pages: " + why));
          yield false;
        }
        List<Path> changed = new ArrayList<>(pages.regenerate());
        changed.addAll(pages.redraw());
        changed.forEach(page -> out.println("written: " + page));
        out.print(changed.isEmpty() ? "the pages are already up to date\n" : "");
        yield true;
      }
      case CommandLine.Run run -> runExclusively(run);
    };
  }

  /** Holds a file lock, because concurrent runs would compete for CPUs and share directories. */
  private boolean runExclusively(CommandLine.Run run) throws Exception {
    Path file = workDirectory("lock").resolve("lock");
    try (FileChannel channel =
            FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = channel.tryLock()) {
      if (lock == null) {
        progress.println("bench: already running in this checkout (expected: one at a time)");
        return false;
      }
      return switch (run) {
        case CommandLine.Measurement measurement -> publish(measure(measurement));
        case CommandLine.Jmh(List<String> arguments, boolean quick) ->
            runJmh(JmhCommand.parse(arguments), quick);
        case CommandLine.Discovery(boolean quick) -> publish(discover(quick));
        case CommandLine.Resilience(boolean quick, boolean pictures) ->
            publish(measureResilience(quick, pictures));
        case CommandLine.Safety safety -> injectFaults();
        case CommandLine.Failover(boolean quick) -> failOver(quick);
      };
    }
  }

  private boolean runJmh(JmhCommand command, boolean quick) throws Exception {
    Path work = workDirectory("jmh");
    try {
      return command.printListing()
          || publish(JmhRuns.run(command, quick, work, Machine.here(work), now()));
    } catch (ProfilersFailedException unavailable) {
      progress.println("bench jmh: " + unavailable.getCause());
      return false;
    }
  }

  private Report measure(CommandLine.Measurement measurement) throws Exception {
    return switch (measurement) {
      case CommandLine.HotPaths(boolean quick) -> {
        Path work = workDirectory("jmh");
        double busy = awaitIdle(!quick);
        yield JmhRuns.hotPaths(quick, work, Machine.here(work), now())
            .under(new Conditions(busy, 0, false));
      }
      case CommandLine.Compare(Benchmark all, boolean quick, Selection selection) ->
          compare(
              selection.of(all),
              quick,
              selection,
              all.equals(Gateways.BENCHMARK) && selection.loads().isEmpty());
      case CommandLine.Against(
              Benchmark all,
              boolean quick,
              Selection selection,
              List<Path> jars) ->
          compare(selection.against(all, jars), quick, selection, false);
      case CommandLine.Scenario(SagaScenario scenario, boolean quick, List<Path> jars) ->
          runScenario(scenario, quick, jars);
      case CommandLine.CountForces(Benchmark selected) -> countForces(selected);
    };
  }

  /**
   * Measures the subjects side by side, skipping those whose gateway or MySQL server is not
   * installed. If {@code withGatewayNeeds} is set, also measures the gateways' startup cost and
   * memory use.
   */
  private Report compare(
      Benchmark requested, boolean quick, Selection selection, boolean withGatewayNeeds)
      throws Exception {
    Benchmark installed = Gateways.runnable(requested, GatewayProcess::missingProgram);
    Benchmark benchmark =
        MySql.Product.MYSQL.find().isPresent()
            ? installed
            : installed.skipping(
                each -> each.site() == SubjectSpec.Site.MYSQL, "MySQL is not installed");
    benchmark.notEqual().stream()
        .filter(note -> note.startsWith("Skipped"))
        .forEach(progress::println);
    if (benchmark.subjects().isEmpty()) {
      throw new IOException("subjects: all skipped (expected: at least one that can run)");
    }
    if (benchmark.name().startsWith(Gateways.BENCHMARK.name())) {
      GatewayProcess.build();
    }
    Schedule schedule = selection.schedule(benchmark, quick);
    double busy = awaitIdle(!quick && Catalog.named(benchmark.name()).isPresent());
    Report report =
        sideBySide(benchmark, quick, busy, schedule.turns(), run -> run.run(benchmark, schedule));
    return withGatewayNeeds
        ? GatewayNeeds.added(report, benchmark, workDirectory(benchmark.name()), progress)
            .under(requireNonNull(report.conditions()))
        : report;
  }

  private Report runScenario(SagaScenario scenario, boolean quick, List<Path> jars)
      throws Exception {
    Benchmark own = scenario.benchmark(quick);
    Benchmark benchmark = jars.isEmpty() ? own : own.alsoAgainst(jars);
    Schedule schedule = Selection.DEFAULT.schedule(benchmark, quick);
    boolean takesTurns = scenario != SagaScenario.HOT_KEY;
    return sideBySide(
        benchmark,
        quick,
        awaitIdle(!quick),
        takesTurns ? schedule.turns() : 0,
        run -> takesTurns ? run.run(benchmark, schedule) : run.runOnceEach(benchmark));
  }

  private interface Method {
    SideBySide.Measured measure(SideBySide run) throws Exception;
  }

  private Report sideBySide(
      Benchmark benchmark, boolean quick, double busy, int turns, Method method) throws Exception {
    Path work = workDirectory(benchmark.name());
    Machine machine = Machine.here(work);
    try (ProcessGroup processes = ProcessGroup.guarded()) {
      SideBySide.Measured measured =
          method.measure(
              new SideBySide(new Forks(new ClassPaths(home), processes), work, progress));
      for (String service : measured.services()) {
        machine = machine.with(service);
      }
      return Report.of(benchmark, quick, machine, now(), measured)
          .under(new Conditions(busy, turns, measured.compilationSettled()));
    }
  }

  /**
   * Returns the CPU utilization in percent. If the result of the run is to be published, first
   * waits up to {@value #IDLE_WAIT_SECONDS} seconds for the machine to become idle.
   */
  private double awaitIdle(boolean toPublish) throws IOException {
    double busy = Conditions.awaitIdle(toPublish ? IDLE_WAIT_SECONDS : 1);
    progress.printf(Locale.ROOT, "CPUs busy before the run: %.0f %%%n", busy);
    return busy;
  }

  private Report countForces(Benchmark benchmark) throws Exception {
    Path work = workDirectory(benchmark.name());
    Machine machine = Machine.here(work);
    boolean needsServer = benchmark.subjects().stream().anyMatch(SubjectSpec::database);
    try (ProcessGroup processes = ProcessGroup.guarded();
        PostgresServer server =
            needsServer ? PostgresServer.start(work.resolve("postgres")) : null) {
      return new ForceCount(
              new Forks(new ClassPaths(home), processes), COUNT_FEW, COUNT_MANY, work, progress)
          .run(
              benchmark, server == null ? machine : machine.with(server.describe()), now(), server);
    }
  }

  private Report discover(boolean quick) throws Exception {
    Path work = workDirectory(DiscoveryReport.NAME);
    Machine machine = Machine.here(work).with(InstalledEtcd.version());
    ClassPaths classPaths = new ClassPaths(home);
    try (ProcessGroup processes = ProcessGroup.guarded()) {
      DiscoveryRun.Measured measured =
          new DiscoveryRun(classPaths, processes, work, progress)
              .run(
                  Contenders.all(classPaths, processes),
                  quick ? DiscoveryPlan.QUICK : DiscoveryPlan.FULL);
      String ours = Contenders.subjects().getFirst().name();
      return DiscoveryReport.of(ours, quick, machine, now(), measured);
    }
  }

  private Report measureResilience(boolean quick, boolean pictures) throws Exception {
    Machine machine = Machine.here(workDirectory(ScenarioReport.NAME));
    int rounds = quick ? 1 : ROUNDS;
    progress.println("measuring a policy's overhead per call");
    Ratio cost = CallCost.measured(rounds);
    Map<Scenario, Map<String, List<TimeLine>>> measured = new ScenarioRun(progress).run(rounds);
    if (pictures) {
      for (Path file : ScenarioReport.draw(home.resolve("../resilience/pictures"), measured)) {
        out.println("chart written: " + file.normalize());
      }
    }
    return ScenarioReport.of(quick, machine, now(), cost, measured);
  }

  /**
   * Runs every fault scenario ({@link Trap}) against each transaction manager. Reports all
   * atomicity violations, but returns {@code false} only if Quorate caused one.
   */
  private boolean injectFaults() throws Exception {
    Path work = workDirectory(CommandLine.Safety.NAME);
    Machine idle = Machine.here(work);
    try (ProcessGroup processes = ProcessGroup.guarded();
        PostgresServer server = PostgresServer.start(work.resolve("postgres"))) {
      Machine machine = idle.with(server.describe());
      List<Finding> findings =
          new SafetyRun(new ClassPaths(home), processes, server, work, progress, SafetyRun.STOP_MAX)
              .run(Transactions.FAULT_SUBJECTS, List.of(Trap.values()));
      SafetyReport report = SafetyReport.of(machine, now(), findings);
      out.print(report.table());
      Path file = ReportFile.write(home.resolve("results"), report.name(), report);
      out.printf("%nwritten to %s%n", file);
      return report.isSafe(Transactions.FAULT_SUBJECTS.getFirst().name());
    }
  }

  private boolean failOver(boolean quick) throws Exception {
    Path work = workDirectory(FailoverReport.NAME);
    Machine idle = Machine.here(work);
    try (ProcessGroup processes = ProcessGroup.guarded();
        PostgresServer server = PostgresServer.start(work.resolve("postgres"))) {
      FailoverReport report =
          new FailoverRun(processes, server, work, progress)
              .run(quick ? KILLS_QUICK : KILLS, idle.with(server.describe()), now());
      out.print(report.table());
      String name = ReportFile.name(report.name(), quick);
      out.printf("%nwritten to %s%n", ReportFile.write(home.resolve("results"), name, report));
      return report.isSafe();
    }
  }

  /** Returns the current time in whole seconds, for the date of a report. */
  private static Instant now() {
    return InstantSource.system().instant().truncatedTo(ChronoUnit.SECONDS);
  }

  private Path workDirectory(String name) throws IOException {
    return Files.createDirectories(home.resolve("target").resolve("bench").resolve(name));
  }

  /** Prints the report, writes its result file, and returns whether all subjects succeeded. */
  private boolean publish(Report report) throws IOException {
    out.print(ReportTable.of(report));
    Path file = ReportFile.write(home.resolve("results"), report);
    out.printf("%nwritten to %s%n", file);
    return report.failures().isEmpty();
  }
}
