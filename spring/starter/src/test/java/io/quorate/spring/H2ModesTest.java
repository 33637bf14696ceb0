package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.BarrierGc;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * The barrier works in all of H2's compatibility modes, and the log rejects those that it cannot
 * use.
 */
@Timeout(300)
class H2ModesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "REGULAR",
        "STRICT",
        "LEGACY",
        "DB2",
        "Derby",
        "HSQLDB",
        "MSSQLServer",
        "Oracle",
        "MariaDB",
        "MySQL",
        "PostgreSQL",
        "PostgreSQL;DATABASE_TO_LOWER=TRUE;DEFAULT_NULL_ORDERING=HIGH"
      })
  void a_mode_works_or_is_rejected_immediately(String mode) throws Exception {
    var source = new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";MODE=" + mode);
    Barrier barrier = Barrier.h2();
    var approval = Step.on(String.class).await("approval", String.class, Duration.ofDays(1));
    var saga =
        SagaDefinition.named("order", 1, String.class)
            .tag("item", item -> item)
            .then(approval)
            .build();
    TxId id = new TxId("a");
    try (Connection connection = source.getConnection()) {
      barrier.createTable(connection);
      for (Phase phase : List.of(Phase.TRY, Phase.TRY, Phase.CANCEL, Phase.CANCEL)) {
        assertThat(
                barrier.execute(
                    source,
                    new BranchRef(id, "b", phase, 1, new Epoch("e", 1), Instant.EPOCH),
                    on -> new byte[0]))
            .isInstanceOf(Verdict.Ok.class);
      }
      assertThat(BarrierGc.of(barrier).collect(source, Duration.ofDays(1), 10)).isOne();
      if (mode.equals("Oracle")) {
        assertThatThrownBy(() -> JdbcTransactionLog.createTables(source, "tx_"))
            .hasMessageContaining("H2 in the mode " + mode);
        return;
      }
      try (var log =
              JdbcTransactionLog.open(JdbcLogConfig.builder(source).createTables(true).build());
          var sagas = SagaCoordinator.share(log, saga)) {
        connection.setAutoCommit(false);
        sagas.startWithin(saga, id, "lamp", connection);
        sagas.signalWithin(id, approval, "yes", connection);
        connection.commit();
        sagas.nudge();

        assertThat(sagas.find("item", "lamp", Set.of(TxHead.Status.values()), null, 10)).hasSize(1);
        assertThat(sagas.run(saga, id, "lamp", Duration.ofMinutes(4)))
            .isInstanceOf(Outcome.Done.class);
      }
    }
  }
}
