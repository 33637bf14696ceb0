package io.quorate.etcd.internal.store;

import io.quorate.etcd.internal.store.KeyTree.Node;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The uncommitted writes of one request, which all get the same revision. The request reads its own
 * writes; other readers see them only after {@link KeySpace#commit}.
 */
public final class Changes {
  private final Store before;
  private final long revision;
  private final List<Version> written = new ArrayList<>();
  private @Nullable Node keys;
  private ChangeLog log;
  private long bytes;

  /** Returns an instance for a read-only request, which is never committed. */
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

  /** Returns a view of the store that includes the writes so far. */
  public Store store() {
    return written.isEmpty() ? before : new Store(keys, log, revision, before.compacted(), bytes);
  }

  /** Returns the versions written so far, in order. */
  public List<Version> written() {
    return written;
  }

  /** Writes a key; the arrays must not be changed afterwards. */
  public void put(byte[] key, byte[] value, long lease) {
    Version newest = KeyTree.get(keys, key);
    // All versions of a key share its array.
    write(Version.put(newest == null ? key : newest.key(), value, lease, revision, newest));
  }

  /** Deletes the keys of a range, and returns their previous versions. */
  public List<Version> delete(KeyRange range) {
    List<Version> found = new ArrayList<>();
    KeyTree.visit(
        keys,
        range,
        /* needsDeleted= */ false,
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
