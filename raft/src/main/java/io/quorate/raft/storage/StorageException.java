package io.quorate.raft.storage;

import org.jspecify.annotations.Nullable;

/** The base class of storage failures. Each subclass documents how to recover. */
public abstract class StorageException extends RuntimeException {
  private static final long serialVersionUID = 1;

  protected StorageException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
