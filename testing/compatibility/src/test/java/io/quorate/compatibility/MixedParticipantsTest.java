package io.quorate.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Release;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that a coordinator of an earlier release can call a participant of the current release, and
 * the reverse, with steps that do not check receipts.
 */
@Tag("long")
@Tag("compatibility")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class MixedParticipantsTest {
  @TempDir Path directory;

  static List<Release> releases() throws Exception {
    return Release.firstAndLast("8bbf46f1", MixedParticipants.class);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void mixing_releases_changes_neither_outcomes_nor_effects(Release earlier) throws Exception {
    List<String> before = run("before", earlier, earlier);

    assertThat(before)
        .hasSize(9)
        .startsWith("Done", "Undone", "Done", "Undone", "Done", "Undone", "Done", "Undone");
    assertThat(run("new-participant", earlier, Release.current())).isEqualTo(before);
    assertThat(run("new-coordinator", Release.current(), earlier)).isEqualTo(before);
  }

  /** Returns the outcomes and the participant's effects, without the log lines between them. */
  private List<String> run(String name, Release coordinator, Release participant) throws Exception {
    String output =
        ChildJvm.run(
            participant, MixedParticipants.class, directory.resolve(name), coordinator.classPath());
    return output.lines().filter(line -> line.matches("\\w+|\\[fine#.*")).toList();
  }
}
