package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.Command.Result;
import io.quorate.harness.Installed;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The participants of {@code examples/polyglot} pass {@code quorate participant check}. */
@Tag("extended")
@Timeout(300)
final class PolyglotTest {
  private static final Path EXAMPLE =
      Path.of(System.getProperty("quorate.root"), "examples", "polyglot");

  @TempDir Path build;

  private void assertConforms(Command program) throws Exception {
    try (ChildProcess participant = program.with(0, 10).logTo(build.resolve("log")).start()) {
      String line = participant.awaitReady("listening on ");
      String url = line.substring(line.indexOf("http://"));
      Result result =
          ParticipantToolTest.run(
              List.of(
                  "check",
                  url,
                  "--effects=" + url + "/effects",
                  "--payload=1",
                  "--refused-payload=11",
                  "--require-receipts",
                  "--timeout=100"));

      assertThat(result.output()).doesNotContain("skip").contains("15 passed, 0 failed");
    }
  }

  @Test
  void the_java_participant_conforms() throws Exception {
    Path source = EXAMPLE.resolve("java/Participant.java");
    assertConforms(Command.of(Command.javaProgram(), Command.SHORT_LIVED, source));
  }

  @Test
  void the_go_participant_conforms() throws Exception {
    Path program = build.resolve("participant");
    Installed.command("go", "build", "-buildvcs=false", "-o", program, ".")
        .in(EXAMPLE.resolve("go"))
        .runSuccessfully();
    assertConforms(Command.of(program));
  }

  @Test
  void the_go_participant_passes_its_unit_tests() throws Exception {
    assertThat(Installed.command("go", "test", ".").in(EXAMPLE.resolve("go")).run().output())
        .startsWith("ok");
  }

  @Test
  void the_rust_participant_conforms() throws Exception {
    Installed.command("cargo", "build", "--offline", "--locked", "--target-dir", build)
        .in(EXAMPLE.resolve("rust"))
        .runSuccessfully();
    assertConforms(Command.of(build.resolve("debug/participant")));
  }
}
