package io.quorate.testkit.log;

import org.junit.jupiter.api.Tag;

@Tag("extended")
final class MySqlLogCostTest extends LogCostTest {
  @Override
  MeteredDatabase.Server server() {
    return MeteredDatabase.Server.MYSQL;
  }
}
