package io.quorate.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.Postgres;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.Steps;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * {@code quorate inventory} on real logs. Only a version that is certainly unused yields exit code
 * 0.
 */
@Tag("integration")
@Timeout(300)
final class InventoryToolTest {
  @TempDir Path directory;

  private static void fill(TransactionLog log) throws Exception {
    Steps<String> steps = Step.on(String.class);
    var waiting =
        SagaDefinition.named("order", 2, String.class)
            .then(steps.sleep("pause", Duration.ofDays(9)))
            .build();
    var ended =
        SagaDefinition.named("refund", 1, String.class)
            .then(steps.pivot("pay", (context, input) -> {}))
            .build();
    try (var sagas = SagaCoordinator.open(log, waiting, ended)) {
      sagas.start(waiting, new TxId("a"), "");
      sagas.start(waiting, new TxId("b"), "");
      sagas.run(ended, new TxId("c"), "");
    }
  }

  private static String run(Object log, String line) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
    words.add(1, log.toString());
    return InventoryTool.run(words, out, out) + " " + bytes.toString(UTF_8);
  }

  private static void assertVerdicts(Object log) {
    assertThat(run(log, "list"))
        .startsWith("0 saga:order v2 unfinished=2 parked=0 oldest=")
        .hasLineCount(1);
    assertThat(run(log, "check order 2")).startsWith("1 in use: saga:order v2");
    assertThat(run(log, "check order 1")).startsWith("0 can be removed");
    assertThat(run(log, "check refund 1")).startsWith("0 can be removed");
    assertThat(run(log, "check oder 2")).startsWith("2 ").contains("NAME: oder");
    assertThat(run(log, "check oder 2 --allow-unknown")).startsWith("0 ");
    assertThat(run(log, "check order v2")).startsWith("2 ").contains("VERSION: v2");
    assertThat(run(log, "check order 1 --shard=typo --allow-unknown"))
        .startsWith("2 ")
        .contains("--shard");
  }

  @Test
  void a_database_is_checked_while_its_log_is_open() throws Exception {
    PGSimpleDataSource database = Postgres.shared().newDatabase();
    String url = Postgres.shared().url(requireNonNull(database.getDatabaseName()));
    assertThat(run(url, "check order 1")).startsWith("3 ").contains("tx_epoch");
    try (var log =
        JdbcTransactionLog.open(JdbcLogConfig.builder(database).createTables(true).build())) {
      fill(log);
      assertVerdicts(url);
    }
  }

  @Test
  void a_file_log_is_checked_only_if_it_is_closed_and_intact() throws Exception {
    try (var log = FileTransactionLog.open(directory)) {
      fill(log);
      assertThat(run(directory, "check order 1")).startsWith("3 ");
    }
    Path segment;
    try (var files = Files.list(directory)) {
      segment =
          files.filter(file -> file.toString().endsWith(".wal")).min(Path::compareTo).orElseThrow();
    }
    byte[] bytes = Files.readAllBytes(segment);

    assertVerdicts(directory);

    assertThat(Files.readAllBytes(segment)).isEqualTo(bytes);
    bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("order")] = 0;
    Files.write(segment, bytes);
    assertThat(run(directory, "check order 1")).startsWith("3 ");
  }

  @Test
  void a_missing_log_is_an_error_and_is_not_created() {
    String check = "check order 1 --allow-unknown";
    assertThat(run(directory, check)).startsWith("2 ").contains("no log");
    assertThat(run(directory.resolve("typo"), check)).startsWith("2 ");
    assertThat(run("jdbc:h2:" + directory.resolve("typo"), check)).startsWith("3 ");
    assertThat(directory).isEmptyDirectory();
  }
}
