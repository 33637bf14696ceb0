package io.quorate.testkit.log;

import org.junit.jupiter.api.Tag;

/** The transaction log contract on PostgreSQL. */
@Tag("repeat")
final class PostgresTransactionLogTest extends ScaledLogContract {
  @Override
  protected LogHome newHome() {
    return new JdbcHome(JdbcHome.postgres());
  }
}
