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

/** Plays every trap with every subject, one after the other, each on new databases. */
public final class SafetyRun {
  /** How long an application may take to close before it is killed, unless a run says otherwise. */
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
   * @param work for what subjects keep; what they say is left there, in a file each
   * @param progress gets a line for each transfer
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

  /** Plays. What cannot be tried here is in the result, with the reason. */
  public List<Finding> run(List<SubjectSpec> subjects, List<Trap> traps)
      throws IOException, InterruptedException, SQLException {
    List<Finding> findings = new ArrayList<>();
    for (Trap trap : traps) {
      for (SubjectSpec subject : subjects) {
        Finding finding = play(trap, subject);
        progress.printf("%s, %s: %s%n", trap, subject.name(), finding.verdict());
        findings.add(finding);
      }
    }
    return findings;
  }

  private Finding play(Trap trap, SubjectSpec subject)
      throws IOException, InterruptedException, SQLException {
    if (trap.second() != Trap.Second.MARIADB) {
      return play(trap, subject, null);
    }
    if (MySql.Product.MARIADB.find().isEmpty()) {
      return new Finding(
          subject.name(),
          trap.name(),
          Finding.Verdict.SKIPPED,
          "there is no MariaDB server on this machine (expected: mariadbd, on the path)");
    }
    try (MySql mariadb = MySql.start(MySql.Product.MARIADB, work.resolve("mariadb"))) {
      return play(trap, subject, mariadb);
    }
  }

  private Finding play(Trap trap, SubjectSpec subject, @Nullable MySql mariadb)
      throws IOException, InterruptedException, SQLException {
    Path directory = WorkDirectory.emptied(work.resolve("trial"));
    Path log = work.resolve(trap.name() + "-" + subject.name().replaceAll("\\W+", "-") + ".log");
    Files.deleteIfExists(log);
    Database first = postgres.create(FIRST);
    Database second = postgres.create(SECOND);
    try (FaultProxy wire = new FaultProxy(mariadb == null ? postgres.port() : mariadb.port());
        PostgresServer replica =
            trap == Trap.FAILOVER ? PostgresServer.start(work.resolve("replica")) : null;
        Stage stage =
            new Stage(
                subject,
                place ->
                    TransferProcess.start(classPaths, processes, subject, directory, place, log),
                postgres,
                withReplica(place(trap, wire, first, second, directory, mariadb), replica))) {
      return stage.finding(trap, new FaultScript(stage, stopMax).play(trap));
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

  private Stage.Place place(
      Trap trap,
      FaultProxy wire,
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
      return new Stage.Place(
          wire,
          first,
          mariadb.product().url(SECOND, wire.port()),
          bank,
          Bank.mariadb(mariadb.product().url(SECOND, mariadb.port()), first.user()));
    }
    Database seen =
        new Database(
            through(wire, first) + (trap == Trap.AUTOSAVE ? "&autosave=always" : ""),
            first.user(),
            first.serverPid());
    if (trap.second() == Trap.Second.POSTGRES) {
      return new Stage.Place(
          wire, seen, through(wire, second), bank, Bank.postgres(second.url(), second.user()));
    }
    // The process that opens the file serves the others, so that it can be read meanwhile.
    String file = "jdbc:h2:" + directory.resolve("bank") + ";AUTO_SERVER=TRUE";
    return new Stage.Place(wire, seen, file, bank, Bank.h2(file, first.user()));
  }

  private static Stage.Place withReplica(Stage.Place place, @Nullable PostgresServer replica)
      throws SQLException {
    return replica == null
        ? place
        : new Stage.Place(
            place.wire(),
            place.seenFirst(),
            place.seenSecond(),
            Bank.replica(replica.create(FIRST)),
            Bank.replica(replica.create(SECOND)));
  }

  private String through(FaultProxy wire, Database database) {
    return database.url().replace(":" + postgres.port() + "/", ":" + wire.port() + "/");
  }
}
