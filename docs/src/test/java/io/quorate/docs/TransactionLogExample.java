package io.quorate.docs;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileLogConfig;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;

/** The examples of {@code docs/reference/transaction-log.md}. */
final class TransactionLogExample {
  private TransactionLogExample() {}

  static SagaCoordinator coordinator(DataSource dataSource, SagaDefinition<?> checkout) {
    // #region log-for-sagas
    JdbcTransactionLog log = JdbcTransactionLog.open(JdbcLogConfig.builder(dataSource).build());
    SagaCoordinator sagas = SagaCoordinator.share(log, checkout);
    // #endregion
    return sagas;
  }

  static JdbcLogConfig retention(DataSource dataSource) {
    // #region log-retention
    JdbcLogConfig config = JdbcLogConfig.builder(dataSource).retention(Duration.ofDays(30)).build();
    // #endregion
    return config;
  }

  static TransactionLog fileLog(Path directory) {
    // #region log-in-files
    FileLogConfig config = FileLogConfig.defaults().withRetainedBytesMax(256L << 20);
    TransactionLog log = FileTransactionLog.open(directory, config);
    // #endregion
    return log;
  }

  static TransactionLog jdbcLog(DataSource dataSource) {
    // #region log-in-database
    JdbcLogConfig config = JdbcLogConfig.builder(dataSource).createTables(true).build();
    TransactionLog log = JdbcTransactionLog.open(config);
    // #endregion
    return log;
  }

  static void tables(DataSource dataSource) throws SQLException {
    // #region log-tables
    JdbcTransactionLog.createTables(dataSource, "tx_");
    // #endregion
  }

  static void pollingIndex(DataSource dataSource) throws SQLException {
    // #region log-polling-index
    JdbcTransactionLog.createPollingIndex(dataSource, "tx_");
    // #endregion
  }

  static void outbox(SagaCoordinator sagas, SagaDefinition<String> checkout, Connection connection)
      throws Exception {
    // #region log-as-outbox
    connection.setAutoCommit(false);
    sagas.enlist(checkout, new TxId("order/7"), "ann, 2 lamps", connection);
    connection.commit();
    sagas.nudge();
    // #endregion
  }
}
