package io.quorate.etcd.store;

import io.quorate.core.internal.Internal;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Holds the latest {@link Store}. Any thread may read it; one thread at a time changes it.
 *
 * <pre>{@code
 * Changes changes = keys.change();
 * changes.put(key, value, 0);
 * keys.commit(changes);
 * }</pre>
 *
 * @hidden
 */
@Internal
public final class KeySpace {
  private volatile Store latest = Store.EMPTY;
  private @Nullable Compaction compaction;

  /** How many stores are in use whose whole history must stay. */
  private final AtomicInteger kept = new AtomicInteger();

  /** The latest store. */
  public Store latest() {
    return latest;
  }

  /** Begins a request; only one may be open. */
  public Changes change() {
    return new Changes(latest);
  }

  /** Publishes the changes of a request. */
  public void commit(Changes changes) {
    latest = changes.store();
  }

  /** Replaces everything. */
  public void restore(Store store) {
    latest = store;
    compaction = null;
  }

  /**
   * Makes the revisions before {@code revision} unreadable. What they take in memory is freed by
   * {@link #reclaim}.
   */
  public void compact(long revision) {
    Store store = latest;
    latest = new Store(store.keys, store.changes, store.revision(), revision, store.bytes());
    compaction = new Compaction(latest);
  }

  /** Whether a revision that was read meanwhile may have lacked keys. */
  public boolean isCompacted(long revision) {
    return revision < latest.compacted();
  }

  /**
   * Frees memory after a compaction.
   *
   * @param changes how many changes it handles at most
   * @return whether more is left, and can be freed now
   */
  public boolean reclaim(int changes) {
    Compaction current = compaction;
    if (current == null || kept.get() > 0) {
      return false;
    }
    latest = current.step(latest, changes);
    if (current.isDone()) {
      compaction = null;
    }
    return compaction != null;
  }

  /** The latest store, whose history stays as it is until {@link #release}. */
  public Store keep() {
    kept.incrementAndGet();
    return latest;
  }

  /** A store of {@link #keep} is not used any more; any thread. */
  public void release() {
    kept.decrementAndGet();
  }
}
