package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.Command;
import io.quorate.harness.Postgres;
import io.quorate.harness.Release;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Earlier releases finish the sagas that this one has written. */
@Tag("long")
@Tag("compatibility")
@Timeout(300)
class RollbackTest {
  private static final String TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01 a=b";

  @Test
  void an_earlier_release_finishes_tagged_sagas_and_purges_their_tags() throws Exception {
    var saga = RolledBackProcess.builder().tag("item", item -> item).build();
    for (Release release : Release.firstAndLast("33e62f3", RolledBackProcess.class)) {
      var database = Postgres.shared().newDatabase();
      try (var log =
          JdbcTransactionLog.open(JdbcLogConfig.builder(database).createTables(true).build())) {
        JdbcTransactionLog.createSearchIndexes(database, "tx_");
        try (var sagas = SagaCoordinator.open(log, saga)) {
          sagas.run(saga, new TxId("expired"), "lamp");
        }
        log.submit(
            new SagaProtocol<>(saga)
                .enlist(
                    new TxId("enlisted"),
                    saga.input().encode("lamp"),
                    log.now(),
                    Optional.of(TRACE)));
        log.append(
            log.acquire("new-release", Duration.ofMinutes(1)),
            SagaDriver.begin(saga, "lamp").records());
      }
      TagsTest.update(database, "update tx_head set changed = 0 where tx = 'expired'");

      String output =
          Command.java(release.classPath(), RolledBackProcess.class.getName())
              .with(
                  Postgres.shared().url(String.valueOf(database.getDatabaseName())),
                  "enlisted",
                  SagaDriver.TX)
              .runSuccessfully();

      assertThat(output)
          .as(release.name())
          .contains("enlisted Done", SagaDriver.TX + " Done", "purged 1");
      assertThat(TagsTest.update(database, "delete from tx_tag")).isEqualTo(2);
    }
  }

  @Test
  void sagas_with_a_trace_or_a_crash_count_survive_a_rollback(@TempDir Path root) throws Exception {
    var saga = RolledBackProcess.definition();
    for (Release release : Release.firstAndLast("33e62f3", RolledBackProcess.class)) {
      Path directory = root.resolve(release.name());
      try (var log = FileTransactionLog.open(directory)) {
        Epoch epoch = log.acquire("new-release", Duration.ofSeconds(1));
        byte[] input = saga.input().encode("lamp");
        var protocol = new SagaProtocol<>(saga);
        log.append(
            epoch,
            List.of(protocol.enlist(new TxId("traced"), input, log.now(), Optional.of(TRACE))));
        log.append(
            epoch,
            SagaDriver.begin(saga, "lamp").crashRepeatedly().crash(/* keepLazy= */ true).records());
      }

      String output =
          Command.java(release.classPath(), RolledBackProcess.class.getName())
              .with(directory, "traced", SagaDriver.TX)
              .runSuccessfully();

      assertThat(output).as(release.name()).contains("traced Done", SagaDriver.TX + " Done");
    }
  }
}
