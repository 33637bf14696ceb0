package io.quorate.demo;

import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs the demo as a child process and captures its output. */
final class DemoProcess implements AutoCloseable {
  /** The bit for SIGINT (signal 2) in a signal mask, whose lowest bit is signal 1. */
  private static final long SIGINT_BIT = 1 << 1;

  private final ChildProcess process;
  private final List<String> lines = new ArrayList<>();

  private DemoProcess(ChildProcess process) {
    this.process = process;
  }

  /** Starts the demo, which stores its data in {@code demo/target/runs} under {@code root}. */
  static DemoProcess demo(Path root, String... options) throws IOException {
    return new DemoProcess(
        Command.java(
                Demo.class,
                Command.SHORT_LIVED,
                "-Dquorate.root=" + root,
                "-Dslf4j.internal.verbosity=ERROR")
            .with(List.of(options))
            .start());
  }

  /** Reads on until a line contains {@code text}; fails with all output if none does. */
  String awaitLine(String text) throws InterruptedException {
    do {
      lines.add(
          process
              .readLine()
              .orElseThrow(() -> new AssertionError("no \"" + text + "\" in:\n" + output())));
    } while (!lines.getLast().contains(text));
    return lines.getLast();
  }

  /** Reads to the end, and returns the exit code. */
  int awaitExit() throws InterruptedException {
    lines.addAll(process.remainingLines());
    return process.awaitExit();
  }

  String output() {
    return String.join("\n", lines);
  }

  void signal(String name) throws IOException {
    process.signal(name);
  }

  /**
   * Returns whether this JVM was started with SIGINT ignored, as a shell's background jobs are.
   * Child JVMs inherit that setting. Always false on systems other than Linux.
   */
  static boolean inheritsIgnoredInterrupts() throws IOException {
    Path status = Path.of("/proc/self/status");
    if (!Files.isReadable(status)) {
      return false;
    }
    for (String line : Files.readAllLines(status)) {
      if (line.startsWith("SigIgn:")) {
        long mask = Long.parseUnsignedLong(line.substring("SigIgn:".length()).strip(), 16);
        return (mask & SIGINT_BIT) != 0;
      }
    }
    return false;
  }

  void kill() {
    process.kill();
  }

  /**
   * Returns all processes that the demo started: its descendants, and the PostgreSQL daemon, which
   * is identified by the data directory in its command line.
   */
  List<ProcessHandle> processes(Path root) {
    return Stream.concat(
            process.handle().descendants(),
            ProcessHandle.allProcesses()
                .filter(other ->
                    other.info().commandLine().orElse("").contains(root.toString())
                        && other.pid() != process.pid()))
        .distinct()
        .toList();
  }

  @Override
  public void close() {
    process.close();
  }
}
