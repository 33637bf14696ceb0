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

/** Tests that the stored checksums of a client's own keys do not prevent a rollback. */
@Tag("long")
@Tag("compatibility")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class OwnKeyInDoubtTest {
  @Test
  void an_earlier_release_finishes_a_saga_that_waits_with_them(@TempDir Path directory)
      throws Exception {
    List<Release> releases = Release.firstAndLast("7b13c0da", OwnKeyInDoubt.class);
    assertThat(releases).isNotEmpty();

    for (Release earlier : releases) {
      Path data = Files.createDirectory(directory.resolve(earlier.name()));
      ChildJvm.run(Release.current(), OwnKeyInDoubt.class, data, "500");

      assertThat(ChildJvm.run(earlier, OwnKeyInDoubt.class, data, "200").lines())
          .as("rollback to %s", earlier)
          .contains("Done");
    }
  }
}
