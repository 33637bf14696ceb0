package io.quorate.raft.internal.storage;

import io.quorate.raft.storage.StorageException;

/**
 * Signals that a write to the disk failed. Writes that were already durable remain so, the
 * durability of later ones is <em>unknown</em>, and the store accepts no further writes. Report
 * {@link io.quorate.raft.core.Input.StorageFailed} to each core, close the store, check the disk,
 * and reopen the store.
 *
 * <p>A failed write or fsync is not retried, because a second fsync can falsely report success.
 */
public final class StorageFailedException extends StorageException {
  private static final long serialVersionUID = 1;

  StorageFailedException(String disk, Throwable cause) {
    super(
        "%s: a write failed: %s; close the store, check the disk, open it again"
            .formatted(disk, cause),
        cause);
  }
}
