package io.quorate.testkit.barrier;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.SqlChanges;
import io.quorate.harness.Ports;
import io.quorate.harness.Postgres;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * The barrier on a PostgreSQL whose commits do not wait for the disk. The server is killed after
 * each call, because a later durable commit would write the earlier ones too.
 */
@Tag("integration")
@Timeout(300)
final class BarrierCrashTest {
  private static final Barrier BARRIER = Barrier.postgres();
  private static Postgres server;
  private static Shop shop;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException, SQLException {
    server =
        Postgres.start(
            directory.resolve("data"),
            Ports.reserve(),
            Map.of("synchronous_commit", "off", "wal_writer_delay", "10s"));
    shop = new Shop(server.dataSource(), Barrier.TABLE);
    try (Connection connection = shop.dataSource().getConnection()) {
      BARRIER.createTable(connection);
    }
    shop.create();
    server.execute("checkpoint");
  }

  @AfterAll
  static void stop() throws IOException {
    server.close();
  }

  @ParameterizedTest
  @CsvSource({
    "CALLBACK,   TRY,        1, TRY",
    "CALLBACK,   TRY CANCEL, 3, TRY CANCEL",
    "CALLBACK,   CANCEL,     4, ''",
    "STATEMENTS, TRY,        1, TRY",
    "STATEMENTS, TRY CONFIRM, 2, TRY CONFIRM",
    "RUN,        TRY CANCEL, 3, TRY CANCEL"
  })
  void a_reported_success_survives_a_crash(
      Entrance entrance, String phases, int state, String effects) throws Exception {
    String tx = entrance + phases.replace(' ', '-');
    for (String phase : phases.split(" ")) {
      BranchRef ref = ref(tx, Phase.valueOf(phase));
      assertThat(entrance.call(BARRIER, shop.dataSource(), ref, shop.effect(ref)))
          .isInstanceOf(Verdict.Ok.class);
    }

    server.crashAndRestart();

    assertThat(shop.state(ref(tx, Phase.TRY))).isEqualTo(state);
    assertThat(shop.effects(ref(tx, Phase.TRY))).isEqualTo(effects);
  }

  @Test
  void a_cancel_in_a_single_statement_survives_a_crash_and_leaves_the_setting_alone()
      throws Exception {
    try (Connection connection = shop.dataSource().getConnection()) {
      var session = new SingleConnectionDataSource(connection, true);
      BARRIER.execute(session, ref("single", Phase.TRY), SqlChanges.none());
      BARRIER.execute(session, ref("single", Phase.CANCEL), SqlChanges.none());

      assertThat(new JdbcTemplate(session).queryForObject("show synchronous_commit", String.class))
          .isEqualTo("off");
    }

    server.crashAndRestart();

    assertThat(shop.state(ref("single", Phase.TRY))).isEqualTo(Shop.CANCELLED);
  }

  private static BranchRef ref(String tx, Phase phase) {
    return BarrierScenarios.ref(tx, phase, BarrierScenarios.FIRST);
  }
}
