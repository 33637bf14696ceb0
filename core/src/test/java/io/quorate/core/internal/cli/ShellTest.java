package io.quorate.core.internal.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShellTest {
  @Test
  void an_ordinary_path_needs_no_quotes() {
    assertThat(Shell.quote("/var/lib/shop-1/tx_log.d")).isEqualTo("/var/lib/shop-1/tx_log.d");
  }

  @EnabledOnOs({OS.LINUX, OS.MAC})
  @ParameterizedTest
  @ValueSource(
      strings = {"", "/my data", "/Ann's log", "/$HOME", "/a;b", "/*", "~", "a\\b", "a\nb"})
  void a_shell_reads_the_text_as_one_unchanged_word(String text) throws IOException {
    Process shell = new ProcessBuilder("sh", "-c", "printf '[%s]' " + Shell.quote(text)).start();
    assertThat(new String(shell.getInputStream().readAllBytes(), UTF_8))
        .isEqualTo("[" + text + "]");
  }
}
