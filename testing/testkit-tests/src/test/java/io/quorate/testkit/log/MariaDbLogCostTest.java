package io.quorate.testkit.log;

import org.junit.jupiter.api.Tag;

@Tag("extended")
final class MariaDbLogCostTest extends LogCostTest {
  @Override
  MeteredDatabase.Server server() {
    return MeteredDatabase.Server.MARIADB;
  }
}
