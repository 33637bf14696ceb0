package io.quorate.compatibility;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.compatibility.HelpText.Synopsis;
import io.quorate.harness.Command;
import io.quorate.harness.Ports;
import io.quorate.harness.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Passes the commands and flags of the last release's help texts to today's launcher and parsers.
 *
 * <p>Each command line ends with surplus operands, so that no command starts its work. The parsers
 * report only the first mistake and check operands last, so an error about the surplus shows that
 * all words before it were accepted.
 */
@Tag("long")
@Tag("compatibility")
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class CommandLineTest {
  private static final String SURPLUS = "surplus";

  private final Launcher launcher;

  CommandLineTest(@TempDir Path directory) throws IOException {
    launcher = Launcher.copyTo(directory);
  }

  /** Returns the help texts of the commands that match. */
  private static List<HelpText> help(String commands) throws Exception {
    List<HelpText> texts = new ArrayList<>();
    try (Stream<Path> files = Files.list(Release.lastFolder().resolve("help"))) {
      for (Path file : files.sorted().toList()) {
        if (file.getFileName().toString().matches(commands + "\\.txt")) {
          texts.add(new HelpText(Files.readString(file)));
        }
      }
    }
    return texts;
  }

  private static List<Synopsis> synopses(String commands) throws Exception {
    return help(commands).stream().flatMap(text -> text.synopses().stream()).distinct().toList();
  }

  private static List<String> terms(String command) throws Exception {
    return help(command).stream().flatMap(text -> text.terms().stream()).distinct().toList();
  }

  static List<Synopsis> commands() throws Exception {
    return synopses("(?!quorate|registry).*");
  }

  private String errorOf(String line) throws IOException {
    return launcher.run(line + (" " + SURPLUS).repeat(5)).output();
  }

  @ParameterizedTest
  @MethodSource("commands")
  void a_released_command_accepts_its_flags(Synopsis form) throws IOException {
    // The launcher would reject the surplus as the name of a benchmark before any flag is parsed.
    String command = form.command().equals("bench") ? "bench saga" : form.command();
    String line = command + " " + String.join(" ", form.flags());

    assertThat(errorOf(line)).as("quorate %s", line).contains(SURPLUS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "gone",
        "wal gone",
        "demo gone",
        "wal dump --gone=1",
        "wal verify --from=1",
        "raft members --wait",
        "demo --gone=1",
        "bench saga --gone=1",
        "docs build --port=1"
      })
  void an_unknown_command_or_flag_is_reported_instead_of_the_surplus(String line)
      throws IOException {
    assertThat(errorOf(line)).contains("usage: ").doesNotContain(SURPLUS);
  }

  @Test
  void the_commands_without_a_help_text_of_their_own_still_exist() throws Exception {
    assertThat(terms("quorate"))
        .isNotEmpty()
        .allSatisfy(command ->
            assertThat(launcher.run(command + " " + SURPLUS))
                .matches(result -> result.exitCode() == 0 || result.output().contains(SURPLUS)));
  }

  /**
   * These names are checked after the number of operands, but the error about a wrong one lists
   * them.
   */
  @Test
  void released_benchmarks_labs_and_demo_services_still_exist() throws Exception {
    var bench =
        Command.java(
            Release.current().classPath(), "io.quorate.benchmarks.Bench", Command.SHORT_LIVED);
    for (var result : List.of(launcher.run("bench " + SURPLUS), bench.with(SURPLUS).run())) {
      assertThat(result.output().split("\\W+")).containsAll(terms("bench"));
    }
    assertThat(launcher.run("lab " + SURPLUS).output().split("\\W+")).containsAll(terms("lab"));
    assertThat(launcher.run("demo serve " + SURPLUS).output())
        .contains(
            synopses("demo").stream()
                .map(Synopsis::command)
                .filter(command -> command.startsWith("demo serve "))
                .map(command -> command.split(" ")[2])
                .toList());
  }

  /**
   * This tool reports surplus operands like an unknown command, so its commands run, against a port
   * that refuses connections.
   */
  @Test
  void the_registry_tool_accepts_its_released_commands_and_flags() throws Exception {
    List<Synopsis> forms = synopses("registry");
    String etcd = " --etcd=http://127.0.0.1:" + Ports.reserve();
    String flags =
        forms.stream().flatMap(form -> form.flags().stream()).distinct().collect(joining(" "));
    assertThat(errorOf("registry list " + flags + etcd + " --last"))
        .contains("--last: unknown option");

    String unknown = "expected: a command";
    assertThat(errorOf("registry" + etcd)).contains(unknown);
    assertThat(forms)
        .isNotEmpty()
        .allSatisfy(form ->
            assertThat(launcher.run(form.command() + " /".repeat(form.operands()) + etcd).output())
                .contains("registry: ")
                .doesNotContain(unknown));
  }
}
