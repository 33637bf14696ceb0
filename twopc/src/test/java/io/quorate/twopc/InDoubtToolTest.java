package io.quorate.twopc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.harness.Postgres;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** Tests the command line tool for in-doubt transactions. */
@Timeout(300)
@Tag("integration")
class InDoubtToolTest {
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  private int run(String... arguments) {
    PrintStream to = new PrintStream(output, true, UTF_8);
    return InDoubtTool.run(arguments, to, to);
  }

  @Test
  void a_directory_without_a_log_is_rejected_and_stays_empty(@TempDir Path empty) throws Exception {
    String at = "a=" + Postgres.shared().newDatabase().getURL();
    for (String command : List.of("list", "finish")) {
      assertThat(run(command, empty.toString(), "shop", at)).isEqualTo(InDoubtTool.USAGE);
    }
    assertThat(output.toString(UTF_8)).contains("a directory that contains a log");
    assertThat(empty).isEmptyDirectory();
  }

  @Test
  void lists_and_resolves_in_doubt_branches(@TempDir Path log) throws Exception {
    PGSimpleDataSource bank = Postgres.shared().newDatabase();
    String url = bank.getURL();
    String at = "a=" + url + (url.contains("?") ? "&" : "?") + "user=postgres";
    Sql.execute(bank, "create table entry (id int primary key)");
    FileTransactionLog.open(log).close();
    try (Connection connection = bank.getConnection()) {
      connection.setAutoCommit(false);
      Sql.execute(connection, "insert into entry values (1)");
      Sql.execute(connection, "prepare transaction 'quorate:shop.1.8:a'");
    }

    assertThat(run("list", log.toString(), "shop", at))
        .as(output.toString(UTF_8))
        .isEqualTo(InDoubtTool.IN_DOUBT);
    assertThat(output.toString(UTF_8))
        .contains("a quorate:shop.1.8:a since=")
        .contains("rolls back");
    assertThat(run("list", log.toString(), "other", at)).isEqualTo(InDoubtTool.CLEAR);
    assertThat(log).isDirectoryNotContaining("glob:**/identity-*");
    FileTransactionLog held = FileTransactionLog.open(log);
    assertThat(run("finish", log.toString(), "shop", at)).isEqualTo(InDoubtTool.USAGE);
    held.close();
    output.reset();
    // The tool acquires epoch 1, the branch's own epoch, but has no such transaction in flight.
    assertThat(run("finish", log.toString(), "shop", at)).isEqualTo(InDoubtTool.CLEAR);
    assertThat(output.toString(UTF_8))
        .startsWith("a quorate:shop.1.8:a since=")
        .endsWith(" rolls back\nnothing is in doubt\n");
    assertThat(Sql.number(bank, "select count(*) from entry")).isZero();
  }

  @Test
  void a_waiting_saga_in_the_same_log_is_not_in_doubt(@TempDir Path directory) throws Exception {
    try (var log = FileTransactionLog.open(directory)) {
      byte[] saga = new ProtocolId("saga", "order", 1).encode();
      var begin =
          new LogRecord(
              new TxId("order/7"),
              0,
              LogRecord.Kind.BEGIN,
              LogRecord.Force.FORCED,
              null,
              Set.of(),
              saga);
      log.append(log.acquire("shop", Duration.ofMinutes(1)), List.of(begin));
    }
    String url = Postgres.shared().newDatabase().getURL();
    String at = "a=" + url + (url.contains("?") ? "&" : "?") + "user=postgres";

    assertThat(run("finish", directory.toString(), "shop", at)).isEqualTo(InDoubtTool.CLEAR);
    assertThat(output.toString(UTF_8)).isEqualTo("nothing is in doubt\n");
  }

  @Test
  void usage_errors_name_the_invalid_argument(@TempDir Path log) {
    assertThat(run("finish", log.toString(), "shop", "a=db1/bank")).isEqualTo(InDoubtTool.USAGE);
    assertThat(output.toString(UTF_8))
        .startsWith("quorate tx: a=db1/bank (expected: jdbc:postgresql://");
    assertThat(run("show")).isEqualTo(InDoubtTool.USAGE);
    assertThat(run("list", "/nowhere", "shop", "a=b")).isEqualTo(InDoubtTool.USAGE);
    assertThat(output.toString(UTF_8)).contains("/nowhere: not a directory").contains("usage: ");
  }
}
