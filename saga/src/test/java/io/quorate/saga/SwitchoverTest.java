package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.MySql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Injects Group Replication's error 4094 at each statement within a caller's transaction. */
@Tag("integration")
final class SwitchoverTest extends Running {
  @ParameterizedTest
  @ValueSource(strings = {"start", "repeated start", "signal"})
  void the_caller_cannot_commit_half_of_its_transaction(String request) throws Exception {
    DataSource mysql = MySql.dataSource(MySql.shared(MySql.Product.MYSQL).newDatabase());
    var approval = steps.await("approval", String.class, Duration.ofDays(1));
    var saga = saga(1, approval);
    var log =
        opened(JdbcTransactionLog.open(JdbcLogConfig.builder(mysql).createTables(true).build()));
    var sagas = opened(SagaCoordinator.open(log, QUICK, saga));
    sagas.start(saga, ID, "lamp");
    TxId id = request.equals("start") ? new TxId("order/2") : ID;
    DatabaseLink link = new DatabaseLink(mysql);

    for (int accepted = 0; ; accepted++) {
      AtomicInteger left = new AtomicInteger(accepted);
      link.hook =
          (sql, isResponse) -> {
            if (!isResponse && left.decrementAndGet() < 0) {
              throw new SQLException("all queries have been blocked", "HY000", 4094);
            }
          };
      try (Connection caller = link.source.getConnection()) {
        caller.setAutoCommit(false);
        Throwable failure =
            catchThrowable(
                request.equals("signal")
                    ? () -> sagas.signalWithin(id, approval, "yes", caller)
                    : () -> sagas.startWithin(saga, id, "lamp", caller));
        if (failure == null) {
          assertThat(accepted).isGreaterThan(2);
          return;
        }
        assertThat(failure).isInstanceOf(LogUnavailableException.class);
        assertThat(caller.isClosed()).as("aborted at statement %d", accepted + 1).isTrue();
      }
    }
  }
}
