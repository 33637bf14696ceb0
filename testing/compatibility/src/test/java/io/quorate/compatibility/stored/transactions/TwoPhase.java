package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Readers.waitUntil;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Sql;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.TxHead;
import io.quorate.twopc.InDoubt;
import io.quorate.twopc.Participant;
import io.quorate.twopc.TwoPhaseConfig;
import io.quorate.twopc.TwoPhaseCoordinator;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;

/** Two-phase commits that are done, undone, decided and prepared. */
final class TwoPhase {
  private static final String NAME = "bank";

  private TwoPhase() {}

  static void finishXa(TransactionLog log, Path directory, Fixture fixture) throws Exception {
    JdbcDataSource savings = Logs.h2(directory.resolve("savings"), "");
    JdbcDataSource checking = Logs.h2(directory.resolve("checking"), "");
    finish(log, Participant.xa("savings", savings), Participant.xa("checking", checking), fixture);
    fixture.report("savings has " + notes(savings, "savings"));
    fixture.report("checking has " + notes(checking, "checking"));
  }

  /** Waits until no branch is in doubt, and reports the outcomes. */
  static void finish(TransactionLog log, Participant savings, Participant checking, Fixture fixture)
      throws Exception {
    TwoPhaseConfig config =
        TwoPhaseConfig.named(NAME)
            .withRuntime(Orders.config())
            .withSweepEvery(Duration.ofSeconds(1));
    try (var coordinator = TwoPhaseCoordinator.open(log, config, savings, checking)) {
      waitUntil(
          "nothing is in doubt",
          () -> {
            InDoubt doubt = coordinator.inDoubt();
            return doubt.branches().isEmpty() && doubt.silent().isEmpty();
          });
      for (TxHead head : Orders.heads(log)) {
        if (head.tx().value().startsWith(NAME + ".")) {
          waitUntil(
              head.tx() + " ends",
              () -> Orders.status(coordinator.operator(), head.tx()) == TxHead.Status.ENDED);
          Outcome<TxId> outcome = coordinator.outcome(head.tx()).orElseThrow();
          fixture.report(head.tx() + " ends " + Orders.describe(outcome, TxId::value));
        }
      }
    }
  }

  static List<String> notes(DataSource source, String table) throws SQLException {
    return Sql.column(source, "select note from " + table + " order by note");
  }
}
