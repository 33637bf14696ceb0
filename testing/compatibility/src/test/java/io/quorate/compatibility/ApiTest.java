package io.quorate.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Release;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the public API of today's jars with that of each earlier release. */
@Tag("long")
@Tag("compatibility")
final class ApiTest {
  static List<Release> releases() throws IOException, URISyntaxException {
    return Release.earlier(ApiTest.class);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void programs_written_against_an_earlier_release_still_compile_and_link(Release earlier)
      throws IOException {
    List<Path> released = earlier.jars();
    List<Path> current = PublishedJars.current();
    assertThat(released).isNotEmpty();

    assertThat(ApiComparison.breakingChanges(released, current)).isEmpty();
  }
}
