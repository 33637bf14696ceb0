package io.quorate.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a queued charge no longer passes for unsent once an earlier release has sent it. */
@Tag("long")
@Tag("compatibility")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class QueuedChargeTest {
  @TempDir Path directory;

  @Test
  void a_charge_that_has_only_waited_is_not_refunded_after_a_kill() throws Exception {
    assertThat(run(Release.current(), directory, "queue", true)).isEmpty();

    assertThat(run(Release.current(), directory, "cancel", true)).containsExactly("Undone");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_charge_that_an_earlier_release_sent_before_a_kill_is_refunded(boolean isExternalThere)
      throws Exception {
    List<Release> withExternalSteps = Release.firstAndLast("3661fcea", QueuedCharge.class);
    assertThat(withExternalSteps).isNotEmpty();

    for (Release earlier : withExternalSteps) {
      Path data = Files.createDirectory(directory.resolve(earlier.name()));
      assertThat(run(Release.current(), data, "queue", true)).isEmpty();
      assertThat(run(earlier, data, "send", isExternalThere)).containsExactly("charge");

      assertThat(run(Release.current(), data, "cancel", true))
          .as("after %s", earlier)
          .containsExactly("refund", "Undone");
    }
  }

  private static List<String> run(Release release, Path data, String mode, boolean isExternal)
      throws Exception {
    return ChildJvm.run(release, QueuedCharge.class, data, mode, isExternal)
        .lines()
        .filter(line -> line.matches("\\S+"))
        .toList();
  }
}
