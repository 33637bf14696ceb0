package io.quorate.benchmarks.run;

import io.quorate.benchmarks.kit.ForkMain;
import io.quorate.benchmarks.kit.ForkSpec;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Starts the JVMs in which subjects are measured. The memory and CPU time of the command itself are
 * therefore not included in any result. Every child process has a timeout. It also watches a pipe
 * to the command, so it exits even if the command is killed.
 */
public final class Forks {
  /**
   * The flags of every subject: a heap large enough for cached Raft logs, no memory-mapped
   * statistics file in /tmp, and four JIT compiler threads, because the default of two on a
   * two-core machine prolongs the warm-up.
   */
  private static final List<String> JVM_FLAGS =
      List.of("-Xms1g", "-Xmx3g", "-XX:+UseG1GC", "-XX:-UsePerfData", "-XX:CICompilerCount=4");

  private static final int LOG_LINES_SHOWN = 15;

  private final ClassPaths classPaths;
  private final ProcessGroup processes;

  public Forks(ClassPaths classPaths, ProcessGroup processes) {
    this.classPaths = classPaths;
    this.processes = processes;
  }

  /**
   * Runs one process to completion, or kills it after the timeout.
   *
   * @param prefix a command to run it under, for example a tracer; usually empty
   * @param log receives the output of the process
   */
  public ForkOutcome run(
      List<String> prefix, SubjectSpec.Home home, ForkSpec spec, Path log, Duration timeout)
      throws IOException, InterruptedException {
    try (ChildProcess process = processes.start(command(home, spec, log).under(prefix))) {
      if (!process.awaitExit(timeout)) {
        return new ForkOutcome.Failed("timed out after " + timeout + tail(log));
      }
      List<String> lines = process.remainingLines();
      if (process.awaitExit() != 0 || !lines.contains(ForkMain.DONE)) {
        return new ForkOutcome.Failed("exit " + process.awaitExit() + tail(log));
      }
      return new ForkOutcome.Finished();
    }
  }

  /**
   * Starts a process that runs one short measurement (a turn) per request; see {@link ForkMain}.
   */
  ChildProcess takeTurns(SubjectSpec.Home home, ForkSpec spec, Path log) throws IOException {
    return processes.start(command(home, spec, log));
  }

  private Command command(SubjectSpec.Home home, ForkSpec spec, Path log) throws IOException {
    return Command.java(classPaths.of(home), ForkMain.class.getName(), JVM_FLAGS)
        .with(spec.arguments())
        // Some subjects write to their working directory, whatever their configuration.
        .in(spec.directory())
        .logTo(log);
  }

  /** Returns the last lines of a process's log, without stack frames. */
  static String tail(Path log) throws IOException {
    if (!Files.exists(log)) {
      return "";
    }
    List<String> lines =
        Files.readAllLines(log).stream().filter(line -> !line.startsWith("\t")).toList();
    int from = Math.max(0, lines.size() - LOG_LINES_SHOWN);
    return ":\n    " + String.join("\n    ", lines.subList(from, lines.size()));
  }
}
