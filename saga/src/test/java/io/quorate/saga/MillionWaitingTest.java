package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.Command;
import io.quorate.harness.Postgres;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * One million sagas wait on PostgreSQL, and every coordinator has a heap of 128 MiB. A coordinator
 * starts 200,000 of them, and SQL copies each four times.
 */
@Tag("long")
@Timeout(3600)
class MillionWaitingTest {

  /** The copies of a saga are its neighbours in ID and start time, and share its tags. */
  private static final String COPY =
      """
      insert into tx_head select shard, tx || '.' || unnest('{1,2,3,4}'::text[]), seq, status, due, held, epoch, started, changed
        from tx_head;
      insert into tx_log select shard, tx || '.' || unnest('{1,2,3,4}'::text[]), seq, kind, forced, due, locks, epoch, body
        from tx_log;
      set local session_replication_role = replica; -- Skips the checks of the foreign key.
      insert into tx_tag select shard, tx || '.' || unnest('{1,2,3,4}'::text[]), tag_name, tag_value from tx_tag
      """;

  @Test
  void waiting_sagas_need_no_heap_and_can_be_found(@TempDir Path data) throws Exception {
    try (Postgres server = Postgres.start(data)) {
      JdbcTransactionLog.createTables(server.dataSource(), "tx_");
      run(server, "start");
      server.execute(COPY);
      JdbcTransactionLog.createSearchIndexes(server.dataSource(), "tx_");
      server.execute("vacuum analyze");
      for (String phase : List.of("open", "share", "find")) {
        run(server, phase);
      }
    }
  }

  private static void run(Postgres server, String phase) throws Exception {
    Command.Result result =
        Command.java(MillionWaitingProcess.class, "-Xmx128m", "-XX:+ExitOnOutOfMemoryError")
            .with(server.url(Postgres.USER), phase)
            .run();
    System.out.println(result.output());
    assertThat(result.exitCode()).as(result.output()).isZero();
  }
}
