package io.quorate.core.wal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class WalCorruptExceptionTest {
  @Test
  void the_suggested_command_quotes_the_directory() {
    assertThat(new WalCorruptException("/my data", List.of()))
        .hasMessageStartingWith("/my data: cannot read")
        .hasMessageContaining("./quorate wal verify '/my data' (WalTool)");
  }
}
