package io.quorate.saga;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.runtime.RuntimeConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/**
 * Base class for tests of a coordinator on an H2 log. It closes their resources after each test.
 */
@Timeout(300)
abstract class Running {
  static final TxId ID = new TxId("order/1");
  static final Retry THRICE =
      Retry.exponential(Duration.ofMillis(1), Duration.ofMillis(1)).attempts(3);
  static final RuntimeConfig QUICK =
      RuntimeConfig.defaults().withPollInterval(Duration.ofMillis(10)).withCloseWait(Duration.ZERO);

  final Steps<String> steps = Step.on(String.class);
  final JdbcDataSource database = new JdbcDataSource();
  private final List<AutoCloseable> opened = new ArrayList<>();

  Running() {
    database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
  }

  <T extends AutoCloseable> T opened(T resource) {
    opened.addFirst(resource);
    return resource;
  }

  JdbcTransactionLog log() {
    return opened(
        JdbcTransactionLog.open(JdbcLogConfig.builder(database).createTables(true).build()));
  }

  SagaCoordinator open(SagaDefinition<?>... sagas) throws Exception {
    return opened(SagaCoordinator.open(log(), QUICK, sagas));
  }

  @SafeVarargs
  static SagaDefinition<String> saga(int version, Step<String, ?>... all) {
    SagaBuilder<String> saga = SagaDefinition.named("order", version, String.class);
    for (Step<String, ?> step : all) {
      saga = saga.then(step);
    }
    return saga.build();
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }
}
