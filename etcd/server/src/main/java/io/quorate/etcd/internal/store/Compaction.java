package io.quorate.etcd.internal.store;

import io.quorate.etcd.internal.store.KeyTree.Node;
import org.jspecify.annotations.Nullable;

/**
 * Frees the versions that a compaction has made unreadable. For each key, these are all versions
 * older than the one that is current at the compacted revision, and that one too if it is a
 * tombstone. The work is incremental, because a million versions take about a second.
 *
 * <p>The change log is scanned backwards, so that a key's current version is visited before its
 * older ones.
 */
final class Compaction {
  private final long revision;
  private int remaining;

  Compaction(Store store) {
    revision = store.compacted();
    remaining = store.changes.indexOf(revision + 1);
  }

  /**
   * Processes up to {@code count} changes.
   *
   * @return the store without the freed versions; its change log is truncated only in the last step
   */
  Store step(Store store, int count) {
    Node keys = store.keys;
    long bytes = store.bytes();
    for (int i = 0; i < count && remaining > 0; i++) {
      remaining--;
      Version valid = store.changes.get(remaining);
      if (valid.isDropped()) {
        continue;
      }
      if (valid.isLive()) {
        bytes -= valid.dropOlder();
      } else {
        keys = without(keys, valid);
        bytes -= valid.drop();
      }
    }
    ChangeLog log =
        remaining == 0 ? store.changes.without(store.changes.indexOf(revision)) : store.changes;
    return new Store(keys, log, store.revision(), store.compacted(), bytes);
  }

  boolean isDone() {
    return remaining == 0;
  }

  /** Unlinks a tombstone, and removes its key from the tree if the key has no newer version. */
  private static @Nullable Node without(@Nullable Node keys, Version tombstone) {
    Version newest = KeyTree.get(keys, tombstone.key());
    if (newest == tombstone) {
      return KeyTree.remove(keys, tombstone.key());
    }
    for (Version at = newest; at != null; at = at.older()) {
      if (at.older() == tombstone) {
        at.unlinkOlder();
        break;
      }
    }
    return keys;
  }
}
