package io.quorate.etcd.internal.store;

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
 */
public final class KeySpace {
  private volatile Store latest = Store.EMPTY;
  private @Nullable Compaction compaction;

  /** The number of pinned stores. No history is freed while it is positive. */
  private final AtomicInteger pins = new AtomicInteger();

  /** Returns the latest committed store. */
  public Store latest() {
    return latest;
  }

  /** Starts the writes of a request. Only one request may be in progress at a time. */
  public Changes change() {
    return new Changes(latest);
  }

  /** Publishes the changes of a request. */
  public void commit(Changes changes) {
    latest = changes.store();
  }

  /** Replaces the store with one that was read from a snapshot. */
  public void restore(Store store) {
    latest = store;
    compaction = null;
  }

  /**
   * Makes the revisions before {@code revision} unreadable. {@link #reclaim} frees their memory.
   */
  public void compact(long revision) {
    Store store = latest;
    latest = new Store(store.keys, store.changes, store.revision(), revision, store.bytes());
    compaction = new Compaction(latest);
  }

  /**
   * Returns whether a revision is compacted, in which case a concurrent read may have missed keys.
   */
  public boolean isCompacted(long revision) {
    return revision < latest.compacted();
  }

  /**
   * Frees memory after a compaction, unless a store is pinned.
   *
   * @param changes the maximum number of changes to process
   * @return whether another call could free more now
   */
  public boolean reclaim(int changes) {
    Compaction current = compaction;
    if (current == null || pins.get() > 0) {
      return false;
    }
    latest = current.step(latest, changes);
    if (current.isDone()) {
      compaction = null;
    }
    return compaction != null;
  }

  /**
   * Pins and returns the latest store. Its history is not freed until {@link #release} is called.
   */
  public Store keep() {
    pins.incrementAndGet();
    return latest;
  }

  /** Unpins a store that {@link #keep} returned. Any thread may call this. */
  public void release() {
    pins.decrementAndGet();
  }
}
