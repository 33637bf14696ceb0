package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Command;
import io.quorate.harness.Command.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** All commands behave alike. Each case starts a JVM, because the tools end theirs. */
@Timeout(300)
@Tag("extended")
final class QuorateTest {
  @TempDir Path directory;

  private Result quorate(String line) throws IOException {
    return Command.java(
            Quorate.class,
            Command.SHORT_LIVED,
            "-Dslf4j.provider=org.slf4j.simple.SimpleServiceProvider",
            "-Dslf4j.internal.verbosity=ERROR")
        .with(List.of(line.split(" ")))
        .in(directory)
        .run();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "demo",
        "etcd",
        "etcd restore",
        "gateway",
        "registry",
        "raft status",
        "raft recover",
        "raft restore",
        "raft lost",
        "wal",
        "txlog",
        "tx",
        "console",
        "inventory check",
        "participant check",
        "history check",
        "sim raft",
        "sim etcd",
        "sim saga",
        "sim tcc",
        "sim twopc",
        "soak raft",
        "soak registry"
      })
  void every_command_has_help_and_rejects_an_unknown_option_in_one_line(String command)
      throws IOException {
    String topic = command.split(" ")[0];
    Result help = quorate(command + " --help");
    assertThat(help.exitCode()).isZero();
    assertThat(help.output()).startsWith("usage: quorate " + topic);

    Result mistake = quorate(command + " --no-such=secret");
    assertThat(mistake.exitCode()).isEqualTo(2);
    assertThat(mistake.output())
        .matches(
            "quorate %1$s[ a-z]*: --no-such: unknown option; usage: quorate %1$s --help\\n"
                .formatted(topic));
    assertThat(directory).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          dance                      | quorate: dance: unknown command
          bench saga                 | quorate: bench: only with ./quorate in a checkout
          docs build                 | quorate: docs: only with ./quorate in a checkout
          lab saga                   | quorate: lab: only with ./quorate in a checkout
          sim                        | quorate sim: command: missing (expected: one of raft, etcd, saga, tcc, twopc)
          sim raft --seeds           | quorate sim raft: --seeds: missing (expected: a value)
          demo --orders              | quorate demo: --orders: missing (expected: a value)
          sim raft --seed=x          | quorate sim raft: --seed: x (expected: a whole number)
          demo --seed=x              | quorate demo: --seed: x (expected: a whole number)
          sim raft --first=x         | quorate sim raft: --first: x (expected: one of true, false)
          demo --keep=x              | quorate demo: --keep: x (expected: one of true, false)
          soak raft now              | quorate soak raft: now: unexpected argument
          soak registry now          | quorate soak registry: now: unexpected argument
          gateway                    | quorate gateway: --config: missing (expected: a value)
          registry --namespace=a lst | quorate registry: 'lst' (expected: a command of --help)
          """)
  void both_parsers_word_a_mistake_alike(String line, String message) throws IOException {
    Result mistake = quorate(line);
    assertThat(mistake.exitCode()).isEqualTo(2);
    assertThat(mistake.output()).startsWith(message + "; usage: ").hasLineCount(1);
  }

  @Test
  void help_names_a_command_or_all_of_them() throws IOException {
    assertThat(quorate("help wal").output()).startsWith("usage: quorate wal");
    assertThat(quorate("--help").output())
        .startsWith("usage: quorate COMMAND")
        .contains("sim raft|etcd", "sim saga|tcc|twopc");
  }
}
