package io.quorate.etcd.store;

import io.quorate.etcd.store.KeyTree.Node;
import org.jspecify.annotations.Nullable;

/**
 * Removes what nobody can read after a compaction: of each key all versions before the one that is
 * valid at the compacted revision, and that one too if it is a deletion. In steps, since a million
 * versions take about a second.
 *
 * <p>It goes through the changes from the last one backwards, so that it meets the valid version of
 * a key before all older ones.
 */
final class Compaction {
  private final long revision;
  private int left;

  Compaction(Store store) {
    revision = store.compacted();
    left = store.changes.indexOf(revision + 1);
  }

  /**
   * Handles some changes.
   *
   * @return the store without what is removed; its log is only cut at the end
   */
  Store step(Store store, int count) {
    Node keys = store.keys;
    long bytes = store.bytes();
    for (int i = 0; i < count && left > 0; i++) {
      left--;
      Version valid = store.changes.get(left);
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
        left == 0 ? store.changes.without(store.changes.indexOf(revision)) : store.changes;
    return new Store(keys, log, store.revision(), store.compacted(), bytes);
  }

  boolean isDone() {
    return left == 0;
  }

  /** Removes the deletion with which the remaining history of a key begins. */
  private static @Nullable Node without(@Nullable Node keys, Version deletion) {
    Version newest = KeyTree.get(keys, deletion.key());
    if (newest == deletion) {
      return KeyTree.remove(keys, deletion.key());
    }
    for (Version at = newest; at != null; at = at.older()) {
      if (at.older() == deletion) {
        at.beginHistory();
        break;
      }
    }
    return keys;
  }
}
