package io.quorate.core.tx.log.jdbc;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the tables were written by a newer release. Nothing was changed; use that release or
 * a later one.
 */
public final class TableVersionException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /**
   * For the log's own use.
   *
   * @hidden
   */
  public TableVersionException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
