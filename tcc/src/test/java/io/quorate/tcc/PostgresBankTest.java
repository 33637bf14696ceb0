package io.quorate.tcc;

import java.sql.SQLException;

/** On a real PostgreSQL that fsyncs its log. */
final class PostgresBankTest extends BankScenarios {
  @Override
  Bank open(String name, String isolation) throws SQLException {
    return PostgresBanks.at(name, PostgresBanks.newDatabase(), isolation).create();
  }
}
