package io.quorate.raftsim.internal.disk;

import io.quorate.raft.core.HardState;
import io.quorate.raft.core.Starts;
import io.quorate.raft.internal.replica.ReplicaStore;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * Observes a store and keeps the contents that its disk must have: once the store has reported a
 * write as durable, the disk must hold it. The invariants are checked against this, not against
 * what the node reports.
 */
public final class WatchedStore implements ReplicaStore {
  private final ReplicaStore store;
  private final StoreWatcher watcher;
  private final StoredLog written;
  private final DiskState durable;
  private final Deque<DiskOp> pending = new ArrayDeque<>();
  private boolean crashed;

  /**
   * Wraps a store.
   *
   * @param store the store
   * @param written the entries that were found at the start; updated by each write
   * @param durable the contents that the disk must have; updated when writes become durable
   */
  public WatchedStore(
      ReplicaStore store, StoreWatcher watcher, StoredLog written, DiskState durable) {
    this.store = store;
    this.watcher = watcher;
    this.written = written;
    this.durable = durable;
  }

  /** The entries as written, durable or not. */
  public StoredLog written() {
    return written;
  }

  /** Marks the node as crashed, so that later writes are ignored. */
  public void die() {
    crashed = true;
  }

  @Override
  public void listen(Runnable changed) {
    store.listen(() -> {
      if (!crashed) {
        markDurable(store.persistedUpTo());
        changed.run();
      }
    });
  }

  @Override
  public long persistedUpTo() {
    long upTo = store.persistedUpTo();
    markDurable(upTo);
    return upTo;
  }

  @Override
  public boolean hasFailed() {
    return store.hasFailed();
  }

  private void markDurable(long upTo) {
    while (!pending.isEmpty() && pending.peek().write() <= upTo) {
      pending.remove().effect().accept(durable);
    }
  }

  private boolean trackWrite(long write, Consumer<DiskState> effect) {
    if (crashed) {
      return false;
    }
    watcher.beforeEffect();
    if (crashed) {
      return false;
    }
    pending.add(new DiskOp(write, effect));
    return true;
  }

  @Override
  public void hardState(long write, HardState state) {
    if (trackWrite(write, target -> target.hardState(state))) {
      store.hardState(write, state);
    }
  }

  @Override
  public void append(long write, EntryBatch batch) {
    if (trackWrite(write, target -> target.append(batch))) {
      watcher.onAppend(batch);
      written.append(batch);
      store.append(write, batch);
    }
  }

  @Override
  public void truncate(long write, long firstIndex) {
    if (trackWrite(write, target -> target.truncateFrom(firstIndex))) {
      watcher.onTruncate(firstIndex);
      written.truncateFrom(firstIndex);
      store.truncate(write, firstIndex);
    }
  }

  @Override
  public void installSnapshot(long write, SnapshotMark mark) {
    if (trackWrite(write, target -> target.installSnapshot(mark))) {
      watcher.onInstall(mark);
      written.resetTo(mark.index(), mark.term());
      store.installSnapshot(write, mark);
    }
  }

  @Override
  public void compact(long index) {
    if (trackWrite(0, target -> target.compactTo(index))) {
      written.compactTo(index);
      store.compact(index);
    }
  }

  @Override
  public void settled(long index) {
    store.settled(index);
  }

  @Override
  public void snapshotTaken(SnapshotMark mark) {
    if (trackWrite(0, target -> target.snapshotTaken(mark))) {
      store.snapshotTaken(mark);
    }
  }

  /** Records that the log has been repaired and no longer lacks acknowledged entries. */
  @Override
  public void doubtOver(long write) {
    if (trackWrite(write, DiskState::doubtOver)) {
      store.doubtOver(write);
    }
  }

  /** Stores the boot numbers (incarnation numbers) of this node and its peers. */
  @Override
  public void starts(long write, Starts starts) {
    if (trackWrite(write, target -> target.starts(starts))) {
      store.starts(write, starts);
    }
  }

  @Override
  public void flush() {
    if (!crashed) {
      store.flush();
    }
  }

  @Override
  public Entries range(long firstIndex, long lastIndex) {
    return store.range(firstIndex, lastIndex);
  }

  @Override
  public boolean hasRoom() {
    return store.hasRoom();
  }
}
