package io.quorate.core.internal.tx.database;

import java.sql.SQLException;

/** A local transaction runs on another database than the log that it was to join. */
public final class ForeignConnectionException extends SQLException {
  private static final long serialVersionUID = 1;
  private static final String INVALID_CATALOG = "3D000";

  /** Creates the exception from the descriptions of both databases. */
  public ForeignConnectionException(String actual, String expected) {
    super(
        "the transaction runs on %s; use a connection to %s, which holds the log"
            .formatted(actual, expected),
        INVALID_CATALOG);
  }
}
