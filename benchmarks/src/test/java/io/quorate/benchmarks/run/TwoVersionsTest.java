package io.quorate.benchmarks.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.benchmarks.kit.Load;
import io.quorate.benchmarks.subjects.QuorateWal;
import io.quorate.harness.ProcessGroup;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the comparison of two Quorate versions, in which each Quorate subject runs twice: on the
 * current build, and on the jars of the other version.
 */
@Timeout(300)
@Tag("extended")
final class TwoVersionsTest {
  @TempDir Path work;

  @Test
  void corrupt_class_in_the_other_version_fails_only_the_subject_that_loads_it() throws Exception {
    Path jar = work.resolve("quorate-core-0.jar");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
      out.putNextEntry(new JarEntry("io/quorate/core/wal/WriteAheadLog.class"));
      out.write(new byte[8]);
    }
    Map<String, String> pause = Map.of("micros", "500");
    List<SubjectSpec> subjects =
        List.of(
            SubjectSpec.ours("Quorate log", QuorateWal.class, Map.of()),
            SubjectSpec.ours("floor", TrialSubjects.Pause.class, pause),
            SubjectSpec.ours("Quorate pause", TrialSubjects.Pause.class, pause));
    Benchmark pairs =
        new Benchmark("smoke", "title", "units", subjects, List.of(), List.of())
            .against(List.of(jar), Benchmark.Figure.THROUGHPUT);
    Load load = Load.platform(1);
    Duration measurementTime = Duration.ofMillis(20);
    SideBySide.Measured measured;
    try (ProcessGroup processes = ProcessGroup.guarded()) {
      measured =
          new SideBySide(
                  new Forks(new ClassPaths(work), processes),
                  work,
                  new PrintStream(OutputStream.nullOutputStream()))
              .run(pairs, new Schedule(3, 0, List.of(load), Duration.ZERO, measurementTime));
      assertThat(processes.running()).isZero();
    }
    assertThat(measured.failures()).containsOnlyKeys("Quorate log, other jars");
    assertThat(measured.failures().get("Quorate log, other jars")).contains("ClassFormatError");
    assertThat(measured.samples())
        .containsOnlyKeys("Quorate log", "Quorate pause", "Quorate pause, other jars");
    assertThat(measured.samples().values())
        .allSatisfy(byLoad -> assertThat(byLoad.get(load)).hasSize(3));
  }
}
