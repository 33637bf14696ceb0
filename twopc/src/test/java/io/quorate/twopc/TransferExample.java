package io.quorate.twopc;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.log.EpochHeldException;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.twopc.jta.JtaTransactions;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The examples from the module's README. */
final class TransferExample {
  private TransferExample() {}

  static String transfer(Path directory, DataSource savings, DataSource checking, int cents)
      throws SQLException, EpochHeldException {
    var from = Participant.postgres("savings", savings);
    var to = Participant.postgres("checking", checking);
    try (var log = FileTransactionLog.open(directory);
        var coordinator = TwoPhaseCoordinator.open(log, "bank", from, to)) {
      Outcome<Integer> outcome =
          coordinator.run(tx -> {
            int left = add(tx.connection(from), -cents);
            if (left < 0) {
              throw new Refusal("not enough");
            }
            return add(tx.connection(to), cents);
          });
      return switch (outcome) {
        case Outcome.Done<Integer> done -> "moved, now " + done.value();
        case Outcome.Undone<Integer> undone -> "not moved: " + undone.why();
        case Outcome.Pending<Integer> open -> open.direction() + ", waits for " + open.waitingFor();
        case Outcome.Parked<Integer> parked -> "needs an operator: " + parked.why();
        case Outcome.Hazard<Integer> hazard -> "conflicting results: " + hazard.facts();
      };
    }
  }

  private static int add(Connection connection, int cents) throws SQLException {
    try (var update =
        connection.prepareStatement("update account set cents = cents + ? returning cents")) {
      update.setInt(1, cents);
      try (var row = update.executeQuery()) {
        row.next();
        return row.getInt(1);
      }
    }
  }

  static void spring(TwoPhaseCoordinator coordinator, Participant from, Participant to) {
    // #region twopc-spring
    var jta = JtaTransactions.of(coordinator);
    var transactions = new TransactionTemplate(new JtaTransactionManager(jta, jta));
    var savings = new JdbcTemplate(jta.dataSource(from));
    var checking = new JdbcTemplate(jta.dataSource(to));
    transactions.executeWithoutResult(status -> {
      savings.update("update account set cents = cents - 10");
      checking.update("update account set cents = cents + 10");
    });
    // #endregion
  }
}
