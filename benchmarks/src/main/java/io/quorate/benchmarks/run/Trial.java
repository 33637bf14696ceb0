package io.quorate.benchmarks.run;

import io.quorate.benchmarks.kit.Banks;
import io.quorate.benchmarks.kit.Database;
import io.quorate.benchmarks.kit.ForkSpec;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.WorkDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The resources of one measured process: an empty directory and, if needed, empty databases. */
public final class Trial implements AutoCloseable {
  private static final String SECOND_DATABASE_SUFFIX = "_2";

  private final String name;
  private final Forks forks;
  private final SubjectSpec subject;
  private final Path directory;
  private final Path log;
  private final List<DatabaseServer> servers;
  private final @Nullable Database database;
  private final Map<String, String> options;

  private Trial(
      String name,
      Forks forks,
      SubjectSpec subject,
      Path directory,
      Path log,
      List<DatabaseServer> servers,
      @Nullable Database database,
      Map<String, String> options) {
    this.name = name;
    this.forks = forks;
    this.subject = subject;
    this.directory = directory;
    this.log = log;
    this.servers = servers;
    this.database = database;
    this.options = options;
  }

  /**
   * Creates the directory and the databases. Their names are fixed, so only one such trial can be
   * open per {@code work} directory and server.
   *
   * @param server the server of all its databases; may be {@code null} if the subject needs none
   */
  public static Trial open(
      Forks forks, SubjectSpec subject, Path work, @Nullable DatabaseServer server)
      throws IOException, SQLException {
    if (server == null && subject.database()) {
      throw new IllegalStateException(
          subject.name() + " needs a database, but no server is running");
    }
    return open(
        "trial",
        forks,
        subject,
        work,
        server == null ? List.of() : Collections.nCopies(subject.databases(), server));
  }

  /**
   * Opens one of several concurrent trials, whose directory and databases have the given name.
   *
   * @param servers the server of each database
   */
  static Trial open(
      String name, Forks forks, SubjectSpec subject, Path work, List<DatabaseServer> servers)
      throws IOException, SQLException {
    Path directory = WorkDirectory.emptied(work.resolve(name));
    Path log = work.resolve(name + ".log");
    WorkDirectory.delete(log);
    if (servers.isEmpty()) {
      return new Trial(name, forks, subject, directory, log, servers, null, subject.options());
    }
    Database database = servers.getFirst().create(name);
    Map<String, String> options = new HashMap<>(subject.options());
    if (servers.size() > 1) {
      Database second = servers.getLast().create(name + SECOND_DATABASE_SUFFIX);
      options.put(Banks.SECOND, second.url());
      database = database.countingServerOf(second);
    }
    return new Trial(name, forks, subject, directory, log, servers, database, options);
  }

  /** Runs the subject's process to completion. */
  public ForkOutcome run(List<String> prefix, ForkSpec.Task task, Duration timeout)
      throws IOException, InterruptedException {
    return forks.run(prefix, subject.home(), spec(task), log, timeout);
  }

  /** Starts the subject's process, which then waits for measurement requests. */
  ChildProcess takeTurns(ForkSpec.Measure task) throws IOException {
    return forks.takeTurns(subject.home(), spec(task), log);
  }

  ForkSpec spec(ForkSpec.Task task) {
    return new ForkSpec(subject.className(), options, directory, database, task);
  }

  /** Returns the last lines of the process's log. */
  String logTail() throws IOException {
    return Forks.tail(log);
  }

  /** Returns the counters of this trial's server, after waiting for the process to disconnect. */
  public PostgresServer.Counters counters(PostgresServer postgres) throws SQLException {
    return postgres.countersAfterDisconnect(
        subject.databases() > 1 ? List.of(name, name + SECOND_DATABASE_SUFFIX) : List.of(name));
  }

  @Override
  public void close() throws IOException, SQLException {
    if (!servers.isEmpty()) {
      servers.getFirst().drop(name);
    }
    if (servers.size() > 1) {
      servers.getLast().drop(name + SECOND_DATABASE_SUFFIX);
    }
    WorkDirectory.delete(directory);
  }
}
