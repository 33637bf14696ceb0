package io.quorate.raftsim.disk;

import io.quorate.core.wal.Room;
import io.quorate.core.wal.WalConfig;
import io.quorate.core.wal.WalException;
import io.quorate.core.wal.WalRuntime;
import io.quorate.raft.core.Restored;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.storage.RaftStore;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.storage.SnapshotStore;
import io.quorate.raft.storage.StorageException;
import io.quorate.raft.storage.StoredReplica;
import io.quorate.raftsim.world.World;
import io.quorate.testkit.disk.Choices;
import io.quorate.testkit.disk.Fault;
import io.quorate.testkit.disk.Operation;
import io.quorate.testkit.disk.SimDisk;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the production write-ahead log on a simulated disk, so that its own code for writing, fsync
 * and recovery is tested. A crash may interrupt a write, and a bit may be flipped while the node is
 * down ({@link #rot}).
 *
 * <p>The store has no threads here: it performs its queued I/O when the simulation calls {@code
 * pump}.
 *
 * @hidden
 */
public final class WalDisk implements NodeDisk {

  /** A copy of the disk's contents. */
  record Contents(SimDisk log, SimDisk snapshots, boolean suspect) implements Copy {}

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
  private static final long IDLE_NANOS = 20_000_000;

  private final World world;
  private final SplittableRandom random;
  private final BooleanSupplier mayDamage;
  private SimDisk log = new SimDisk();
  private SimDisk snapshots = new SimDisk();
  private SnapshotMark beginning = SnapshotMark.beginning(Membership.NONE);
  private DiskHabits habits;
  private @Nullable RaftStore store;
  private @Nullable StoredReplica replica;
  private long stalledUntilNanos;
  private long opens;
  private boolean pumpDue;

  /** Whether the log may have lost acknowledged entries and has not been repaired yet. */
  private boolean suspect;

  private boolean full;

  /**
   * Creates a disk.
   *
   * @param node the node's id
   * @param mayDamage whether the group currently tolerates that this node loses entries that it has
   *     acknowledged
   */
  public WalDisk(World world, long node, DiskHabits habits, BooleanSupplier mayDamage) {
    this.world = world;
    this.habits = habits;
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
      DiskHabits habits,
      BooleanSupplier mayDamage) {
    this(world, node, habits, mayDamage);
    this.beginning = beginning;
  }

  @Override
  public Opened open() throws IOException {
    return open(beginning);
  }

  @Override
  public Opened open(SnapshotMark beginning) throws IOException {
    opens++;
    long generation = opens;
    log.plan(operation -> Fault.NONE);
    try {
      store = RaftStore.open(log, CONFIG, WalRuntime.inline(world::nowNanos, random.nextLong()));
      replica = StoredReplica.open(store, 0, beginning, SnapshotStore.open(snapshots, CHUNK_BYTES));
    } catch (StorageException | WalException e) {
      store = null;
      log = log.afterProcessDeath();
      throw new IOException(e);
    }
    log.plan(this::plan);
    Restored restored = replica.restored();
    suspect = restored.inDoubt();
    schedulePeriodicPump(generation);
    StoredReplica opened = replica;
    return new Opened(
        restored,
        new PumpedStore(opened, () -> flushed(generation), () -> suspect = false),
        opened);
  }

  private Fault plan(Operation operation) {
    return operation.kind() == Operation.Kind.FORCE && random.nextDouble() < habits.failedForce()
        ? new Fault.Fail(0)
        : Fault.NONE;
  }

  private void flushed(long generation) {
    if (!pumpDue) {
      pumpDue = true;
      long mean =
          random.nextDouble() < habits.slowForce() ? habits.slowNanos() : habits.forceNanos();
      long durationNanos = (long) (-Math.log(1 - random.nextDouble()) * mean) + 1_000;
      world.after(
          Math.max(durationNanos, stalledUntilNanos - world.nowNanos()),
          () -> {
            pumpDue = false;
            pump(generation);
          });
    }
  }

  private void schedulePeriodicPump(long generation) {
    world.after(
        IDLE_NANOS,
        () -> {
          if (generation == opens && replica != null) {
            if (world.nowNanos() >= stalledUntilNanos) {
              pump(generation);
            }
            schedulePeriodicPump(generation);
          }
        });
  }

  private void pump(long generation) {
    RaftStore open = store;
    if (open != null && generation == opens) {
      open.pump();
      if (habits.slowForce() > 0 && random.nextInt(REWRITE_EVERY) == 0) {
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

  @Override
  public void crash() {
    RaftStore open = store;
    if (open == null) {
      return;
    }
    boolean damage = mayDamage.getAsBoolean();
    if (damage && random.nextBoolean()) {
      injectTornWrite(open);
      suspect = true;
    }
    store = null;
    replica = null;
    opens++;
    pumpDue = false;
    Choices choices = damage ? random::nextInt : Choices.oldest();
    log = log.afterPowerLoss(choices);
    snapshots = snapshots.afterPowerLoss(choices);
  }

  private void injectTornWrite(RaftStore open) {
    int at = log.changes() + random.nextInt(4);
    int kept = random.nextInt(2_000);
    log.plan(
        operation ->
            operation.index() >= at
                ? new Fault.PowerLoss(Math.min(kept, operation.bytes()))
                : Fault.NONE);
    try {
      open.pump();
    } catch (StorageException | WalException e) {
      world.note("torn", 0, 0, 0);
    }
  }

  @Override
  public Copy copy() {
    return new Contents(log.copy(), snapshots.copy(), suspect);
  }

  @Override
  public void restore(Copy copy) {
    if (!(copy instanceof Contents contents)) {
      throw new IllegalArgumentException("copy: " + copy + " (expected: a WalDisk copy)");
    }
    replace(contents.log.copy(), contents.snapshots.copy());
    suspect = contents.suspect;
  }

  @Override
  public void wipe() {
    replace(new SimDisk(), new SimDisk());
  }

  /**
   * Drops the group. A disk that is full or corrupt is wiped instead, because the drop could fail,
   * or a new group on it would start in doubt.
   */
  @Override
  public void drop() {
    boolean isIntact;
    log.plan(operation -> Fault.NONE);
    try (RaftStore open =
        RaftStore.open(log, CONFIG, WalRuntime.inline(world::nowNanos, random.nextLong()))) {
      open.drop(0, () -> {});
      isIntact = open.recovery().lost().isEmpty();
    } catch (StorageException | WalException failed) {
      isIntact = false;
    }
    replace(isIntact ? log : new SimDisk(), new SimDisk());
  }

  private void replace(SimDisk newLog, SimDisk newSnapshots) {
    log = newLog;
    snapshots = newSnapshots;
    suspect = false;
    full(full);
  }

  @Override
  public boolean canRot() {
    return !suspect;
  }

  @Override
  public boolean inDoubt() {
    return suspect;
  }

  /**
   * Corrupts either one segment of the log, or the files that hold the second copy of the term and
   * vote.
   */
  @Override
  public void rot() {
    try {
      List<String> segments = log.list().stream().filter(name -> name.endsWith(".wal")).toList();
      List<String> slots =
          log.list().stream().filter(name -> name.startsWith("hard-state-")).toList();
      if (random.nextInt(3) == 0) {
        for (String slot : slots) {
          if (random.nextInt(3) != 0) {
            flip(slot);
          }
        }
      } else if (!segments.isEmpty()) {
        flip(segments.get(random.nextInt(segments.size())));
      }
    } catch (IOException e) {
      throw new IllegalStateException("files: cannot be listed", e);
    }
  }

  /**
   * Flips a bit in a part of the file that was written; a flipped bit in unused zeros has no
   * effect.
   */
  private void flip(String name) {
    byte[] contents = log.contents(name);
    int bytes = contents.length;
    while (bytes > 0 && contents[bytes - 1] == 0) {
      bytes--;
    }
    if (bytes > 0) {
      suspect = true;
      log.flip(name, random.nextInt(bytes), random.nextInt(8));
      world.note("corrupt", bytes, 0, 0);
    }
  }

  @Override
  public void full(boolean isFull) {
    full = isFull;
    log.capacityBytes(full ? 0 : Long.MAX_VALUE);
    snapshots.capacityBytes(full ? 0 : Long.MAX_VALUE);
  }

  @Override
  public boolean isFull() {
    return full;
  }

  @Override
  public void stallUntil(long atNanos) {
    stalledUntilNanos = atNanos;
  }

  @Override
  public void behave(DiskHabits other) {
    habits = other;
  }
}
