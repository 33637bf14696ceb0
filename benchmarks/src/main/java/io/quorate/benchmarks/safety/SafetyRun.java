package io.quorate.benchmarks.safety;

import io.quorate.benchmarks.kit.Database;
import io.quorate.benchmarks.run.ClassPaths;
import io.quorate.benchmarks.run.PostgresServer;
import io.quorate.benchmarks.run.SubjectSpec;
import io.quorate.harness.MySql;
import io.quorate.harness.ProcessGroup;
import io.quorate.harness.WorkDirectory;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs every fault scenario ({@link Trap}) against every subject, sequentially and on fresh
 * databases.
 */
public final class SafetyRun {
  /** The default time that an application may take to shut down before it is killed. */
  public static final Duration STOP_MAX = Duration.ofSeconds(30);

  static final String FIRST = "first_bank";
  private static final String SECOND = "second_bank";

  private final ClassPaths classPaths;
  private final ProcessGroup processes;
  private final PostgresServer postgres;
  private final Path work;
  private final PrintStream progress;
  private final Duration stopMax;

  /**
   * @param work the directory for the subjects' data, in which each test leaves a log file
   * @param progress receives a line for each transfer
   * @param stopMax how long an application may take to close before it is killed
   */
  public SafetyRun(
      ClassPaths classPaths,
      ProcessGroup processes,
      PostgresServer postgres,
      Path work,
      PrintStream progress,
      Duration stopMax) {
    this.classPaths = classPaths;
    this.processes = processes;
    this.postgres = postgres;
    this.work = work;
    this.progress = progress;
    this.stopMax = stopMax;
  }

  /**
   * Runs the scenarios. Those that cannot run on this machine are reported as skipped, with the
   * reason.
   */
  public List<Finding> run(List<SubjectSpec> subjects, List<Trap> traps)
      throws IOException, InterruptedException, SQLException {
    List<Finding> findings = new ArrayList<>();
    for (Trap trap : traps) {
      for (SubjectSpec subject : subjects) {
        Finding finding = runScenario(trap, subject);
        progress.printf("%s, %s: %s%n", trap, subject.name(), finding.verdict());
        findings.add(finding);
      }
    }
    return findings;
  }

  private Finding runScenario(Trap trap, SubjectSpec subject)
      throws IOException, InterruptedException, SQLException {
    if (trap.second() != Trap.Second.MARIADB) {
      return runScenario(trap, subject, null);
    }
    if (MySql.Product.MARIADB.find().isEmpty()) {
      return new Finding(
          subject.name(),
          trap.name(),
          Finding.Verdict.SKIPPED,
          "there is no MariaDB server on this machine (expected: mariadbd, on the path)");
    }
    try (MySql mariadb = MySql.start(MySql.Product.MARIADB, work.resolve("mariadb"))) {
      return runScenario(trap, subject, mariadb);
    }
  }

  private Finding runScenario(Trap trap, SubjectSpec subject, @Nullable MySql mariadb)
      throws IOException, InterruptedException, SQLException {
    Path directory = WorkDirectory.emptied(work.resolve("trial"));
    Path log = work.resolve(trap.name() + "-" + subject.name().replaceAll("\\W+", "-") + ".log");
    Files.deleteIfExists(log);
    Database first = postgres.create(FIRST);
    Database second = postgres.create(SECOND);
    try (FaultProxy proxy = new FaultProxy(mariadb == null ? postgres.port() : mariadb.port());
        PostgresServer replica =
            trap == Trap.FAILOVER ? PostgresServer.start(work.resolve("replica")) : null;
        FaultFixture fixture =
            new FaultFixture(
                subject,
                topology ->
                    TransferProcess.start(classPaths, processes, subject, directory, topology, log),
                postgres,
                withReplica(topology(trap, proxy, first, second, directory, mariadb), replica))) {
      return fixture.finding(trap, new FaultScript(fixture, stopMax).runScenario(trap));
    } catch (InterruptedException interrupted) {
      throw interrupted;
    } catch (Exception failed) {
      return new Finding(
          subject.name(), trap.name(), Finding.Verdict.FAILED, failed + ", see " + log);
    } finally {
      postgres.drop(FIRST);
      postgres.drop(SECOND);
      WorkDirectory.delete(directory);
    }
  }

  private FaultFixture.Topology topology(
      Trap trap,
      FaultProxy proxy,
      Database first,
      Database second,
      Path directory,
      @Nullable MySql mariadb)
      throws SQLException {
    Bank bank = Bank.postgres(first.url(), first.user());
    if (mariadb != null) {
      mariadb.create(SECOND);
      mariadb.execute("create user " + first.user());
      mariadb.execute("grant all on *.* to " + first.user());
      return new FaultFixture.Topology(
          proxy,
          first,
          mariadb.product().url(SECOND, proxy.port()),
          bank,
          Bank.mariadb(mariadb.product().url(SECOND, mariadb.port()), first.user()));
    }
    Database proxied =
        new Database(
            proxiedUrl(proxy, first) + (trap == Trap.AUTOSAVE ? "&autosave=always" : ""),
            first.user(),
            first.serverPids());
    if (trap.second() == Trap.Second.POSTGRES) {
      return new FaultFixture.Topology(
          proxy,
          proxied,
          proxiedUrl(proxy, second),
          bank,
          Bank.postgres(second.url(), second.user()));
    }
    // AUTO_SERVER lets this process read the database while the application has its file open.
    String file = "jdbc:h2:" + directory.resolve("bank") + ";AUTO_SERVER=TRUE";
    return new FaultFixture.Topology(proxy, proxied, file, bank, Bank.h2(file, first.user()));
  }

  private static FaultFixture.Topology withReplica(
      FaultFixture.Topology topology, @Nullable PostgresServer replica) throws SQLException {
    return replica == null
        ? topology
        : new FaultFixture.Topology(
            topology.proxy(),
            topology.firstForApplication(),
            topology.secondForApplication(),
            Bank.replica(replica.create(FIRST)),
            Bank.replica(replica.create(SECOND)));
  }

  private String proxiedUrl(FaultProxy proxy, Database database) {
    return database.url().replace(":" + postgres.port() + "/", ":" + proxy.port() + "/");
  }
}
