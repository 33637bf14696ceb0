package io.quorate.testkit.log;

/** Tests on H2 for starting within an application's transaction, and for purging. */
final class JoinedBeginH2Test extends JoinedBeginScenarios {
  @Override
  JdbcHome newHome() {
    return homeOn(
        JdbcHome.h2("jdbc:h2:mem:" + PostgresServer.uniqueName("joined") + ";DB_CLOSE_DELAY=-1"));
  }
}
