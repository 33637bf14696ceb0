package io.quorate.etcd.store;

import io.quorate.etcd.store.KeyTree.Node;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one request, which all get the same revision. Its reads see them; others do not
 * before {@link KeySpace#commit}.
 */
public final class Changes {
  private final Store before;
  private final long revision;
  private final List<Version> written = new ArrayList<>();
  private @Nullable Node keys;
  private ChangeLog log;
  private long bytes;

  /** Changes that nobody commits: for what only reads. */
  public static Changes on(Store store) {
    return new Changes(store);
  }

  Changes(Store before) {
    this.before = before;
    revision = before.revision() + 1;
    keys = before.keys;
    log = before.changes;
    bytes = before.bytes();
  }

  /** The store as it is with the changes so far. */
  public Store store() {
    return written.isEmpty() ? before : new Store(keys, log, revision, before.compacted(), bytes);
  }

  /** What was written so far, in order. */
  public List<Version> written() {
    return written;
  }

  /** Writes a key; the arrays must not be changed afterwards. */
  public void put(byte[] key, byte[] value, long lease) {
    Version newest = KeyTree.get(keys, key);
    // All versions of a key share its array.
    write(Version.put(newest == null ? key : newest.key(), value, lease, revision, newest));
  }

  /** Deletes the keys of a range, and returns them as they were. */
  public List<Version> delete(KeyRange range) {
    List<Version> found = new ArrayList<>();
    KeyTree.visit(
        keys,
        range,
        newest -> {
          if (newest.isLive()) {
            found.add(newest);
          }
          return true;
        });
    found.forEach(each -> write(each.deleted(revision)));
    return found;
  }

  private void write(Version next) {
    keys = KeyTree.put(keys, next);
    log = log.append(next);
    bytes += next.bytes();
    written.add(next);
  }
}
