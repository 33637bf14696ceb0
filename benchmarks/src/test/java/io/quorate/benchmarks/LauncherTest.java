package io.quorate.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.harness.Command;
import io.quorate.harness.Command.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The help and error messages of the {@code ./quorate} script match those of the Java programs. */
final class LauncherTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Pattern OPTION = Pattern.compile("(?<![\\w-])--[a-z][a-z-]*");

  /** Runs the script without a JDK, so that neither a build nor a program can run. */
  private static Result quorate(String... arguments) throws IOException {
    return Command.of("bash", ROOT.resolve("quorate"), List.of(arguments))
        .environment(Map.of("PATH", "/usr/bin:/bin", "JAVA_HOME", "/nonexistent"))
        .run();
  }

  @Test
  void script_prints_the_same_bench_help_as_the_java_program() throws Exception {
    Result help = new Result(0, CommandLine.USAGE.help());
    assertThat(quorate("bench", "--help")).isEqualTo(help);
    assertThat(quorate("bench", "saga", "--help")).isEqualTo(help);
    assertThat(quorate("bench")).isEqualTo(help);
  }

  @Test
  void unknown_benchmark_is_rejected_with_the_message_of_the_program() throws Exception {
    for (String name : List.of("nothing", "--quick")) {
      String message = catchThrowable(() -> CommandLine.parse(List.of(name))).getMessage();
      assertThat(quorate("bench", name))
          .isEqualTo(
              new Result(2, "quorate bench: " + message + "; usage: quorate bench --help\n"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "raft,    raft/src/main/java/io/quorate/raft/RecoverTool.java"
        + " raft/src/main/java/io/quorate/raft/RestoreTool.java"
        + " raft/src/main/java/io/quorate/raft/operator/OperatorTool.java",
    "wal,     core/src/main/java/io/quorate/core/wal/WalTool.java",
    "txlog,   core/src/main/java/io/quorate/core/tx/log/file/TransactionLogTool.java",
    "tx,      twopc/src/main/java/io/quorate/twopc/InDoubtTool.java",
    "history, testing/testkit/src/main/java/io/quorate/testkit/linearizability/CheckHistory.java",
    "sim,     testing/raft-sim/src/main/java/io/quorate/raftsim/internal/tool/Simulate.java",
    "soak,    testing/raft-sim/src/main/java/io/quorate/raftsim/internal/tool/Soak.java"
        + " testing/saga-soak/src/main/java/io/quorate/sagasoak/SoakSaga.java",
    "demo,    demo/src/main/java/io/quorate/demo/Options.java"
  })
  void help_of_a_command_names_the_options_that_its_program_takes(String command, String sources)
      throws Exception {
    Result help = quorate(command, "--help");
    assertThat(help.exitCode()).isZero();
    assertThat(help.output()).startsWith("usage: quorate " + command);
    StringBuilder code = new StringBuilder();
    for (String source : sources.split(" ")) {
      // Strip block comments, because they mention options of other programs.
      code.append(Files.readString(ROOT.resolve(source)).replaceAll("(?s)/\\*.*?\\*/", ""));
    }
    assertThat(options(help.output())).isEqualTo(options(code.toString()));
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
    assertThat(quorate("dance").output())
        .isEqualTo("quorate: dance: unknown command; usage: quorate --help\n");
  }
}
