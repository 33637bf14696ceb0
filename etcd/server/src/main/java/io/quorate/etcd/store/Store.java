package io.quorate.etcd.store;

import io.quorate.etcd.store.KeyTree.Node;
import java.util.ArrayDeque;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All keys as of one revision, with their history since the last compaction. Immutable, for any
 * thread.
 *
 * <p>A read of an earlier revision may meet a compaction that began after it: then it lacks keys,
 * and must be given up. {@link KeySpace#isCompacted} tells.
 */
public final class Store {
  static final Store EMPTY = new Store(null, ChangeLog.EMPTY, 1, -1, 0);

  final @Nullable Node keys;
  final ChangeLog changes;
  private final long revision;
  private final long compacted;
  private final long bytes;

  Store(@Nullable Node keys, ChangeLog changes, long revision, long compacted, long bytes) {
    this.keys = keys;
    this.changes = changes;
    this.revision = revision;
    this.compacted = compacted;
    this.bytes = bytes;
  }

  /** The latest revision; 1 for an empty store. */
  public long revision() {
    return revision;
  }

  /** Revisions before this one cannot be read; -1 if nothing was compacted. */
  public long compacted() {
    return compacted;
  }

  /** What the keys take in memory, about. */
  public long bytes() {
    return bytes;
  }

  /** How many keys there are in the latest revision. */
  public int size() {
    return KeyTree.live(keys);
  }

  /** A key in the latest revision; null if it does not exist. */
  public @Nullable Version get(byte[] key) {
    Version newest = KeyTree.get(keys, key);
    return newest == null || !newest.isLive() ? null : newest;
  }

  /**
   * Visits the keys that existed at a revision, in order, until the visitor returns false.
   *
   * @param at not compacted, and not after the latest
   */
  public void visit(KeyRange range, long at, Predicate<Version> visitor) {
    KeyTree.visit(
        keys,
        range,
        newest -> {
          Version then = newest.at(at);
          return then == null || !then.isLive() || visitor.test(then);
        });
  }

  /** How many keys of a range exist in the latest revision; takes no longer for many. */
  public int count(KeyRange range) {
    return range.isEmpty()
        ? 0
        : KeyTree.liveBefore(keys, range.to()) - KeyTree.liveBefore(keys, range.from());
  }

  /**
   * Visits what was written from a revision on, in order, until the visitor returns false: at least
   * the changes of a range. For a single key it takes no longer if many others were written.
   *
   * @param from not compacted
   */
  public void visitChanges(KeyRange range, long from, Predicate<Version> visitor) {
    // A deletion in the compacted revision itself is only left in the log.
    if (!range.isSingle() || from <= compacted) {
      visitChanges(from, visitor);
      return;
    }
    ArrayDeque<Version> versions = new ArrayDeque<>();
    Version each = KeyTree.get(keys, range.from());
    while (each != null && each.modified() >= from) {
      versions.push(each);
      each = each.older();
    }
    for (Version version : versions) {
      if (!visitor.test(version)) {
        return;
      }
    }
  }

  /**
   * Visits what was written from a revision on, in order, until the visitor returns false.
   *
   * @param from not compacted
   */
  public void visitChanges(long from, Predicate<Version> visitor) {
    for (int i = changes.indexOf(from); i < changes.size(); i++) {
      if (!visitor.test(changes.get(i))) {
        return;
      }
    }
  }

  /**
   * The key as it was before the revision of a change; null if it did not exist, or that is
   * compacted. A revision may change a key twice.
   */
  public @Nullable Version beforeRevision(Version change) {
    Version first = change;
    Version older = first.older();
    while (older != null && older.modified() == change.modified()) {
      first = older;
      older = first.older();
    }
    return before(first);
  }

  /** The version that a change has replaced; null if there was none, or it is compacted. */
  public @Nullable Version before(Version change) {
    long last = change.modified() - 1;
    Version older = last < compacted ? null : change.older();
    return older == null || !older.isLive() ? null : older;
  }
}
