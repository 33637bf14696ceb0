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

/** Makes measured processes. */
public final class Forks {
  /**
   * The same for every subject: a heap with room for cached Raft logs, no file that the JVM itself
   * maps in /tmp, and four threads to compile on any machine, as two cores would have two and warm
   * up longer.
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
   * Runs one process to its end. It is killed when it takes longer than its task can need.
   *
   * @param prefix a command to run it under, for example a tracer; usually empty
   * @param log receives the output of the process
   */
  public ForkOutcome run(
      List<String> prefix, SubjectSpec.Home home, ForkSpec spec, Path log, Duration limit)
      throws IOException, InterruptedException {
    try (ChildProcess process = processes.start(command(home, spec, log).under(prefix))) {
      if (!process.awaitExit(limit)) {
        return new ForkOutcome.Failed("no end after " + limit + tail(log));
      }
      List<String> lines = process.remainingLines();
      if (process.awaitExit() != 0 || !lines.contains(ForkMain.DONE)) {
        return new ForkOutcome.Failed("exit " + process.awaitExit() + tail(log));
      }
      return new ForkOutcome.Finished();
    }
  }

  /** Starts a process that measures on request; see {@link ForkMain}. */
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

  /** What the process said last, less the frames of stack traces. */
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
