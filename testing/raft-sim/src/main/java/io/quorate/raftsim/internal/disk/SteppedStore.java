package io.quorate.raftsim.internal.disk;

import io.quorate.raft.core.HardState;
import io.quorate.raft.core.Starts;
import io.quorate.raft.internal.replica.ReplicaStore;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Wraps a real store that has no threads, and does its I/O only when the simulation calls its
 * {@code pump} method. It lets the {@link WalDisk} schedule those calls and inject faults.
 */
final class SteppedStore implements ReplicaStore {
  private final ReplicaStore store;
  private final WalDisk disk;
  private final LargeBatches large;
  private final SplittableRandom random;
  private Runnable listener = () -> {};
  private boolean isPowerLost;
  private long lastWrite;
  private long compactedIndex;
  private long falselyDurable;

  /** The write that ends the repair of the log, until it is durable. */
  private long repairWrite = Long.MAX_VALUE;

  SteppedStore(ReplicaStore store, WalDisk disk, LargeBatches large, SplittableRandom random) {
    this.store = store;
    this.disk = disk;
    this.large = large;
    this.random = random;
  }

  /** Fails the store, which makes the simulation crash its node. */
  void losePower() {
    isPowerLost = true;
    listener.run();
  }

  @Override
  public void listen(Runnable changed) {
    listener = changed;
    store.listen(changed);
  }

  @Override
  public long persistedUpTo() {
    long durable = store.persistedUpTo();
    if (durable >= repairWrite) {
      repairWrite = Long.MAX_VALUE;
      disk.repaired();
    }
    return Math.max(durable, falselyDurable);
  }

  @Override
  public boolean hasFailed() {
    return isPowerLost || store.hasFailed();
  }

  @Override
  public void hardState(long write, HardState state) {
    store.hardState(write, state);
    lastWrite = write;
  }

  @Override
  public void append(long write, EntryBatch batch) {
    store.append(write, large.shrink(batch, random));
    lastWrite = write;
  }

  @Override
  public void truncate(long write, long firstIndex) {
    store.truncate(write, firstIndex);
  }

  @Override
  public void installSnapshot(long write, SnapshotMark mark) {
    store.installSnapshot(write, mark);
    compactedIndex = mark.index();
  }

  @Override
  public void compact(long index) {
    store.compact(index);
    compactedIndex = index;
  }

  @Override
  public void settled(long index) {
    store.settled(index);
  }

  @Override
  public void snapshotTaken(SnapshotMark mark) {
    store.snapshotTaken(mark);
  }

  /** Records that the log has been repaired and no longer lacks acknowledged entries. */
  @Override
  public void doubtOver(long write) {
    store.doubtOver(write);
    repairWrite = write;
  }

  /** Stores the boot numbers (incarnation numbers) of this node and its peers. */
  @Override
  public void starts(long write, Starts starts) {
    store.starts(write, starts);
  }

  @Override
  public void flush() {
    store.flush();
    disk.flushed();
    // Simulate a faulty disk that reports writes as durable before they are synced.
    if (disk.settings().lies()) {
      falselyDurable = lastWrite;
      listener.run();
    }
  }

  @Override
  public Entries range(long firstIndex, long lastIndex) {
    Entries entries = store.range(firstIndex, lastIndex);
    boolean isCached = random.nextDouble() >= disk.settings().cacheMiss();
    return new Entries() {
      // Returns whether the entries are cached in memory.
      @Override
      public boolean isAtHand() {
        return isCached && entries.isAtHand();
      }

      @Override
      public List<EntryBatch> read() throws IOException {
        if (!isCached && firstIndex <= compactedIndex) {
          throw new IOException("the segment of entry " + firstIndex + " has been reclaimed");
        }
        return large.expand(entries.read());
      }
    };
  }

  @Override
  public boolean hasRoom() {
    return store.hasRoom() && disk.reportsFreeSpace();
  }
}
