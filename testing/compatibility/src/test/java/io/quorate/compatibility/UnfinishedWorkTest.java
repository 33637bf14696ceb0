package io.quorate.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Phase;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.harness.Postgres;
import io.quorate.harness.Release;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.ds.PGSimpleDataSource;

/** Tests the barrier's states of unfinished work on the releases that may not know them. */
@Tag("long")
@Tag("compatibility")
@Timeout(300)
final class UnfinishedWorkTest {
  @Test
  void no_release_takes_unfinished_work_for_a_success() throws Exception {
    PGSimpleDataSource database = Postgres.shared().newDatabase();
    Barrier barrier = Barrier.postgres();
    try (Connection connection = database.getConnection()) {
      barrier.createTable(connection);
    }
    for (Phase phase : Phase.values()) {
      if (phase != Phase.TRY) {
        barrier.execute(database, UnfinishedWork.ref(phase, Phase.TRY), connection -> new byte[0]);
      }
      barrier.execute(
          database,
          UnfinishedWork.ref(phase, phase),
          connection -> {
            connection.commit();
            throw new SQLException("failed after the commit");
          });
    }

    String url = Postgres.shared().url(database.getDatabaseName());
    for (Release release : Release.firstAndLast("33e62f3", UnfinishedWork.class)) {
      assertThat(ChildJvm.run(release, UnfinishedWork.class, url).lines())
          .as("%s", release)
          .hasSize(9)
          .allMatch(line -> line.matches(".*state.* [678]\\b.*|Unknown.*before it finished.*"));
    }
  }
}
