package io.quorate.raftsim.disk;

import io.quorate.raft.core.HardState;
import io.quorate.raft.core.Starts;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.replica.ReplicaStore;

/**
 * Wraps a real store that has no threads, and does its I/O only when the simulation calls its
 * {@code pump} method. The callbacks let {@link WalDisk} schedule those calls and track repairs.
 *
 * @param store the wrapped store
 * @param flushed called after each flush request
 * @param healed called when the log has been repaired and is no longer in doubt
 */
record PumpedStore(ReplicaStore store, Runnable flushed, Runnable healed) implements ReplicaStore {
  @Override
  public void listen(Runnable changed) {
    store.listen(changed);
  }

  @Override
  public long persistedUpTo() {
    return store.persistedUpTo();
  }

  @Override
  public boolean hasFailed() {
    return store.hasFailed();
  }

  @Override
  public void hardState(long write, HardState state) {
    store.hardState(write, state);
  }

  @Override
  public void append(long write, EntryBatch batch) {
    store.append(write, batch);
  }

  @Override
  public void truncate(long write, long firstIndex) {
    store.truncate(write, firstIndex);
  }

  @Override
  public void installSnapshot(long write, SnapshotMark mark) {
    store.installSnapshot(write, mark);
  }

  @Override
  public void compact(long index) {
    store.compact(index);
  }

  @Override
  public void settled(long index) {
    store.settled(index);
  }

  @Override
  public void snapshotTaken(SnapshotMark mark) {
    store.snapshotTaken(mark);
  }

  @Override
  public void doubtOver(long write) {
    store.doubtOver(write);
    healed.run();
  }

  @Override
  public void starts(long write, Starts starts) {
    store.starts(write, starts);
  }

  @Override
  public void flush() {
    store.flush();
    flushed.run();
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
