package io.quorate.etcd.internal.store;

import io.quorate.etcd.internal.store.KeyTree.Node;
import java.util.ArrayDeque;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An MVCC snapshot: all keys as of one revision, with their history since the last compaction. Any
 * thread may read it.
 *
 * <p>The store is immutable, except that a later compaction unlinks old versions in place. A
 * concurrent read of a past revision may therefore miss keys, and its result must be discarded if
 * {@link KeySpace#isCompacted} is true for that revision afterwards.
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

  /** Returns the latest revision, which starts at 1. */
  public long revision() {
    return revision;
  }

  /** Returns the compacted revision, before which nothing can be read; -1 if there is none. */
  public long compacted() {
    return compacted;
  }

  /** Returns the estimated memory usage of the keys and their history. */
  public long bytes() {
    return bytes;
  }

  /** Returns the number of keys at the latest revision. */
  public int size() {
    return KeyTree.live(keys);
  }

  /** Returns the current version of a key, or null if the key does not exist. */
  public @Nullable Version get(byte[] key) {
    Version newest = KeyTree.get(keys, key);
    return newest == null || !newest.isLive() ? null : newest;
  }

  /**
   * Visits the keys that existed at a revision, in order, until the visitor returns false.
   *
   * @param at the revision, which must be neither compacted nor in the future
   */
  public void visit(KeyRange range, long at, Predicate<Version> visitor) {
    KeyTree.visit(
        keys,
        range,
        /* needsDeleted= */ at < revision,
        newest -> {
          Version then = newest.at(at);
          return then == null || !then.isLive() || visitor.test(then);
        });
  }

  /** Counts the keys of a range at the latest revision, in logarithmic time. */
  public int count(KeyRange range) {
    return range.isEmpty()
        ? 0
        : KeyTree.liveBefore(keys, range.to()) - KeyTree.liveBefore(keys, range.from());
  }

  /**
   * Visits the changes to a range in write order, until the visitor returns false. Changes outside
   * the range may be visited too, so the visitor must filter. For a single key, it normally follows
   * the key's version chain and avoids scanning the change log.
   *
   * @param from the first revision, which must not be compacted
   */
  public void visitChanges(KeyRange range, long from, Predicate<Version> visitor) {
    // A tombstone at exactly the compacted revision remains only in the change log.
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
   * Visits all changes in write order, until the visitor returns false.
   *
   * @param from the first revision, which must not be compacted
   */
  public void visitChanges(long from, Predicate<Version> visitor) {
    for (int i = changes.indexOf(from); i < changes.size(); i++) {
      if (!visitor.test(changes.get(i))) {
        return;
      }
    }
  }

  /**
   * Returns the key's version before the revision of a change, or null if the key did not exist or
   * that version is compacted. Differs from {@link #before} if one transaction changed the key
   * twice.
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

  /** Returns the version that a change replaced, or null if there was none or it is compacted. */
  public @Nullable Version before(Version change) {
    long last = change.modified() - 1;
    Version older = last < compacted ? null : change.older();
    return older == null || !older.isLive() ? null : older;
  }
}
