package io.quorate.raft.internal.storage;

import io.quorate.raft.storage.StorageException;
import org.jspecify.annotations.Nullable;

/** Signals that the requested entries are permanently unavailable on this node. */
public final class EntriesGoneException extends StorageException {
  private static final long serialVersionUID = 1;

  /** The reason why entries are unavailable. */
  public enum Reason {
    /** The entries were compacted; send the snapshot instead. */
    COMPACTED,
    /** The entries are not in the log, because they were truncated or never appended. */
    NOT_IN_LOG,
    /** The entries were corrupted on disk after the store was opened. Other nodes have copies. */
    DAMAGED
  }

  private final Reason reason;

  EntriesGoneException(
      long firstIndex, long lastIndex, Reason reason, String rule, @Nullable Throwable cause) {
    super(
        "entries %d..%d are not available (%s); reading requires %s"
            .formatted(firstIndex, lastIndex, reason, rule),
        cause);
    this.reason = reason;
  }

  /** Returns the reason why the entries are unavailable. */
  public Reason reason() {
    return reason;
  }
}
