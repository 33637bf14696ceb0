package io.quorate.tcc;

import java.sql.SQLException;

/** On a real PostgreSQL that fsyncs its log, with participants that are all SQL. */
final class SqlBankTest extends BankScenarios {
  @Override
  Bank open(String name, String isolation) throws SQLException {
    return PostgresBanks.at(name, PostgresBanks.newDatabase(), isolation).create().allInSql();
  }
}
