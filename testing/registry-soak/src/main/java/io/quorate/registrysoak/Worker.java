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
 * A child process of the soak test. It prints its metrics for each line on standard input, and
 * exits when that is closed, so it never outlives its parent.
 */
final class Worker implements AutoCloseable {
  private static final String READY = "ready";
  private static final String METRICS_PREFIX = "figures ";
  private static final Duration REPORT_MAX = Duration.ofMinutes(5);

  private final ChildProcess process;

  private Worker(ChildProcess process) {
    this.process = process;
  }

  /**
   * Starts a process, and waits until it is ready.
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

  /** The values of the metrics, by name. */
  record Report(Map<String, Long> metrics) {
    long of(String name) {
      return metrics.getOrDefault(name, 0L);
    }
  }

  /** Requests the process's current metrics. */
  Report report() throws IOException, InterruptedException {
    process.send("report");
    String line =
        process
            .readLine(METRICS_PREFIX, REPORT_MAX)
            .orElseThrow(() -> new IOException("process " + process.pid() + " has not reported"));
    Map<String, Long> metrics = new TreeMap<>();
    for (String each : line.split(" ")) {
      String[] parts = each.split("=", 2);
      metrics.put(parts[0], Long.parseLong(parts[1]));
    }
    return new Report(metrics);
  }

  /**
   * Runs in the child process, and prints its metrics on request until standard input is closed.
   */
  static void serve(MetricSource metrics) throws IOException {
    System.out.println(READY);
    BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    while (requests.readLine() != null) {
      List<String> words = new ArrayList<>();
      metrics.now().forEach((name, value) -> words.add(name + "=" + value));
      System.out.println(METRICS_PREFIX + String.join(" ", words));
    }
    Runtime.getRuntime().halt(0);
  }

  /** Supplies the metrics of a child process. */
  interface MetricSource {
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
