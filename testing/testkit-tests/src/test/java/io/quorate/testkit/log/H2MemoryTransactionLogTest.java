package io.quorate.testkit.log;

import org.junit.jupiter.api.Tag;

/** The transaction log contract on H2 in memory. */
@Tag("integration")
final class H2MemoryTransactionLogTest extends ScaledLogContract {
  @Override
  protected LogHome newHome() {
    return new JdbcHome(
        JdbcHome.h2("jdbc:h2:mem:" + PostgresServer.uniqueName("log") + ";DB_CLOSE_DELAY=-1"));
  }
}
