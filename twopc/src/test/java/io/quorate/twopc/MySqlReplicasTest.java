package io.quorate.twopc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.MySql;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two-phase coordinators with their log on MySQL. */
@Tag("extended")
final class MySqlReplicasTest extends TwoPhaseReplicasTest {
  @Override
  DataSource newLogDatabase() throws SQLException {
    return MySql.dataSource(MySql.shared(MySql.Product.MYSQL).newDatabase());
  }

  @Override
  String deleteMember(long number) {
    return "delete m, f from tx_member m join tx_fence f using (shard, number) where number = "
        + number;
  }

  @Test
  void the_log_can_be_in_the_database_of_an_xa_participant() throws Exception {
    DataSource a = newLogDatabase();
    DataSource b = newLogDatabase();
    Transfers.prepare(a);
    Transfers.prepare(b);
    Participant atA = Transfers.participant("a", a);
    Participant atB = Transfers.participant("b", b);
    try (var log = JdbcTransactionLog.open(JdbcLogConfig.builder(a).createTables(true).build());
        var coordinator = TwoPhaseCoordinator.share(log, Transfers.CONFIG, atA, atB)) {
      Outcome<TxId> outcome = new Transfers(coordinator, atA, atB).move();
      assertThat(outcome).isInstanceOf(Outcome.Done.class);
      assertThat(log.read(outcome.id())).isNotEmpty();
      for (DataSource bank : List.of(a, b)) {
        assertThat(Sql.texts(bank, "select tx from moved")).containsExactly(outcome.id().value());
      }
    }
  }
}
