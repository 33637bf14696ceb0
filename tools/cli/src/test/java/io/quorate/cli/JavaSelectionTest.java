package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The scripts' choice between a JDK and a newer JRE. */
final class JavaSelectionTest {
  @TempDir Path home;

  private void install(String name, int version, String... programs) throws IOException {
    Path bin = Files.createDirectories(home.resolve(".jdks/" + name + "/bin"));
    Files.writeString(bin.resolveSibling("release"), "JAVA_VERSION=\"" + version + "\"\n");
    for (String program : programs) {
      Files.createSymbolicLink(bin.resolve(program), Command.javaProgram());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "quorate, none, jdk",
    "quorate, jre, jdk",
    "tools/cli/src/dist/bin/quorate, none, jre",
    "tools/cli/src/dist/bin/quorate, jdk, jdk"
  })
  void only_a_checkout_needs_a_compiler(String script, String javaHome, String selected)
      throws IOException {
    install("jdk", 998, "java", "javac");
    install("jre", 999, "java");

    String printed =
        Command.of(Path.of(System.getProperty("quorate.root"), script), "jdk")
            .environment(Map.of("HOME", home.toString(), "JAVA_HOME", home + "/.jdks/" + javaHome))
            .runSuccessfully();

    assertThat(printed).endsWith(home + "/.jdks/" + selected + "\n");
  }
}
