package io.quorate.twopc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.harness.Postgres;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.sql.Connection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** The command for people. */
@Timeout(300)
class InDoubtToolTest {
  private final ByteArrayOutputStream said = new ByteArrayOutputStream();

  private int run(String... arguments) {
    PrintStream to = new PrintStream(said, true, UTF_8);
    return InDoubtTool.run(arguments, to, to);
  }

  @Test
  void it_lists_what_is_in_doubt_and_ends_it(@TempDir Path log) throws Exception {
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
        .as(said.toString(UTF_8))
        .isEqualTo(InDoubtTool.IN_DOUBT);
    assertThat(said.toString(UTF_8)).contains("a quorate:shop.1.8:a since=").contains("rolls back");
    assertThat(run("list", log.toString(), "other", at)).isEqualTo(InDoubtTool.CLEAR);
    FileTransactionLog held = FileTransactionLog.open(log);
    assertThat(run("finish", log.toString(), "shop", at)).isEqualTo(InDoubtTool.USAGE);
    held.close();
    said.reset();
    // The first epoch is this one's own, which began no such transaction either.
    assertThat(run("finish", log.toString(), "shop", at)).isEqualTo(InDoubtTool.CLEAR);
    assertThat(said.toString(UTF_8))
        .startsWith("a quorate:shop.1.8:a since=")
        .endsWith(" rolls back\nnothing is in doubt\n");
    assertThat(Sql.number(bank, "select count(*) from entry")).isZero();
  }

  @Test
  void wrong_arguments_are_named(@TempDir Path log) {
    assertThat(run("finish", log.toString(), "shop", "a=db1/bank")).isEqualTo(InDoubtTool.USAGE);
    assertThat(said.toString(UTF_8))
        .startsWith("quorate tx: a=db1/bank (expected: jdbc:postgresql://");
    assertThat(run("show")).isEqualTo(InDoubtTool.USAGE);
    assertThat(run("list", "/nowhere", "shop", "a=b")).isEqualTo(InDoubtTool.USAGE);
    assertThat(said.toString(UTF_8)).contains("/nowhere: not a directory").contains("usage: ");
  }
}
