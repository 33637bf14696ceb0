package io.quorate.raftsim.internal.disk;

import io.quorate.core.wal.Disk;
import io.quorate.core.wal.Room;
import io.quorate.core.wal.WalConfig;
import io.quorate.core.wal.WalException;
import io.quorate.core.wal.WalRuntime;
import io.quorate.raft.core.Restored;
import io.quorate.raft.internal.replica.ReplicaStore;
import io.quorate.raft.internal.replica.SnapshotVault;
import io.quorate.raft.internal.storage.RaftStore;
import io.quorate.raft.internal.storage.SnapshotStore;
import io.quorate.raft.internal.storage.StoredReplica;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.storage.StorageException;
import io.quorate.raftsim.disk.DiskHabits;
import io.quorate.raftsim.internal.world.World;
import io.quorate.testkit.disk.Fault;
import io.quorate.testkit.disk.FaultPlan;
import io.quorate.testkit.disk.Operation;
import io.quorate.testkit.disk.SimDisk;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The simulated disk of one node, which survives the node's crashes. It runs the production log and
 * snapshot store, so that their own code for writing, fsync and recovery is tested. A crash may
 * interrupt a write, and a bit may be flipped while the node is down ({@link #rot}).
 *
 * <p>The store has no threads here: it performs its queued I/O when the simulation calls {@code
 * pump}.
 *
 * <p>A node is <em>in doubt</em> while its log may be missing entries that it has acknowledged, for
 * example after disk corruption.
 */
public final class WalDisk {

  /**
   * The storage of a node that has started.
   *
   * @param restored the state that was read from the disk
   * @param store stores the log
   * @param vault stores the snapshots
   */
  public record Opened(Restored restored, ReplicaStore store, SnapshotVault vault) {}

  /** A copy of the disk's contents. */
  public record Copy(Directories files, LargeBatches large, boolean mayLackEntries) {}

  /** An offline change, as a command line tool makes it. */
  @FunctionalInterface
  public interface Tool {
    /** Changes the log and the snapshot directory; closing the store makes that durable. */
    void run(RaftStore log, Disk snapshots) throws IOException;
  }

  private static final RaftStoreConfig CONFIG =
      new RaftStoreConfig(
          WalConfig.defaults()
              .segmentBytes(32 << 10)
              .queueBytesMax(16 << 10)
              .recordBytesMax(6 << 10)
              .freeBytesMin(0),
          2 << 10);
  private static final int CHUNK_BYTES = 256;
  private static final int REWRITE_EVERY = 200;

  /** The approximate number of disk operations needed to save a snapshot. */
  private static final int SAVE_OPERATIONS = 20;

  /** The approximate maximum number of disk operations that a tool performs. */
  private static final int TOOL_OPERATIONS = 60;

  private static final long IDLE_NANOS = 20_000_000;

  private final World world;
  private final SplittableRandom random;
  private final BooleanSupplier mayDamage;
  private Directories files = new Directories();
  private LargeBatches large = new LargeBatches();
  private SnapshotMark beginning = SnapshotMark.beginning(Membership.NONE);
  private DiskHabits settings;
  private @Nullable RaftStore store;

  private long stalledUntilNanos;
  private long opens;

  /**
   * Whether a flush has scheduled the store's I/O. A crash clears it; the other flags describe the
   * disk and survive crashes.
   */
  private boolean isIoScheduled;

  /** Whether the log may have lost acknowledged entries and has not been repaired yet. */
  private boolean mayLackEntries;

  private boolean full;

  /** Whether {@link #full} is reported even while a preallocated segment has space. */
  private boolean fillsAtOnce;

  /**
   * Creates a disk.
   *
   * @param node the node's id
   * @param mayDamage whether the group currently tolerates that this node loses entries that it has
   *     acknowledged
   */
  public WalDisk(World world, long node, DiskHabits settings, BooleanSupplier mayDamage) {
    this.world = world;
    this.settings = settings;
    this.mayDamage = mayDamage;
    random = world.stream("disk " + node);
  }

  /**
   * Creates a disk whose {@link #open()} uses the given initial snapshot.
   *
   * @param beginning the empty snapshot with the group's initial membership
   */
  public WalDisk(
      World world,
      long node,
      SnapshotMark beginning,
      DiskHabits settings,
      BooleanSupplier mayDamage) {
    this(world, node, settings, mayDamage);
    this.beginning = beginning;
  }

  /**
   * Opens the disk and recovers its contents when the node starts.
   *
   * @throws IOException if the disk cannot be read, or has no space for the records that a node
   *     writes at startup
   */
  public Opened open() throws IOException {
    return open(beginning);
  }

  /**
   * Opens the disk like {@link #open()}, with the given initial state for an empty disk.
   *
   * @param beginning an empty snapshot with the initial membership; ignored if the disk has data
   */
  public Opened open(SnapshotMark beginning) throws IOException {
    opens++;
    files.plan(FaultPlan.none());
    StoredReplica replica;
    try {
      store = openLog();
      replica = openGroup(store, files.snapshots(), beginning);
    } catch (StorageException | WalException e) {
      store = null;
      files = files.afterProcessDeath();
      throw new IOException(e);
    }
    SteppedStore stepped = new SteppedStore(replica, this, large, random);
    files.log().plan(this::logFault);
    long openedNanos = world.nowNanos();
    files
        .snapshots()
        .plan(operation ->
            world.nowNanos() == openedNanos ? Fault.NONE : snapshotFault(operation, stepped));
    mayLackEntries = replica.restored().inDoubt();
    schedulePeriodicIo(opens);
    return new Opened(replica.restored(), stepped, replica);
  }

  private RaftStore openLog() {
    return RaftStore.open(
        files.log(), CONFIG, WalRuntime.inline(world::nowNanos, random.nextLong()));
  }

  private static StoredReplica openGroup(RaftStore log, Disk snapshots, SnapshotMark beginning) {
    return StoredReplica.open(log, 0, beginning, SnapshotStore.open(snapshots, CHUNK_BYTES));
  }

  /** Runs a tool while the node is down. */
  public void run(Tool tool) throws IOException {
    files.plan(FaultPlan.none());
    try (RaftStore log = openLog()) {
      tool.run(log, files.snapshots());
    }
  }

  /** Runs a tool until its process is killed, or the power fails, at a random operation. */
  public void interrupt(Tool tool) {
    boolean mayTear = mayDamage.getAsBoolean();
    files.stopAfter(
        random.nextInt(1 + random.nextInt(TOOL_OPERATIONS)), mayTear ? random.nextInt(200) : 0);
    try (RaftStore log = openLog()) {
      tool.run(log, files.snapshots());
    } catch (IOException | StorageException | WalException e) {
      world.trace().say(world.nowNanos(), () -> "interrupted: " + e);
    }
    mayLackEntries |= mayTear;
    files =
        random.nextBoolean() ? files.afterProcessDeath() : files.afterPowerLoss(random, mayTear);
  }

  /** Runs the recovery of a node that is down, and crashes in the middle of it. */
  public void crashInRecovery(SnapshotMark first) {
    interrupt((log, snapshots) -> openGroup(log, snapshots, first));
  }

  /** Returns a copy of the snapshot directory, as a backup would make it. */
  public SimDisk snapshotFiles() {
    return files.snapshots().copy();
  }

  private Fault logFault(Operation operation) {
    return operation.kind() == Operation.Kind.FORCE && random.nextDouble() < settings.failedForce()
        ? new Fault.Fail(0)
        : Fault.NONE;
  }

  private Fault snapshotFault(Operation operation, SteppedStore running) {
    boolean isRead = operation.kind() == Operation.Kind.READ;
    if (random.nextDouble() * SAVE_OPERATIONS * (isRead ? 10 : 1) >= settings.failedSave()) {
      return Fault.NONE;
    }
    world.note("snapshot file error", operation.index(), 0, 0);
    int kept = random.nextInt(operation.bytes() + 1);
    if (isRead || settings.failedForce() == 0 || random.nextInt(4) != 0) {
      return new Fault.Fail(kept);
    }
    running.losePower();
    return new Fault.PowerLoss(kept);
  }

  DiskHabits settings() {
    return settings;
  }

  void repaired() {
    mayLackEntries = false;
  }

  /** Makes a full disk report so before its preallocated segment is used up. */
  public void fillsAtOnce() {
    fillsAtOnce = true;
  }

  /** Returns whether the log of the running node has space, which it notices with a delay. */
  public boolean hasRoom() {
    return store != null && store.hasRoom();
  }

  boolean reportsFreeSpace() {
    return !(full && fillsAtOnce) && random.nextDouble() >= settings.full();
  }

  void flushed() {
    long generation = opens;
    if (!isIoScheduled) {
      isIoScheduled = true;
      long mean =
          random.nextDouble() < settings.slowForce() ? settings.slowNanos() : settings.forceNanos();
      long durationNanos = (long) (-Math.log(1 - random.nextDouble()) * mean) + 1_000;
      world.after(
          Math.max(durationNanos, stalledUntilNanos - world.nowNanos()),
          () -> {
            isIoScheduled = false;
            pump(generation);
          });
    }
  }

  private void schedulePeriodicIo(long generation) {
    world.after(
        IDLE_NANOS,
        () -> {
          if (generation == opens) {
            if (world.nowNanos() >= stalledUntilNanos) {
              pump(generation);
            }
            schedulePeriodicIo(generation);
          }
        });
  }

  private void pump(long generation) {
    RaftStore open = store;
    if (open != null && generation == opens) {
      open.pump();
      if (settings.slowForce() > 0 && random.nextInt(REWRITE_EVERY) == 0) {
        rewrite(open);
      }
    }
  }

  /**
   * Copies the group's entries to the end of the log and reclaims old segments, as a server does
   * for an idle group that shares its log with a busy one.
   */
  private void rewrite(RaftStore open) {
    try {
      open.rewrite(0, Room.NORMAL);
      open.reclaim();
      world.note("rewrite", open.position(), 0, 0);
    } catch (StorageException e) {
      world.note("rewrite failed", 0, 0, 0);
    }
  }

  /**
   * Simulates a power failure, which may lose some or all of the writes that are not yet durable.
   */
  public void crash() {
    stop(true);
  }

  /** Simulates the death of the process: all writes stay readable, but do not become durable. */
  public void kill() {
    stop(false);
  }

  private void stop(boolean isPowerLoss) {
    RaftStore open = store;
    if (open == null) {
      return;
    }
    boolean damage = mayDamage.getAsBoolean();
    if (damage && random.nextBoolean()) {
      injectTornWrite(open);
      mayLackEntries = true;
    }
    store = null;
    opens++;
    isIoScheduled = false;
    files = isPowerLoss ? files.afterPowerLoss(random, damage) : files.afterProcessDeath();
  }

  private void injectTornWrite(RaftStore open) {
    files.stopAfter(random.nextInt(4), random.nextInt(2_000));
    try {
      open.pump();
    } catch (StorageException | WalException e) {
      world.note("torn", 0, 0, 0);
    }
  }

  /** Copies the contents, while the node is down. */
  public Copy copy() {
    return new Copy(files.copy(), large, mayLackEntries);
  }

  /** Replaces the contents by a copy, of this disk or another one, while the node is down. */
  public void restore(Copy copy) {
    replace(copy.files.copy());
    large = copy.large;
    mayLackEntries = copy.mayLackEntries;
  }

  /** Deletes the contents, while the node is down. */
  public void wipe() {
    replace(new Directories());
  }

  /**
   * Deletes the Raft group from the store while the node is down. Unlike {@link #wipe}, this keeps
   * the files of the write-ahead log, to test that their old records do not recreate the group. A
   * disk that is full or corrupt is wiped instead, because the drop could fail, or a new group on
   * it would start in doubt.
   */
  public void drop() {
    boolean isIntact;
    files.plan(FaultPlan.none());
    try (RaftStore open = openLog()) {
      open.drop(0, () -> {});
      isIntact = open.recovery().lost().isEmpty();
    } catch (StorageException | WalException failed) {
      isIntact = false;
    }
    replace(new Directories(isIntact ? files.log() : new SimDisk(), new SimDisk()));
  }

  private void replace(Directories next) {
    files = next;
    mayLackEntries = false;
    full(full);
  }

  /**
   * Returns whether {@link #rot} may be called now. A log that is already damaged is not corrupted
   * again until it has been repaired.
   */
  public boolean canRot() {
    return !mayLackEntries;
  }

  /** Returns whether acknowledged log entries may be missing when the node next starts. */
  public boolean inDoubt() {
    return mayLackEntries;
  }

  /**
   * Corrupts stored data while the node is down. If log entries are damaged, recovery detects that
   * they are missing. The term and vote are stored redundantly, so if one copy is damaged, recovery
   * reads another.
   */
  public void rot() {
    try {
      for (String name : files.corrupt(random)) {
        mayLackEntries = true;
        world.note("corrupt " + name, 0, 0, 0);
      }
    } catch (IOException e) {
      throw new IllegalStateException("the simulated disk's files cannot be listed", e);
    }
  }

  /** Sets whether the disk is full. */
  public void full(boolean isFull) {
    full = isFull;
    files.capacityBytes(full ? 0 : Long.MAX_VALUE);
  }

  /** Whether the disk is full. */
  public boolean isFull() {
    return full;
  }

  /** Stalls the disk, so that no write becomes durable before the given time. */
  public void stallUntil(long atNanos) {
    stalledUntilNanos = atNanos;
  }

  /** Sets the disk's fault probabilities and latencies. */
  public void behave(DiskHabits other) {
    settings = other;
  }
}
