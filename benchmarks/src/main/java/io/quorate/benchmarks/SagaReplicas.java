package io.quorate.benchmarks;

import io.quorate.benchmarks.run.Benchmark;
import io.quorate.benchmarks.run.SubjectSpec;
import io.quorate.benchmarks.subjects.QuorateSaga;
import io.quorate.saga.Durability;
import io.quorate.saga.SagaCoordinator;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The subjects that use {@code SagaCoordinator.share}, which only {@code --against} measures. */
final class SagaReplicas {
  private SagaReplicas() {}

  /**
   * Adds the subjects to the saga benchmark, or reports to {@code progress} that the jars cannot
   * run them. Returns any other benchmark unchanged.
   */
  static Benchmark addTo(Benchmark benchmark, List<Path> jars, PrintStream progress)
      throws IOException {
    if (!benchmark.name().equals("saga")) {
      return benchmark;
    }
    if (!haveShare(jars)) {
      progress.println("skipping share: the other jars have no SagaCoordinator.share");
      return benchmark;
    }
    List<SubjectSpec> subjects = new ArrayList<>(benchmark.subjects());
    for (Durability durability : List.of(Durability.EVERY_STEP, Durability.START_DURABLE)) {
      subjects.add(
          SubjectSpec.ours(
                  "Quorate, JDBC log, share, " + durability,
                  QuorateSaga.class,
                  Map.of(QuorateSaga.DURABILITY, durability.name(), QuorateSaga.SHARE, "true"))
              .onPostgres());
    }
    return new Benchmark(
        benchmark.name(),
        benchmark.title(),
        benchmark.unit(),
        subjects,
        benchmark.comparisons(),
        benchmark.full(),
        benchmark.quick(),
        benchmark.notEqual());
  }

  private static boolean haveShare(List<Path> jars) throws IOException {
    List<URL> path = new ArrayList<>();
    for (Path jar : jars) {
      path.add(jar.toUri().toURL());
    }
    // As in the measured process, this class path supplies whatever the jars do not contain.
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      path.add(Path.of(entry).toUri().toURL());
    }
    try (URLClassLoader loader =
        new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      return Stream.of(loader.loadClass(SagaCoordinator.class.getName()).getMethods())
          .anyMatch(method -> method.getName().equals("share"));
    } catch (ClassNotFoundException | LinkageError unusable) {
      throw new IOException(
          "cannot load SagaCoordinator from the other jars: " + unusable, unusable);
    }
  }
}
