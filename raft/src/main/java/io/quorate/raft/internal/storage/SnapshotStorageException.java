package io.quorate.raft.internal.storage;

import io.quorate.raft.storage.StorageException;

/**
 * Signals that a disk operation on a snapshot failed. Earlier snapshots are unchanged. The snapshot
 * that was being written or received is unavailable, and the operation may be retried.
 */
public final class SnapshotStorageException extends StorageException {
  private static final long serialVersionUID = 1;

  SnapshotStorageException(String disk, String doing, Throwable cause) {
    super(
        "%s: cannot %s: %s; check that the disk is readable and writable"
            .formatted(disk, doing, cause),
        cause);
  }
}
