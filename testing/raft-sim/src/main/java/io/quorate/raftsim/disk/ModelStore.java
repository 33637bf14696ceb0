package io.quorate.raftsim.disk;

import io.quorate.raft.core.HardState;
import io.quorate.raft.core.Starts;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.replica.ReplicaStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * The store of a running node on a {@link ModelDisk}. It buffers writes, and applies them to the
 * disk when a simulated fsync completes.
 */
final class ModelStore implements ReplicaStore {
  private final ModelDisk disk;

  /** The entries as written, durable or not. */
  private final StoredLog written;

  /**
   * The writes that are not durable, oldest first; an fsync was requested for the first {@code
   * flushed}.
   */
  private final Deque<DiskOp> pending = new ArrayDeque<>();

  private int flushed;
  private boolean forcing;
  private boolean dead;
  private boolean failed;
  private long persistedUpTo;
  private Runnable changed = () -> {};

  ModelStore(ModelDisk disk, StoredLog written) {
    this.disk = disk;
    this.written = written;
  }

  @Override
  public void listen(Runnable listener) {
    changed = listener;
  }

  @Override
  public long persistedUpTo() {
    return persistedUpTo;
  }

  @Override
  public boolean hasFailed() {
    return failed;
  }

  private void write(long number, Consumer<DiskState> effect) {
    if (!dead) {
      pending.add(new DiskOp(number, effect));
    }
  }

  @Override
  public void hardState(long write, HardState state) {
    write(write, target -> target.hardState(state));
  }

  @Override
  public void append(long write, EntryBatch batch) {
    written.append(batch);
    write(write, target -> target.append(batch));
  }

  @Override
  public void truncate(long write, long firstIndex) {
    written.truncateFrom(firstIndex);
    write(write, target -> target.truncateFrom(firstIndex));
  }

  @Override
  public void installSnapshot(long write, SnapshotMark mark) {
    written.resetTo(mark.index(), mark.term());
    write(
        write,
        target -> {
          target.installSnapshot(mark);
          disk.vault().forgetBefore(mark.index());
        });
  }

  @Override
  public void compact(long index) {
    written.compactTo(index);
    write(0, target -> target.compactTo(index));
  }

  @Override
  public void snapshotTaken(SnapshotMark mark) {
    write(
        0,
        target -> {
          target.snapshotTaken(mark);
          disk.vault().forgetBefore(mark.index());
        });
  }

  @Override
  public void doubtOver(long write) {
    write(write, DiskState::doubtOver);
  }

  @Override
  public void starts(long write, Starts starts) {
    write(write, target -> target.starts(starts));
  }

  @Override
  public void flush() {
    flushed = pending.size();
    if (disk.habits().lies()) {
      for (DiskOp op : pending) {
        reportDurable(op);
      }
    }
    force();
  }

  private void force() {
    if (forcing || flushed == 0 || dead) {
      return;
    }
    forcing = true;
    int count = flushed;
    disk.world().after(disk.forceNanos(), () -> forced(count));
  }

  private void forced(int count) {
    if (dead) {
      return;
    }
    forcing = false;
    if (disk.random().nextDouble() < disk.habits().failedForce()) {
      persistPrefix(disk.random().nextInt(pending.size() + 1));
      dead = true;
      failed = true;
      changed.run();
      return;
    }
    DiskOp last = null;
    for (int i = 0; i < count; i++) {
      DiskOp op = pending.remove();
      op.effect().accept(disk.state());
      last = op.write() == 0 ? last : op;
    }
    flushed -= count;
    if (last != null && !disk.habits().lies()) {
      reportDurable(last);
    }
    force();
  }

  private void reportDurable(DiskOp op) {
    if (op.write() != 0) {
      persistedUpTo = op.write();
      changed.run();
    }
  }

  /** Simulates a crash, which only a random prefix of the pending writes survives. */
  void crash() {
    if (!dead) {
      persistPrefix(disk.random().nextInt(pending.size() + 1));
      dead = true;
    }
  }

  private void persistPrefix(int count) {
    for (int i = 0; i < count; i++) {
      pending.remove().effect().accept(disk.state());
    }
    pending.clear();
  }

  @Override
  public Entries range(long firstIndex, long lastIndex) {
    List<EntryBatch> found = written.range(firstIndex, lastIndex);
    boolean cached = disk.random().nextDouble() >= disk.habits().cacheMiss();
    return new Entries() {
      @Override
      public boolean isAtHand() {
        return cached;
      }

      @Override
      public List<EntryBatch> read() throws IOException {
        if (found == null || (!cached && firstIndex <= written.baseIndex())) {
          throw new IOException(
              "entries %d..%d are not available".formatted(firstIndex, lastIndex));
        }
        return found;
      }
    };
  }

  @Override
  public boolean hasRoom() {
    return !disk.isFull() && disk.random().nextDouble() >= disk.habits().full();
  }
}
