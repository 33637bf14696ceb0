package io.quorate.raft.internal.storage;

import io.quorate.raft.storage.StorageException;

/**
 * Signals that the disk has no space for a write. The write had no effect; retry it with the
 * reserved space, or once space is available. Reject proposals and entries while {@link
 * RaftStore#hasRoom} is false, and compact the log or free disk space.
 */
public final class StoreFullException extends StorageException {
  private static final long serialVersionUID = 1;

  StoreFullException(String disk, Throwable cause) {
    super(
        "%s: no space left for entries; compact the log, or free disk space: %s"
            .formatted(disk, cause.getMessage()),
        cause);
  }
}
