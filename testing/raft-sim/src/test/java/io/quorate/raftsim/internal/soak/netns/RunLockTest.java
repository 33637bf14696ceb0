package io.quorate.raftsim.internal.soak.netns;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("repeat")
final class RunLockTest {
  @TempDir Path folder;

  /**
   * A process that simulates another run: it takes a lock file, prints its name, and waits to be
   * killed.
   */
  static final class OtherRun {
    private OtherRun() {}

    public static void main(String[] arguments) throws IOException {
      // The object must stay reachable: a garbage collection would release its lock.
      try (RunLock runLock = RunLock.make(Path.of(arguments[0]))) {
        System.out.println(runLock.name());
        System.in.read();
      }
    }
  }

  private List<String> swept() throws IOException {
    List<String> dead = new ArrayList<>();
    RunLock.sweep(folder, dead::add);
    return dead;
  }

  @Test
  void a_run_is_cleaned_up_only_after_its_process_has_exited() throws Exception {
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                OtherRun.class.getName(),
                folder.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (BufferedReader output = other.inputReader(US_ASCII)) {
      String name = output.readLine();
      assertThat(name).startsWith("quorate-soak-" + other.pid() + "-");
      assertThat(swept()).isEmpty();
      other.destroyForcibly().waitFor();
      assertThat(swept()).containsExactly(name);
      assertThat(folder).isEmptyDirectory();
    } finally {
      other.destroyForcibly();
    }
  }

  @Test
  void unrelated_files_are_not_deleted() throws IOException {
    Files.createFile(folder.resolve("quorate-soak-mine.lock"));
    Files.createFile(folder.resolve("other-1-00000000.lock"));
    assertThat(swept()).isEmpty();
    assertThat(folder).isDirectoryContaining("glob:**quorate-soak-mine.lock");
  }

  @Test
  void a_run_does_not_clean_up_its_own_resources() throws IOException {
    try (RunLock runLock = RunLock.make(folder)) {
      assertThat(swept()).isEmpty();
      assertThat(folder.resolve(runLock.name() + ".lock")).exists();
    }
    assertThat(folder).isEmptyDirectory();
  }
}
