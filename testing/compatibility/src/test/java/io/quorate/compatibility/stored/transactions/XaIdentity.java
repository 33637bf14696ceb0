package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Readers.waitUntil;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Sql;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.twopc.Participant;
import io.quorate.twopc.TwoPhaseConfig;
import io.quorate.twopc.TwoPhaseCoordinator;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;

/** Prepared XA branches whose IDs end in a digest of the log's identity: one decided, one not. */
public final class XaIdentity implements Store {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final String DOUBTS =
      "select transaction_name from information_schema.in_doubt order by 1";
  private static final TwoPhaseConfig CONFIG =
      TwoPhaseConfig.named("bank")
          .withRuntime(Logs.RUNTIME)
          .withTimeout(HOUR)
          .withCommitWait(HOUR)
          .withCallTimeout(HOUR);

  @Override
  public void read(Fixture fixture) throws Exception {
    Path directory = fixture.directory;
    JdbcDataSource left = Logs.h2(directory.resolve("left"));
    JdbcDataSource right = Logs.h2(directory.resolve("right"));
    try (Connection keepsLeftOpen = left.getConnection();
        Connection keepsRightOpen = right.getConnection();
        var log = FileTransactionLog.open(directory.resolve("log"), Logs.FILES)) {
      fixture.report(
          "prepared are " + Sql.column(left, DOUBTS) + " and " + Sql.column(right, DOUBTS));
      try (var coordinator =
          TwoPhaseCoordinator.open(
              log,
              CONFIG.withSweepEvery(Duration.ofSeconds(1)),
              Participant.xa("left", left),
              Participant.xa("right", right))) {
        for (DataSource each : List.of(left, right)) {
          waitUntil("nothing is prepared", () -> Sql.column(each, DOUBTS).isEmpty());
          fixture.report("committed is " + Sql.column(each, "select note from notes order by 1"));
        }
        String id = coordinator.run(tx -> "nothing").id().value();
        fixture.report("new IDs have the same digest: " + id.substring(id.lastIndexOf('.') + 1));
      }
    }
  }
}
