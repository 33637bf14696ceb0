package io.quorate.raft.internal.storage;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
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
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.storage.StorageException;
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
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The durable state of all groups of one node, on one disk. It consists of one log that the groups
 * share, so that a single fsync covers all of them, and two small slot files per group for its hard
 * state.
 *
 * <p><b>Durability.</b> Writes are appended without an fsync. {@link GroupStore#flush}, called once
 * per turn, requests an fsync for all preceding writes. A write is durable once {@link
 * GroupStore#persistedUpTo} has reached its number.
 *
 * <p><b>Corruption.</b> A corrupt log does not prevent the store from opening. A group that may
 * have lost acknowledged entries starts in doubt ({@link io.quorate.raft.core.Restored#inDoubt});
 * the other groups start normally.
 *
 * <p><b>Disk space.</b> The oldest log segments are deleted once no group needs them. A group that
 * is in the log but has not been opened prevents this, so open or {@link #drop} every group in
 * {@link #groups}. An idle group needs an occasional {@link #rewrite}.
 *
 * <p><b>Threads.</b> All methods may be called from any thread, unless the runtime is inline. In
 * that case the store and its groups must be used by one thread at a time, and background work runs
 * only inside {@link #pump}.
 */
public final class RaftStore implements AutoCloseable {
  /** The largest group id. */
  public static final int GROUP_MAX = WalEntry.STREAM_MAX;

  private static final Logger LOG = LoggerFactory.getLogger(RaftStore.class);

  private final Disk disk;
  private final RaftStoreConfig config;
  private final WriteAheadLog wal;
  private final StoreReplay replayed;
  private final Background background;
  private final LongSupplier random;
  private final Object lock = new Object();
  private final Map<Integer, GroupStore> open = new ConcurrentSkipListMap<>();
  private final AtomicReference<@Nullable StorageFailedException> failure = new AtomicReference<>();
  private final AtomicBoolean reclaiming = new AtomicBoolean();

  /** The callbacks of the open groups. */
  private final CopyOnWriteArrayList<Runnable> listeners = new CopyOnWriteArrayList<>();

  /** The position of the record with the format version; guarded by the lock. */
  private long storePosition;

  private RaftStore(
      Disk disk,
      RaftStoreConfig config,
      WriteAheadLog wal,
      StoreReplay replayed,
      WalRuntime runtime) {
    this.disk = disk;
    this.config = config;
    this.wal = wal;
    this.replayed = replayed;
    background = new Background(runtime.inline());
    random = runtime.salts();
    storePosition = replayed.storePosition();
  }

  /** Opens the store in a directory; creates the directory if it is missing. */
  public static RaftStore open(Path directory, RaftStoreConfig config) {
    return open(new FileSystemDisk(directory), config, WalRuntime.threads());
  }

  /**
   * Opens the store on a disk, and reads its whole log.
   *
   * @throws io.quorate.raft.storage.StoreFormatException if a newer release has written it; nothing
   *     was changed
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
      store.reconcileTombstones();
      if (store.storePosition < 0) {
        wal.awaitDurable(store.writeFormat());
      }
      return store;
    } catch (RuntimeException e) {
      store.closeAfterFailure(e);
      throw e;
    }
  }

  private void reconcileTombstones() {
    try {
      replayed.tombstones().reconcile(wal.firstPosition(), wal.recovery().nextPosition());
    } catch (IOException e) {
      throw fail(e);
    }
  }

  private void closeAfterFailure(RuntimeException why) {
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
    synchronized (lock) {
      Set<Integer> numbers = new TreeSet<>(open.keySet());
      replayed
          .groups()
          .forEach((number, events) -> {
            if (events.isKnown()) {
              numbers.add(number);
            }
          });
      return numbers;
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
    return open(group, beginning, snapshots, null, changed);
  }

  GroupStore open(
      int group,
      SnapshotMark beginning,
      SnapshotStore snapshots,
      @Nullable StoredIdentity identity,
      Runnable changed) {
    Require.within("group", group, 0, GROUP_MAX);
    requireNonNull(snapshots, "snapshots");
    requireNonNull(changed, "changed");
    if (beginning.index() != 0) {
      throw new IllegalArgumentException(
          "beginning: index %d (expected: 0)".formatted(beginning.index()));
    }
    synchronized (lock) {
      if (open.containsKey(group)) {
        throw new IllegalStateException("group %d is already open on this node".formatted(group));
      }
      if (dropping().contains(group)) {
        throw new IllegalStateException(
            "group %d is being dropped; wait until drop() has finished".formatted(group));
      }
      GroupOpening opening = new GroupOpening(this, group, beginning, snapshots, changed);
      GroupStore store = opening.open(replayed.group(group), identity);
      replayed.remove(group);
      open.put(group, store);
      listeners.add(changed);
      return store;
    }
  }

  /** Returns whether a group that is not open has no term or entry in this store. */
  boolean isNew(int group) throws IOException {
    HardStateSlots slots = new HardStateSlots(disk, group);
    slots.read();
    return GroupOpening.isNew(replayed.group(group), slots);
  }

  /**
   * Deletes a group, open or not, which must no longer be written to. After a crash the group is
   * either intact, deleted, or listed in {@link #dropping}. Its id may be reused. Blocks until the
   * group is deleted.
   *
   * @param deleteSnapshots runs once the deletion is irrevocable
   * @throws StorageFailedException if the disk fails
   */
  public void drop(int group, Runnable deleteSnapshots) {
    Require.within("group", group, 0, GROUP_MAX);
    background.drain();
    synchronized (lock) {
      try {
        long position = wal.nextPosition();
        wal.awaitDurable(position);
        replayed.tombstones().begin(group, position);
        replayed.remove(group);
        GroupStore dropped = open.remove(group);
        if (dropped != null) {
          listeners.remove(dropped.listener());
        }
        deleteSnapshots.run();
        replayed.tombstones().finish(group);
      } catch (IOException | WalException e) {
        throw fail(e);
      }
    }
    reclaim();
  }

  /** Returns the groups whose {@link #drop} was interrupted and must be repeated. */
  public List<Integer> dropping() {
    synchronized (lock) {
      return replayed.tombstones().unfinished();
    }
  }

  /** The position after the last record of the log. */
  public long position() {
    return wal.nextPosition();
  }

  /** Returns the size of the log in bytes, counted from the start of its first segment. */
  public long logBytes() {
    return wal.nextPosition() - wal.firstPosition();
  }

  /**
   * Returns the bytes of log that follow the oldest entry of an open group, and that this group
   * therefore keeps from being reclaimed; 0 if the group has no entries.
   */
  public long pinnedBytes(int group) {
    GroupStore store = open.get(group);
    return store == null ? 0 : Math.max(0, position() - store.neededFrom());
  }

  /**
   * Returns the index of the last entry of an open group that is followed by more than {@code
   * bytes} bytes of log.
   */
  public long lastOlderThan(int group, long bytes) {
    GroupStore store = open.get(group);
    return store == null ? 0 : store.lastBefore(position() - bytes);
  }

  /**
   * Copies the entries of an open group to the end of the log, so that {@link #reclaim} can delete
   * their old segments. Blocks the caller and the group's writes until it finishes.
   *
   * @param room whether the reserved space may be used. Allow this only for a few entries, because
   *     the store fails if they exhaust the reserve
   * @throws StorageException if the entries cannot be read or written, in which case they stay
   *     where they are
   */
  public void rewrite(int group, Room room) {
    synchronized (lock) {
      GroupStore store = open.get(group);
      if (store != null) {
        store.rewrite(room);
      }
    }
  }

  /** Returns the free space on the disk in bytes, or -1 if the disk does not report it. */
  public long freeBytes() {
    try {
      return disk.usableBytes();
    } catch (IOException unknown) {
      return -1;
    }
  }

  /**
   * Returns whether there is disk space for entries. While there is none, the caller must reject
   * proposals and drop the leader's messages that carry entries, because the core relies on every
   * accepted entry being written.
   */
  public boolean hasRoom() {
    return wal.hasRoom();
  }

  /**
   * Returns the failure after which nothing more is written, or empty while the store is healthy.
   */
  public Optional<StorageFailedException> failure() {
    return Optional.ofNullable(failure.get());
  }

  /** Returns the result of recovery when the log was opened, including any corruption found. */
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
    synchronized (lock) {
      try {
        long needed = wal.durablePosition();
        for (GroupStore group : open.values()) {
          needed = Math.min(needed, group.neededFrom());
        }
        for (GroupEvents group : replayed.groups().values()) {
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
      }
    }
  }

  /**
   * Durably rewrites the format record and the checkpoints that lie before {@code position}, so
   * that the log can be deleted up to there.
   */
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
      background.execute(() -> {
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
   * Runs the pending background work of an inline store: writing slots, reclaiming segments, and
   * the log writes that are due.
   *
   * @throws IllegalStateException if the store has its own threads
   */
  public void pump() {
    background.pump();
    wal.pump();
  }

  /** Appends to the log, without an fsync; throws exceptions of this package only. */
  long append(int type, int group, long word0, long word1, ByteBuffer payload, Room room) {
    requireHealthy();
    try {
      return wal.append(type, group, word0, word1, payload, false, room);
    } catch (WalFullException full) {
      throw new StoreFullException(disk.describe(), full);
    } catch (WalPoisonedException | WalClosedException e) {
      throw fail(e);
    }
  }

  private void requireHealthy() {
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
