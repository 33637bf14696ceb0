package io.quorate.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Release;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Flyway and Liquibase reject a migration whose checksum has changed, so a schema change needs a
 * new script.
 */
@Tag("long")
@Tag("compatibility")
final class SqlScriptsTest {
  /** No script is ever removed, so the last release has those of all releases. */
  @Test
  void released_scripts_keep_their_bytes() throws Exception {
    Release last = Release.last(SqlScriptsTest.class);
    Map<String, byte[]> released = scripts(last.jars());
    Map<String, byte[]> current = scripts(PublishedJars.current());

    assertThat(released.keySet())
        .isNotEmpty()
        .filteredOn(name -> !Arrays.equals(released.get(name), current.get(name)))
        .as("scripts of %s that were edited or removed", last)
        .isEmpty();
  }

  private static Map<String, byte[]> scripts(List<Path> jars) throws IOException {
    Map<String, byte[]> scripts = new TreeMap<>();
    for (Path jar : jars) {
      try (var zip = new ZipFile(jar.toFile())) {
        for (var entry : zip.stream().filter(each -> each.getName().endsWith(".sql")).toList()) {
          scripts.put(entry.getName(), zip.getInputStream(entry).readAllBytes());
        }
      }
    }
    return scripts;
  }
}
