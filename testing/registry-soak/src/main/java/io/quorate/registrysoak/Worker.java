package io.quorate.registrysoak;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A process of this soak. It answers each line of its input with a line of figures, and ends with
 * its input: so none outlives this process.
 */
final class Worker implements AutoCloseable {
  private static final String READY = "ready";
  private static final String FIGURES = "figures ";
  private static final Duration REPORT_MAX = Duration.ofMinutes(5);

  private final ChildProcess process;

  private Worker(ChildProcess process) {
    this.process = process;
  }

  /**
   * Starts one, and waits until it is ready.
   *
   * @param log receives its output
   */
  static Worker start(Class<?> main, Path log, Object... arguments)
      throws IOException, InterruptedException {
    ChildProcess process =
        Command.java(main, "-Xmx768m", "-Dslf4j.internal.verbosity=ERROR")
            .with(arguments)
            .logTo(log)
            .start();
    process.awaitReady(READY);
    return new Worker(process);
  }

  /** Figures, by name. */
  record Report(Map<String, Long> figures) {
    long of(String name) {
      return figures.getOrDefault(name, 0L);
    }
  }

  /** Asks for its figures. */
  Report report() throws IOException, InterruptedException {
    process.send("report");
    String line =
        process
            .readLine(FIGURES, REPORT_MAX)
            .orElseThrow(() -> new IOException("process " + process.pid() + " has not reported"));
    Map<String, Long> figures = new TreeMap<>();
    for (String each : line.split(" ")) {
      String[] parts = each.split("=", 2);
      figures.put(parts[0], Long.parseLong(parts[1]));
    }
    return new Report(figures);
  }

  /** The part of the process itself: prints figures when it is asked, until its input ends. */
  static void serve(Figures figures) throws IOException {
    System.out.println(READY);
    BufferedReader questions = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    while (questions.readLine() != null) {
      List<String> words = new ArrayList<>();
      figures.now().forEach((name, value) -> words.add(name + "=" + value));
      System.out.println(FIGURES + String.join(" ", words));
    }
    Runtime.getRuntime().halt(0);
  }

  /** What a process tells of itself. */
  interface Figures {
    Map<String, Long> now();
  }

  void kill() {
    process.close();
  }

  void suspend() throws IOException {
    process.signal("STOP");
  }

  void resume() throws IOException {
    process.signal("CONT");
  }

  @Override
  public void close() {
    kill();
  }
}
