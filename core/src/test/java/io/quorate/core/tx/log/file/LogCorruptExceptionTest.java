package io.quorate.core.tx.log.file;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogCorruptExceptionTest {
  @Test
  void the_suggested_commands_quote_the_directory() {
    assertThat(new LogCorruptException("/my data", " at 8", "cannot decode", null))
        .hasMessage(
            "/my data at 8: cannot decode (the log is damaged); inspect it with ./quorate txlog"
                + " list '/my data' (TransactionLogTool) and ./quorate wal verify '/my data'"
                + " (WalTool), and restore a copy");
  }
}
