package io.quorate.raft.storage;

/**
 * Signals that the data was written by a newer release or by another program. Nothing was changed;
 * open the data with the release that wrote it.
 */
public final class StoreFormatException extends StorageException {
  private static final long serialVersionUID = 1;

  public StoreFormatException(String disk, String field, Object value, String rule) {
    super("%s: %s: %s (expected: %s)".formatted(disk, field, value, rule), null);
  }
}
