package io.quorate.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Command;
import io.quorate.harness.Command.Result;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The generator in {@code tools/notices}, run on a small Maven repository. */
@Tag("extended")
@Timeout(300)
final class NoticesTest {
  @TempDir Path directory;

  private Path write(String name, String text) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  private static String license(String name) {
    return "<licenses><license><name>" + name + "</name></license></licenses>";
  }

  /** Installs a pom and a jar with one entry, and returns the jar's path. */
  private String jar(String artifact, String pom, String entry) throws IOException {
    String name = "com/example/%1$s/1/%1$s-1".formatted(artifact);
    write(name + ".pom", "<project>" + pom + "</project>");
    Path jar = directory.resolve(name + ".jar");
    try (var zip = new ZipOutputStream(Files.newOutputStream(jar))) {
      zip.putNextEntry(new ZipEntry(entry));
      zip.write(("terms of " + artifact).getBytes(UTF_8));
    }
    return jar.toString();
  }

  private Result generate(String list, String... jars) throws IOException {
    return Command.java(System.getProperty("java.class.path"), "../notices/Notices.java")
        .with(
            write("list", list),
            directory,
            String.join(File.pathSeparator, jars),
            directory.resolve("out"))
        .run();
  }

  @Test
  void a_license_comes_from_the_jar_or_a_parent_pom_or_the_list() throws IOException {
    write("licenses/Apache-2.0.txt", "Apache terms");
    write("licenses/listed.txt", "listed terms");
    Path stale = write("out/licenses/removed.txt", "of an earlier build");
    jar("parent", license("The Apache License, Version 2.0"), "A.class");
    String parent =
        "<groupId>com.example</groupId><artifactId>parent</artifactId><version>1</version>";

    Result result =
        generate(
            "listed.license=MPL-2.0\nlist*.texts=listed\nlisted.source=tag v{version}",
            jar("own", "", "META-INF/LICENSE"),
            jar("listed", "", "License.class"),
            jar("child", "<parent>" + parent + "</parent>", "NOTICE"));

    assertThat(result.exitCode()).as(result.output()).isZero();
    assertThat(directory.resolve("out/THIRD-PARTY.txt"))
        .content()
        .endsWith(
            """
            lib/child-1.jar
              License: The Apache License, Version 2.0
              Text: licenses/child-1/NOTICE
              Text: licenses/Apache-2.0.txt

            lib/listed-1.jar
              License: MPL-2.0
              Source: tag v1
              Text: licenses/listed.txt

            lib/own-1.jar
              License: see the text
              Text: licenses/own-1/META-INF/LICENSE
            """);
    assertThat(directory.resolve("out/licenses/own-1/META-INF/LICENSE")).hasContent("terms of own");
    assertThat(directory.resolve("out/licenses/listed.txt")).hasContent("listed terms");
    assertThat(stale).doesNotExist();
  }

  @Test
  void it_fails_for_each_jar_without_a_license_or_its_text_or_a_required_source()
      throws IOException {
    Result result =
        generate(
            "",
            jar("unknown", "", "META-INF/NOTICE"),
            jar("mit", license("MIT"), "A.class"),
            jar("copyleft", license("LGPL-2.1"), "LICENSE"));

    assertThat(result.exitCode()).isOne();
    assertThat(result.output())
        .contains(
            "unknown-1.jar: unknown license",
            "add unknown.texts to " + directory.resolve("list"),
            "mit-1.jar: no text for [MIT]",
            "copyleft-1.jar: no source location for [LGPL-2.1]");
  }
}
