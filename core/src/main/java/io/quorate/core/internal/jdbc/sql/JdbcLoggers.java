package io.quorate.core.internal.jdbc.sql;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The loggers of the JDBC log. Applications configure them by name, so the names never change. */
public final class JdbcLoggers {
  private JdbcLoggers() {}

  /** Returns the logger that is named after the log's public class. */
  public static Logger log() {
    return named("JdbcTransactionLog");
  }

  /** Returns the logger with this name in the log's public package. */
  public static Logger named(String name) {
    return LoggerFactory.getLogger("io.quorate.core.tx.log.jdbc." + name);
  }
}
