package io.quorate.core.tx.log.jdbc;

/**
 * Two of the databases that a {@link JdbcTransactionLog} runs on.
 *
 * @deprecated no method takes or returns it; the log detects its database
 * @hidden
 */
@Deprecated(since = "0.1.0")
public enum JdbcDialect {
  /** PostgreSQL. */
  POSTGRESQL,
  /** H2. */
  H2
}
