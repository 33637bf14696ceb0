package io.quorate.tcc;

import java.sql.SQLException;

/** Runs the participant scenarios on PostgreSQL with {@link SqlResource} participants. */
final class SqlBankTest extends BankScenarios {
  @Override
  Bank open(String name, String isolation) throws SQLException {
    return PostgresBanks.at(name, PostgresBanks.newDatabase(), isolation).create().allInSql();
  }
}
