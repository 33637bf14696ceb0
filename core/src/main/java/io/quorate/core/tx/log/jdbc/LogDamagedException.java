package io.quorate.core.tx.log.jdbc;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the log's tables contain an invalid value, a missing record or inconsistent rows. The
 * message identifies the shard, transaction and value. The call wrote nothing, and other
 * transactions are not affected. Retrying does not help: inspect the rows and restore them from a
 * backup.
 */
public final class LogDamagedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /**
   * For the log's own use.
   *
   * @hidden
   */
  public LogDamagedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
