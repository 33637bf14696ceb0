package io.quorate.raft.storage;

/**
 * Signals that a snapshot is corrupt. Discard any data already read from it, and use an older
 * snapshot or one from another node.
 */
public final class SnapshotDamagedException extends StorageException {
  private static final long serialVersionUID = 1;

  public SnapshotDamagedException(String file, String field, Object value, String rule) {
    super("%s: %s: %s (expected: %s)".formatted(file, field, value, rule), null);
  }

  public SnapshotDamagedException(SnapshotDamagedException damage, String remedy) {
    super(damage.getMessage() + "; " + remedy, damage);
  }
}
