package io.quorate.core.tx.log.jdbc;

import io.quorate.core.tx.TxId;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the log's tables contain an invalid value, a missing record or inconsistent rows. The
 * message identifies the shard, transaction and value. The call wrote nothing, and other
 * transactions are not affected. Retrying does not help: inspect the rows and restore them from a
 * backup.
 */
public final class LogDamagedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private LogDamagedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  static LogDamagedException unreadable(
      String shard, String row, String column, @Nullable Object value, RuntimeException why) {
    return new LogDamagedException(
        "shard %s, %s: column %s holds %s: %s".formatted(shard, row, column, value, why), why);
  }

  static LogDamagedException missing(String shard, TxId tx, int expected, int found) {
    return new LogDamagedException(
        "shard %s, transaction %s: column seq holds %d (expected: %d, records have no gap)"
            .formatted(shard, tx, found, expected),
        null);
  }

  static LogDamagedException disagree(String shard, TxId tx, long head, long last) {
    return new LogDamagedException(
        "shard %s, transaction %s: the tables disagree: its head says seq %d, its last record has"
                .formatted(shard, tx, head)
            + " seq %d (expected: the same; -1 is none)".formatted(last),
        null);
  }

  /** Wraps this exception in one that has the calling thread's stack trace. */
  LogDamagedException withCallerStack() {
    return new LogDamagedException(String.valueOf(getMessage()), this);
  }
}
