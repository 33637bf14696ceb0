package io.quorate.tcc;

import io.quorate.core.tx.barrier.Barrier;
import java.sql.SQLException;
import java.util.UUID;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the participant scenarios on H2, with the isolation level set in the JDBC URL. */
@Tag("extended")
final class H2BankTest extends BankScenarios {
  @Override
  Bank open(String name, String isolation) throws SQLException {
    String url =
        "jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=20000;INIT=SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL %s"
            .formatted(UUID.randomUUID(), isolation);
    return new Bank(name, JdbcConnectionPool.create(url, "", ""), Barrier.h2(Bank.BARRIER))
        .create();
  }

  /** In memory, the race is fast enough for the first tier. */
  @Override
  @Test
  void the_reported_outcome_matches_the_data_when_deadline_and_decision_race() throws Exception {
    super.the_reported_outcome_matches_the_data_when_deadline_and_decision_race();
  }
}
