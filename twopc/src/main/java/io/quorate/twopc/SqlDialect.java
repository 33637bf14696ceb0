package io.quorate.twopc;

import java.sql.Connection;
import java.sql.SQLException;

/** The SQL dialects, which differ in lexical rules and in which statements commit implicitly. */
enum SqlDialect {
  POSTGRESQL,
  H2,
  MYSQL,
  ORACLE,

  /** Any other database. DDL is assumed to be transactional, as in Db2 and SQL Server. */
  OTHER;

  static SqlDialect of(Connection connection) throws SQLException {
    return switch (connection.getMetaData().getDatabaseProductName()) {
      case "PostgreSQL" -> POSTGRESQL;
      case "H2" -> H2;
      case "MySQL", "MariaDB" -> MYSQL;
      case "Oracle" -> ORACLE;
      default -> OTHER;
    };
  }
}
