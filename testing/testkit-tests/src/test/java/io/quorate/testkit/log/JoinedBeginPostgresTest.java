package io.quorate.testkit.log;

import org.junit.jupiter.api.Tag;

/** Tests on PostgreSQL for starting within an application's transaction, and for purging. */
@Tag("repeat")
final class JoinedBeginPostgresTest extends JoinedBeginScenarios {
  @Override
  JdbcHome newHome() {
    return homeOn(JdbcHome.postgres());
  }
}
