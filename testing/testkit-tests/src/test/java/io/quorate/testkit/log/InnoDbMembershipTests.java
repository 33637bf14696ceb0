package io.quorate.testkit.log;

import static io.quorate.testkit.internal.TestRecords.begin;
import static io.quorate.testkit.internal.TestRecords.step;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.MySql;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The contract of a log that several replicas share, on MySQL or MariaDB. */
@Timeout(300)
abstract class InnoDbMembershipTests extends SharedLogContract<JdbcTransactionLog> {
  private final MySql server;
  private final String shard = PostgresServer.uniqueName("shard-");
  @AutoClose private final HikariDataSource pool = new HikariDataSource();

  InnoDbMembershipTests(MySql.Product product) throws SQLException {
    server = MySql.shared(product);
    pool.setJdbcUrl(server.create("log"));
    pool.setMinimumIdle(0);
  }

  @Override
  JdbcTransactionLog open() {
    return JdbcTransactionLog.open(
        JdbcLogConfig.builder(pool).shard(shard).createTables(true).build());
  }

  @Override
  Connection beginLocal() throws SQLException {
    Connection local = pool.getConnection();
    local.setAutoCommit(false);
    return local;
  }

  @Override
  void expireLease() throws SQLException {
    server.execute("update log.tx_epoch set expires = 0 where shard = '" + shard + "'");
  }

  /** A frozen replica can hold that lock for seconds, and the claim shares its batch. */
  @Test
  void a_claim_does_not_wait_for_a_locked_head() throws Exception {
    log.append(first.epoch(), List.of(begin(ID)));
    release(first, first.epoch());
    Epoch token = requireNonNull(second.peek(ID).orElseThrow().token());
    log.setClaims(ID, token, true);

    try (Connection frozen = beginLocal();
        Statement lock = frozen.createStatement()) {
      lock.execute(
          "select 1 from tx_head where shard = '%s' and tx = '%s' for update".formatted(shard, ID));
      assertThatThrownBy(() -> log.append(token, List.of(step(ID, 1))))
          .isInstanceOf(SequenceConflictException.class);
      frozen.rollback();
    }
    log.append(token, List.of(step(ID, 1)));
  }
}
