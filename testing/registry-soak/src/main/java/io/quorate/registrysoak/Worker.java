package io.quorate.registrysoak;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A process of this soak. It answers each line of its input with a line of figures, and ends with
 * its input: so none outlives this process.
 */
final class Worker implements AutoCloseable {
  private final Process process;
  private final BufferedReader answers;
  private final BufferedWriter questions;

  private Worker(Process process) {
    this.process = process;
    answers = process.inputReader(UTF_8);
    questions = process.outputWriter(UTF_8);
  }

  /**
   * Starts one, and waits until it is ready.
   *
   * @param log gets its errors
   */
  static Worker start(Class<?> main, Path log, Object... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx768m",
                "-Dslf4j.internal.verbosity=ERROR",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
    for (Object each : arguments) {
      command.add(each.toString());
    }
    Worker worker =
        new Worker(
            new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start());
    worker.answer();
    return worker;
  }

  private String answer() throws IOException {
    String line = answers.readLine();
    if (line == null) {
      throw new IOException("process " + process.pid() + " has ended");
    }
    return line;
  }

  /** Figures, by name. */
  record Report(Map<String, Long> figures) {
    long of(String name) {
      return figures.getOrDefault(name, 0L);
    }
  }

  /** Asks for its figures. */
  Report report() throws IOException {
    questions.write("report\n");
    questions.flush();
    Map<String, Long> figures = new TreeMap<>();
    for (String each : answer().split(" ")) {
      String[] parts = each.split("=", 2);
      figures.put(parts[0], Long.parseLong(parts[1]));
    }
    return new Report(figures);
  }

  /** The part of the process itself: prints figures when it is asked, until its input ends. */
  static void serve(Figures figures) throws IOException {
    System.out.println("ready");
    BufferedReader questions = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    while (questions.readLine() != null) {
      List<String> words = new ArrayList<>();
      figures.now().forEach((name, value) -> words.add(name + "=" + value));
      System.out.println(String.join(" ", words));
    }
    Runtime.getRuntime().halt(0);
  }

  /** What a process tells of itself. */
  interface Figures {
    Map<String, Long> now();
  }

  void kill() {
    process.destroyForcibly();
    process.onExit().join();
  }

  void suspend() throws IOException {
    signal(process.pid(), "STOP");
  }

  void resume() throws IOException {
    signal(process.pid(), "CONT");
  }

  static void signal(long pid, String name) throws IOException {
    int status =
        new ProcessBuilder("kill", "-" + name, "" + pid).start().onExit().join().exitValue();
    if (status != 0) {
      throw new IOException("kill -%s %d: exit code %d".formatted(name, pid, status));
    }
  }

  @Override
  public void close() {
    kill();
  }
}
