package io.quorate.core.tx.log.file;

import io.quorate.core.internal.cli.Shell;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the log cannot be opened because records that were, or may have been, acknowledged
 * are missing or unreadable. Nothing was changed. Inspect the log with {@code ./quorate txlog list}
 * and {@code ./quorate wal verify}, and restore the directory from a backup.
 */
public final class LogCorruptException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception.
   *
   * @param at the position, as text to append to the directory name; empty for the log as a whole
   */
  LogCorruptException(String directory, String at, String what, @Nullable Throwable cause) {
    super(
        ("%s%s: %s (the log is damaged); inspect it with ./quorate txlog list %4$s"
             + " (TransactionLogTool) and ./quorate wal verify %4$s (WalTool), and restore a copy")
            .formatted(directory, at, what, Shell.quote(directory)),
        cause);
  }
}
