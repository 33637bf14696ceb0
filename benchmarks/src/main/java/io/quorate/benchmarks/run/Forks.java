package io.quorate.benchmarks.run;

import io.quorate.benchmarks.kit.ForkMain;
import io.quorate.benchmarks.kit.ForkSpec;
import io.quorate.benchmarks.kit.Sample;
import io.quorate.benchmarks.kit.TurnsMain;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Makes measured processes. */
public final class Forks {
  /**
   * The same for every subject: a fixed heap, no file that the JVM itself maps in /tmp, and four
   * threads to compile on any machine, as two cores would have two and warm up longer.
   */
  private static final List<String> JVM_FLAGS =
      List.of("-Xms1g", "-Xmx1g", "-XX:+UseG1GC", "-XX:-UsePerfData", "-XX:CICompilerCount=4");

  /** Includes the warm-up of the servers that a subject starts. */
  private static final Duration OPENING_MAX = Duration.ofMinutes(4);

  private static final int LOG_LINES_SHOWN = 15;

  private final ClassPaths classPaths;
  private final LiveProcesses processes;

  public Forks(ClassPaths classPaths, LiveProcesses processes) {
    this.classPaths = classPaths;
    this.processes = processes;
  }

  /**
   * Runs one process to its end. It is killed when it takes longer than its task can need.
   *
   * @param prefix a command to run it under, for example a tracer; usually empty
   * @param log receives what the process prints on standard error
   */
  public ForkOutcome run(
      List<String> prefix, SubjectSpec.Home home, ForkSpec spec, Path log, Duration limit)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(prefix);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(arguments(ForkMain.class, home, spec));
    Process process =
        new ProcessBuilder(command)
            // Some write to where they are started, whatever they are told.
            .directory(spec.directory().toFile())
            .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    processes.add(process);
    try {
      List<String> lines = new ArrayList<>();
      Thread reader = Thread.ofVirtual().start(() -> readAll(process, lines));
      boolean ended = process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
      if (!ended) {
        LiveProcesses.kill(process);
      }
      reader.join();
      if (!ended) {
        return new ForkOutcome.Failed("no end after " + limit + tail(log));
      }
      if (process.exitValue() != 0 || !lines.contains(ForkMain.DONE)) {
        return new ForkOutcome.Failed("exit " + process.exitValue() + tail(log));
      }
      return new ForkOutcome.Finished(
          lines.stream()
              .filter(line -> line.startsWith(ForkMain.SAMPLE))
              .map(line -> Sample.decode(line.substring(ForkMain.SAMPLE.length())))
              .toList());
    } finally {
      processes.end(process);
    }
  }

  /** Starts a process that measures whenever it is told to; see {@link TurnsMain}. */
  OrderedProcess takeTurns(SubjectSpec.Home home, ForkSpec spec, Path log) throws IOException {
    return OrderedProcess.start(
        processes, arguments(TurnsMain.class, home, spec), spec.directory(), log);
  }

  private List<String> arguments(Class<?> main, SubjectSpec.Home home, ForkSpec spec)
      throws IOException {
    List<String> arguments = new ArrayList<>(JVM_FLAGS);
    arguments.addAll(List.of("-cp", classPaths.of(home), main.getName()));
    arguments.addAll(spec.arguments());
    return arguments;
  }

  /** The longest that measuring may take. */
  public static Duration limit(ForkSpec.Measure task) {
    Duration load = task.warmup().plus(task.measured()).multipliedBy(2);
    return OPENING_MAX
        .plus(task.firstWarmup().multipliedBy(2))
        .plus(load.multipliedBy(task.loads().size()));
  }

  private static void readAll(Process process, List<String> lines) {
    try (BufferedReader out = process.inputReader()) {
      out.lines().forEach(lines::add);
    } catch (IOException killed) {
      // Its exit status tells.
    }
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
