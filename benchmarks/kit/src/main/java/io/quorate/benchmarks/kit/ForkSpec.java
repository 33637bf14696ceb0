package io.quorate.benchmarks.kit;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a measured process, passed as command-line arguments.
 *
 * @param subject the class name of a {@link Subject}
 * @param options the options that select the subject's variant
 * @param directory an empty directory for the subject
 * @param database an empty database for the subject, or {@code null}
 * @param task the task to run
 */
public record ForkSpec(
    String subject,
    Map<String, String> options,
    Path directory,
    @Nullable Database database,
    Task task) {

  /** The task to run against a subject. */
  public sealed interface Task {
    /** Returns the maximum number of concurrent units of work. */
    int concurrencyMax();
  }

  /**
   * Runs one short measurement, called a turn, for each request of the parent; see {@link
   * ForkMain}.
   *
   * @param loads the loads to warm up with; the highest concurrency determines the size of
   *     connection pools
   * @param warmup how long each turn runs before the measurement starts
   * @param measured how long each turn is measured
   */
  public record Measure(List<Load> loads, Duration warmup, Duration measured) implements Task {
    public Measure {
      loads = List.copyOf(loads);
      if (loads.isEmpty()) {
        throw new IllegalArgumentException("loads: none (expected: at least one)");
      }
      requireNonNull(warmup, "warmup");
      requireNonNull(measured, "measured");
    }

    @Override
    public int concurrencyMax() {
      return mostConcurrent().inFlight();
    }

    /** Returns the first load with the highest concurrency. */
    Load mostConcurrent() {
      return loads.stream().max(Comparator.comparingInt(Load::inFlight)).orElseThrow();
    }
  }

  /** Runs {@code operations} units of work sequentially, while system calls are counted. */
  public record Count(long operations) implements Task {
    @Override
    public int concurrencyMax() {
      return 1;
    }
  }

  public ForkSpec {
    requireNonNull(subject, "subject");
    options = Map.copyOf(options);
    requireNonNull(directory, "directory");
    requireNonNull(task, "task");
  }

  SubjectContext context() {
    return new SubjectContext(directory, database, task.concurrencyMax(), options);
  }

  /** Returns this configuration as command-line arguments, which {@link #parse} reads. */
  public List<String> arguments() {
    List<String> arguments = new ArrayList<>();
    arguments.add("subject=" + subject);
    arguments.add("directory=" + directory);
    new TreeMap<>(options).forEach((key, value) -> arguments.add("option." + key + "=" + value));
    if (database != null) {
      arguments.add("database.url=" + database.url());
      arguments.add("database.user=" + database.user());
      arguments.add(
          "database.pid="
              + String.join(",", database.serverPids().stream().map(String::valueOf).toList()));
    }
    switch (task) {
      case Measure measure -> {
        arguments.add(
            "loads=" + String.join(",", measure.loads.stream().map(Load::toString).toList()));
        arguments.add("warmup=" + measure.warmup);
        arguments.add("measured=" + measure.measured);
      }
      case Count count -> arguments.add("count=" + count.operations);
    }
    return List.copyOf(arguments);
  }

  /**
   * Parses the output of {@link #arguments}.
   *
   * @throws IllegalArgumentException naming the argument that is missing or wrong
   */
  public static ForkSpec parse(List<String> arguments) {
    Map<String, String> options = new HashMap<>();
    Map<String, String> values = new HashMap<>();
    for (String argument : arguments) {
      int equals = argument.indexOf('=');
      if (equals < 1) {
        throw new IllegalArgumentException("argument: \"" + argument + "\" (expected: key=value)");
      }
      String key = argument.substring(0, equals);
      String value = argument.substring(equals + 1);
      if (key.startsWith("option.")) {
        options.put(key.substring("option.".length()), value);
      } else {
        values.put(key, value);
      }
    }
    Database database =
        values.containsKey("database.url")
            ? new Database(
                required(values, "database.url"),
                required(values, "database.user"),
                List.of(required(values, "database.pid").split(",")).stream()
                    .map(Long::valueOf)
                    .toList())
            : null;
    return new ForkSpec(
        required(values, "subject"),
        options,
        Path.of(required(values, "directory")),
        database,
        parseTask(values));
  }

  private static Task parseTask(Map<String, String> values) {
    if (values.containsKey("count")) {
      return new Count(Long.parseLong(required(values, "count")));
    }
    return new Measure(
        List.of(required(values, "loads").split(",")).stream().map(Load::parse).toList(),
        Duration.parse(required(values, "warmup")),
        Duration.parse(required(values, "measured")));
  }

  private static String required(Map<String, String> values, String key) {
    String value = values.get(key);
    if (value == null) {
      throw new IllegalArgumentException(key + ": missing (expected: " + key + "=value)");
    }
    return value;
  }
}
