package io.quorate.core.wal;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the disk has no space for another segment. The call wrote nothing, and the log
 * remains usable: the remaining space is kept for {@link Room#RESERVE} appends. Free disk space, or
 * take a checkpoint and call {@link WriteAheadLog#truncateBefore}; the log then accepts appends
 * again without a restart.
 */
public final class WalFullException extends WalException {
  private static final long serialVersionUID = 1;

  WalFullException(String directory, String reason, @Nullable Throwable cause) {
    super("%s: %s; free space or truncate the log".formatted(directory, reason), cause);
  }
}
