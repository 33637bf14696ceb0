package io.quorate.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Finds the current build's jar of each artifact in the BOM. It searches the class path, so this
 * module must depend on all of them.
 */
final class PublishedJars {
  private PublishedJars() {}

  static List<Path> current() throws IOException {
    String bom = Files.readString(Path.of(System.getProperty("quorate.root"), "tools/bom/pom.xml"));
    List<Path> jars =
        Release.current().jars().stream()
            .filter(jar -> bom.contains(">" + jar.getFileName().toString().split("-\\d")[0] + "<"))
            .toList();
    assertThat(jars)
        .as("the current build's jars; run Maven's verify phase to create them")
        .isNotEmpty();
    return jars;
  }
}
