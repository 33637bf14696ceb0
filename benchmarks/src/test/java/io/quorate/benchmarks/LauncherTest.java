package io.quorate.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code ./quorate} answers by itself is what the programs behind it would answer. */
@Timeout(30)
final class LauncherTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Pattern OPTION = Pattern.compile("(?<![\\w-])--[a-z][a-z-]*");

  private record Answer(int exitCode, String text) {}

  /** Without a JDK, so that neither a build nor a program can run. */
  private static Answer quorate(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("bash", ROOT.resolve("quorate").toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("PATH", "/usr/bin:/bin");
    builder.environment().put("JAVA_HOME", "/nonexistent");
    Process process = builder.start();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Answer(process.waitFor(), text);
  }

  @Test
  void help_of_bench_is_that_of_the_program() throws Exception {
    assertThat(quorate("bench", "--help")).isEqualTo(new Answer(0, CommandLine.help()));
    assertThat(quorate("bench", "saga", "--help").text()).isEqualTo(CommandLine.help());
    assertThat(quorate("bench")).isEqualTo(new Answer(0, CommandLine.help()));
  }

  @Test
  void unknown_benchmark_is_refused_in_the_words_of_the_program() throws Exception {
    for (String name : List.of("nothing", "--quick")) {
      Answer answer = quorate("bench", name);
      assertThat(answer.exitCode()).isEqualTo(2);
      assertThatThrownBy(() -> CommandLine.parse(List.of(name)))
          .hasMessage(answer.text().stripTrailing());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "raft,    raft/src/main/java/io/quorate/raft/RecoverTool.java"
        + " raft/src/main/java/io/quorate/raft/operator/OperatorTool.java",
    "wal,     core/src/main/java/io/quorate/core/wal/WalTool.java",
    "txlog,   core/src/main/java/io/quorate/core/tx/log/file/TransactionLogTool.java",
    "tx,      twopc/src/main/java/io/quorate/twopc/InDoubtTool.java",
    "history, testing/testkit/src/main/java/io/quorate/testkit/linearizability/CheckHistory.java",
    "sim,     testing/raft-sim/src/main/java/io/quorate/raftsim/Simulate.java",
    "soak,    testing/raft-sim/src/main/java/io/quorate/raftsim/soak/Soak.java",
    "demo,    demo/src/main/java/io/quorate/demo/Options.java"
  })
  void help_of_a_command_names_the_options_that_its_program_takes(String command, String sources)
      throws Exception {
    Answer help = quorate(command, "--help");
    assertThat(help.exitCode()).isZero();
    assertThat(help.text()).startsWith("usage: ./quorate " + command);
    StringBuilder code = new StringBuilder();
    for (String source : sources.split(" ")) {
      // Comments name options of other programs.
      code.append(Files.readString(ROOT.resolve(source)).replaceAll("(?s)/\\*.*?\\*/", ""));
    }
    assertThat(options(help.text())).isEqualTo(options(code.toString()));
  }

  private static List<String> options(String text) {
    return OPTION
        .matcher(text)
        .results()
        .map(MatchResult::group)
        .filter(option -> !option.equals("--help"))
        .distinct()
        .sorted()
        .toList();
  }

  @Test
  void unknown_command_is_refused() throws Exception {
    assertThat(quorate("dance", "--help").exitCode()).isEqualTo(2);
    assertThat(quorate("dance").text())
        .isEqualTo("quorate: unknown command: dance (expected: one of ./quorate --help)\n");
  }
}
