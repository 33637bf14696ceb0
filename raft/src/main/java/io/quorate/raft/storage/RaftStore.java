package io.quorate.raft.storage;

import static java.util.Objects.requireNonNull;

import io.quorate.core.wal.Disk;
import io.quorate.core.wal.FileSystemDisk;
import io.quorate.core.wal.Recovery;
import io.quorate.core.wal.Room;
import io.quorate.core.wal.WalClosedException;
import io.quorate.core.wal.WalEntry;
import io.quorate.core.wal.WalException;
import io.quorate.core.wal.WalFullException;
import io.quorate.core.wal.WalPoisonedException;
import io.quorate.core.wal.WalRuntime;
import io.quorate.core.wal.WriteAheadLog;
import io.quorate.raft.log.SnapshotMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The durable state of all groups of one node, on one disk: one log that the groups share, so that
 * one fsync serves them all, and two small files for each group's hard state.
 *
 * <p><b>Durability.</b> Writes are appended without an fsync; {@link GroupStore#flush}, called once
 * a turn, requests one for all writes before it. A write is durable once {@link
 * GroupStore#persistedUpTo} has reached its number.
 *
 * <p><b>Corruption.</b> A corrupt log does not keep the store from opening. A group that may have
 * lost acknowledged entries starts in doubt ({@link io.quorate.raft.core.Restored#inDoubt}); the
 * other groups start normally.
 *
 * <p><b>Space.</b> The log deletes its oldest segments once no group needs them. A group that is in
 * the log but was not opened prevents that: open or {@link #drop} all of {@link #groups}. One that
 * is quiet needs a {@link #rewrite} from time to time.
 *
 * <p><b>Threads.</b> All methods may be called by any thread, unless the runtime is inline: then
 * all of this store, its groups included, is used by one thread at a time, and works inside {@link
 * #pump} only.
 */
public final class RaftStore implements AutoCloseable {
  /** The largest group id. */
  public static final int GROUP_MAX = WalEntry.STREAM_MAX;

  private static final Logger LOG = LoggerFactory.getLogger(RaftStore.class);

  private final Disk disk;
  private final RaftStoreConfig config;
  private final WriteAheadLog wal;
  private final StoreReplay found;
  private final Background background;
  private final LongSupplier random;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Integer, GroupStore> open = new ConcurrentSkipListMap<>();
  private final AtomicReference<@Nullable StorageFailedException> failure = new AtomicReference<>();
  private final AtomicBoolean reclaiming = new AtomicBoolean();

  /** The callbacks of the open groups. */
  private final CopyOnWriteArrayList<Runnable> listeners = new CopyOnWriteArrayList<>();

  /** The position of the record with the format version; guarded by the lock. */
  private long storePosition;

  private RaftStore(
      Disk disk, RaftStoreConfig config, WriteAheadLog wal, StoreReplay found, WalRuntime runtime) {
    this.disk = disk;
    this.config = config;
    this.wal = wal;
    this.found = found;
    background = new Background(runtime.inline());
    random = runtime.salts();
    storePosition = found.storePosition();
  }

  /** Opens the store in a directory; creates the directory if it is missing. */
  public static RaftStore open(Path directory, RaftStoreConfig config) {
    return open(new FileSystemDisk(directory), config, WalRuntime.threads());
  }

  /**
   * Opens the store on a disk, and reads its whole log.
   *
   * @throws StoreFormatException if a newer release has written it; nothing was changed
   * @throws WalException if the log cannot be opened: it is in use by another process, unreadable,
   *     of a newer format, or there is no space for its first segment
   */
  public static RaftStore open(Disk disk, RaftStoreConfig config, WalRuntime runtime) {
    requireNonNull(disk, "disk");
    requireNonNull(config, "config");
    StoreReplay replay = new StoreReplay(disk.describe(), new Tombstones(disk));
    WriteAheadLog wal = WriteAheadLog.open(disk, config.wal(), runtime, replay);
    RaftStore store = new RaftStore(disk, config, wal, replay, runtime);
    try {
      store.fitTombstones();
      if (store.storePosition < 0) {
        wal.awaitDurable(store.writeFormat());
      }
      return store;
    } catch (RuntimeException e) {
      store.release(e);
      throw e;
    }
  }

  private void fitTombstones() {
    try {
      found.tombstones().fit(wal.firstPosition(), wal.recovery().nextPosition());
    } catch (IOException e) {
      throw fail(e);
    }
  }

  private void release(RuntimeException why) {
    try {
      close();
    } catch (RuntimeException e) {
      why.addSuppressed(e);
    }
  }

  private long writeFormat() {
    ByteBuffer payload = StoreRecords.version();
    long end =
        append(
            StoreRecords.STORE, 0, StoreRecords.MAGIC, StoreRecords.VERSION, payload, Room.RESERVE);
    storePosition = end - WriteAheadLog.encodedBytes(payload.remaining());
    return end;
  }

  /** The ids of the groups that are in the log or open. */
  public Set<Integer> groups() {
    lock.lock();
    try {
      Set<Integer> numbers = new TreeSet<>(open.keySet());
      found
          .groups()
          .forEach(
              (number, events) -> {
                if (events.isKnown()) {
                  numbers.add(number);
                }
              });
      return numbers;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Opens a group, or creates it. Its boot counter has been increased, durably, when this returns.
   * Blocks for two fsyncs.
   *
   * @param group its id, 0 to {@link #GROUP_MAX}
   * @param beginning the empty snapshot, at index 0, with which a new group begins; for an existing
   *     group it is used only if all its data is lost
   * @param snapshots the group's snapshots
   * @param changed called when {@link GroupStore#persistedUpTo} may have increased or the store has
   *     failed, by a thread of this store, or by one whose write has just failed. Must only notify
   *     the group's thread, and must not throw
   * @throws IllegalStateException if the group is already open
   * @throws StorageFailedException if the disk fails
   * @throws StoreFullException if there is no space for one record
   */
  public GroupStore open(
      int group, SnapshotMark beginning, SnapshotStore snapshots, Runnable changed) {
    requireGroup(group);
    requireNonNull(snapshots, "snapshots");
    requireNonNull(changed, "changed");
    if (beginning.index() != 0) {
      throw new IllegalArgumentException(
          "beginning: index %d (expected: 0)".formatted(beginning.index()));
    }
    lock.lock();
    try {
      if (open.containsKey(group)) {
        throw new IllegalStateException("group: %d is open (expected: once)".formatted(group));
      }
      if (dropping().contains(group)) {
        throw new IllegalStateException(
            "group: %d is being dropped (expected: that to be finished)".formatted(group));
      }
      GroupOpening opening = new GroupOpening(this, group, beginning, snapshots, changed);
      GroupStore store = opening.open(found.group(group));
      found.remove(group);
      open.put(group, store);
      listeners.add(changed);
      return store;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Deletes a group, open or not, that nothing writes to any more. After a crash it is whole, gone,
   * or among {@link #dropping}. Its id may be used again. Blocks.
   *
   * @param deleteSnapshots runs once the drop is decided
   * @throws StorageFailedException if the disk fails
   */
  public void drop(int group, Runnable deleteSnapshots) {
    requireGroup(group);
    background.drain();
    lock.lock();
    try {
      long position = wal.nextPosition();
      wal.awaitDurable(position);
      found.tombstones().begin(group, position);
      found.remove(group);
      GroupStore dropped = open.remove(group);
      if (dropped != null) {
        listeners.remove(dropped.listener());
      }
      deleteSnapshots.run();
      found.tombstones().finish(group);
    } catch (IOException | WalException e) {
      throw fail(e);
    } finally {
      lock.unlock();
    }
    reclaim();
  }

  /** The groups whose {@link #drop} was interrupted, and has to be repeated. */
  public List<Integer> dropping() {
    lock.lock();
    try {
      return found.tombstones().unfinished();
    } finally {
      lock.unlock();
    }
  }

  /** The position after the last record of the log. */
  public long position() {
    return wal.nextPosition();
  }

  /** How many bytes the log has from its first segment on. */
  public long logBytes() {
    return wal.nextPosition() - wal.firstPosition();
  }

  /** How many bytes of the log lie behind the oldest entry of an open group; 0 if it has none. */
  public long pinnedBytes(int group) {
    GroupStore store = open.get(group);
    return store == null ? 0 : Math.max(0, position() - store.neededFrom());
  }

  /** The last entry of an open group that has more than so many bytes of the log behind it. */
  public long lastOlderThan(int group, long bytes) {
    GroupStore store = open.get(group);
    return store == null ? 0 : store.lastBefore(position() - bytes);
  }

  /**
   * Writes the entries of an open group again at the end of the log, so that {@link #reclaim} can
   * delete where they were. Blocks, and so do the group's writes meanwhile.
   *
   * @param room the reserve only for few entries: the store fails if they use it up
   * @throws StorageException if they cannot be read or written; they stay where they are
   */
  public void rewrite(int group, Room room) {
    lock.lock();
    try {
      GroupStore store = open.get(group);
      if (store != null) {
        store.rewrite(room);
      }
    } finally {
      lock.unlock();
    }
  }

  /** How many bytes may still be written to the disk; -1 if it does not tell. */
  public long freeBytes() {
    try {
      return disk.usableBytes();
    } catch (IOException unknown) {
      return -1;
    }
  }

  private static void requireGroup(int group) {
    if (group < 0 || group > GROUP_MAX) {
      throw new IllegalArgumentException("group: %d (expected: 0..%d)".formatted(group, GROUP_MAX));
    }
  }

  /**
   * Whether there is space for entries. While there is none, refuse proposals, and drop the
   * leader's messages with entries: the core relies on every entry that it has accepted being
   * written.
   */
  public boolean hasRoom() {
    return wal.hasRoom();
  }

  /** The failure after which nothing is written any more; empty while the store works. */
  public Optional<StorageFailedException> failure() {
    return Optional.ofNullable(failure.get());
  }

  /** What was found when the log was opened, corruption included. */
  public Recovery recovery() {
    return wal.recovery();
  }

  /** The number of fsyncs of the log since it was opened. */
  public long forces() {
    return wal.forces();
  }

  /**
   * Deletes the oldest segments of the log that no group needs any more. {@link GroupStore#compact}
   * calls it in the background. Blocks.
   *
   * @throws StorageFailedException if the disk fails
   * @throws StoreFullException if there is no space for a record of each group
   */
  public void reclaim() {
    lock.lock();
    try {
      long needed = wal.durablePosition();
      for (GroupStore group : open.values()) {
        needed = Math.min(needed, group.neededFrom());
      }
      for (GroupEvents group : found.groups().values()) {
        needed = Math.min(needed, group.neededFrom());
      }
      if (needed - wal.firstPosition() >= config.wal().segmentBytes()) {
        carryForward(needed);
        wal.truncateBefore(needed);
      }
    } catch (WalPoisonedException | WalClosedException e) {
      throw fail(e);
    } catch (WalException e) {
      LOG.warn("raft.reclaim.failed disk={} cause={}", disk.describe(), e.toString());
    } finally {
      lock.unlock();
    }
  }

  /** Repeats the records before {@code position} that are still needed, durably. */
  private void carryForward(long position) {
    if (storePosition < position) {
      writeFormat();
    }
    for (GroupStore group : open.values()) {
      group.carryForward(position);
    }
    wal.awaitDurable(wal.nextPosition());
  }

  /** Reclaims space in the background; requests are merged while one is waiting. */
  void reclaimSoon() {
    if (reclaiming.compareAndSet(false, true)) {
      background.execute(
          () -> {
            reclaiming.set(false);
            try {
              reclaim();
            } catch (StorageException e) {
              LOG.warn("raft.reclaim.failed disk={} cause={}", disk.describe(), e.toString());
            }
          });
    }
  }

  /**
   * For inline stores only: runs the pending work, which is slots, reclaiming, and the log's writes
   * that are due.
   *
   * @throws IllegalStateException if the store has threads of its own
   */
  public void pump() {
    background.pump();
    wal.pump();
  }

  /** Appends to the log, without an fsync; throws exceptions of this package only. */
  long append(int type, int group, long word0, long word1, ByteBuffer payload, Room room) {
    requireWorking();
    try {
      return wal.append(type, group, word0, word1, payload, false, room);
    } catch (WalFullException full) {
      throw new StoreFullException(disk.describe(), full);
    } catch (WalPoisonedException | WalClosedException e) {
      throw fail(e);
    }
  }

  private void requireWorking() {
    StorageFailedException failed = failure.get();
    if (failed != null) {
      throw new StorageFailedException(disk.describe(), failed);
    }
  }

  /** Stops all writes and notifies all groups. */
  StorageFailedException fail(Throwable cause) {
    StorageFailedException failed = new StorageFailedException(disk.describe(), cause);
    if (failure.compareAndSet(null, failed)) {
      LOG.error("raft.storage.failed disk={} cause={}", disk.describe(), cause.toString());
      listeners.forEach(Runnable::run);
    }
    return failed;
  }

  WriteAheadLog wal() {
    return wal;
  }

  Disk disk() {
    return disk;
  }

  RaftStoreConfig config() {
    return config;
  }

  /** A random number. */
  long random() {
    return random.getAsLong();
  }

  Background background() {
    return background;
  }

  /**
   * Makes all writes durable and releases the disk. Idempotent.
   *
   * @throws StorageFailedException if the last writes may not be durable; the disk is released
   *     nevertheless
   */
  @Override
  public void close() {
    background.close();
    try {
      wal.close();
    } catch (WalPoisonedException e) {
      throw fail(e);
    }
  }
}
