package io.quorate.demo;

import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The demo as a process of its own, as a person starts it. */
final class Launched implements AutoCloseable {
  /** Signal 2 in a mask that starts with signal 1. */
  private static final long SIGINT_BIT = 1 << 1;

  private final ChildProcess process;
  private final List<String> read = new ArrayList<>();

  private Launched(ChildProcess process) {
    this.process = process;
  }

  /**
   * @param root where its data go: below {@code demo/target/runs}
   */
  static Launched demo(Path root, String... options) throws IOException {
    return new Launched(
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
      read.add(
          process
              .readLine()
              .orElseThrow(() -> new AssertionError("no \"" + text + "\" in:\n" + output())));
    } while (!read.getLast().contains(text));
    return read.getLast();
  }

  /** Reads to the end, and returns the exit code. */
  int awaitEnd() throws InterruptedException {
    read.addAll(process.remainingLines());
    return process.awaitExit();
  }

  String output() {
    return String.join("\n", read);
  }

  void signal(String name) throws IOException {
    process.signal(name);
  }

  /**
   * Whether this JVM was started with SIGINT ignored, as shells start background jobs: its children
   * then are too, and no JVM undoes that. Known on Linux only.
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
   * All processes that came from this one: its children, and the database server, which belongs to
   * nobody and is known by its folder.
   */
  List<ProcessHandle> family(Path root) {
    return Stream.concat(
            process.handle().descendants(),
            ProcessHandle.allProcesses()
                .filter(
                    other ->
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
