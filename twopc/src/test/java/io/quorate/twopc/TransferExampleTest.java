package io.quorate.twopc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.harness.Postgres;
import java.nio.file.Path;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples from the module's README. */
@Timeout(300)
class TransferExampleTest {
  @Test
  void the_readme_examples_move_money(@TempDir Path directory) throws Exception {
    DataSource savings = Postgres.shared().newDatabase();
    DataSource checking = Postgres.shared().newDatabase();
    for (DataSource each : new DataSource[] {savings, checking}) {
      Sql.execute(each, "create table account (cents int)", "insert into account values (100)");
    }
    assertThat(TransferExample.transfer(directory, savings, checking, 30))
        .isEqualTo("moved, now 130");
    assertThat(TransferExample.transfer(directory, savings, checking, 300))
        .isEqualTo("not moved: not enough");
    Participant from = Participant.postgres("savings", savings);
    Participant to = Participant.postgres("checking", checking);
    try (var log = FileTransactionLog.open(directory);
        var coordinator = TwoPhaseCoordinator.open(log, "bank", from, to)) {
      TransferExample.spring(coordinator, from, to);
    }
    assertThat(Sql.number(savings, "select cents from account")).isEqualTo(60);
    assertThat(Sql.number(checking, "select cents from account")).isEqualTo(140);
  }
}
