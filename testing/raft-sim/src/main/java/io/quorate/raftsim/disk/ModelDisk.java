package io.quorate.raftsim.disk;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.core.Restored;
import io.quorate.raft.core.Starts;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.LogIndex;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raftsim.world.World;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A model of a disk: writes become durable in order, after a delay. A crash loses the writes that
 * are not durable, all of them or those from some point on.
 *
 * <p>{@link #rot} simulates corruption (bit rot), which can leave the node in doubt. The
 * <em>vault</em> stores the node's snapshots.
 *
 * @hidden
 */
public final class ModelDisk implements NodeDisk {
  private static final long BOOT_STEP = 1L << 24;

  /** A copy of the disk's contents. */
  record Contents(@Nullable DiskState state, Map<Long, ModelVault.Kept> snapshots, long identity)
      implements Copy {}

  private final World world;
  private final SplittableRandom random;

  /** Null if the disk is empty. */
  private @Nullable DiskState state;

  private final ModelVault vault;
  private SnapshotMark beginning = SnapshotMark.beginning(Membership.NONE);
  private DiskHabits habits;
  private @Nullable ModelStore open;
  private long stalledUntilNanos;
  private boolean full;

  /**
   * Creates a disk.
   *
   * @param node the node's id
   */
  public ModelDisk(World world, long node, DiskHabits habits) {
    this.world = world;
    this.habits = habits;
    random = world.stream("disk " + node);
    vault = new ModelVault(() -> full || random.nextDouble() < habits.failedSave());
  }

  /**
   * Creates a disk whose {@link #open()} uses the given initial snapshot.
   *
   * @param beginning the empty snapshot with the group's initial membership
   */
  public ModelDisk(World world, long node, SnapshotMark beginning, DiskHabits habits) {
    this(world, node, habits);
    this.beginning = beginning;
  }

  @Override
  public Opened open() {
    return open(beginning);
  }

  DiskHabits habits() {
    return habits;
  }

  World world() {
    return world;
  }

  SplittableRandom random() {
    return random;
  }

  DiskState state() {
    return requireNonNull(state, "the disk is empty");
  }

  ModelVault vault() {
    return vault;
  }

  /** The duration of the next fsync. */
  long forceNanos() {
    long mean = random.nextDouble() < habits.slowForce() ? habits.slowNanos() : habits.forceNanos();
    long durationNanos = (long) (-Math.log(1 - random.nextDouble()) * mean) + 1_000;
    return Math.max(durationNanos, stalledUntilNanos - world.nowNanos());
  }

  @Override
  public Opened open(SnapshotMark beginning) {
    DiskState found = state;
    if (found == null) {
      found = new DiskState(beginning);
      state = found;
      if (beginning.membership().members().isEmpty()) {
        found.markJoining();
      }
    }
    long boot = nextBoot(found.starts());
    found.starts(found.starts().started(boot));
    StoredLog stored = found.log();
    SnapshotMark snapshot = found.snapshot();
    LogIndex log = new LogIndex(stored.baseIndex(), stored.baseTerm(), snapshot);
    for (EntryBatch batch : stored.all()) {
      log.append(batch);
    }
    ModelStore store = new ModelStore(this, stored.copy());
    open = store;
    return new Opened(
        new Restored(found.hardState(), log, snapshot, boot, found.inDoubt(), found.starts()),
        store,
        vault);
  }

  /**
   * Returns the next boot number in the same way as the real store: an incremented counter with
   * random low bits.
   */
  private long nextBoot(Starts starts) {
    long last = starts.own().isEmpty() ? 0 : starts.own().getLast();
    return (last / BOOT_STEP + 1) * BOOT_STEP + random.nextLong(BOOT_STEP);
  }

  @Override
  public Copy copy() {
    return new Contents(state == null ? null : state.copy(), vault.copy(), vault.identity());
  }

  @Override
  public void restore(Copy copy) {
    if (!(copy instanceof Contents contents)) {
      throw new IllegalArgumentException("copy: " + copy + " (expected: a ModelDisk copy)");
    }
    state = contents.state == null ? null : contents.state.copy();
    vault.replace(contents.snapshots);
    vault.saveIdentity(contents.identity);
  }

  @Override
  public void wipe() {
    state = null;
    vault.replace(Map.of());
    vault.saveIdentity(0);
  }

  @Override
  public void crash() {
    if (open != null) {
      open.crash();
      open = null;
    }
    vault.crash();
  }

  @Override
  public boolean canRot() {
    return state != null && !state.inDoubt() && state.log().lastIndex() > state.snapshot().index();
  }

  @Override
  public boolean inDoubt() {
    return state != null && state.inDoubt();
  }

  @Override
  public void rot() {
    DiskState state = state();
    long first = state.snapshot().index() + 1;
    long at = first + random.nextLong(state.log().lastIndex() - first + 1);
    EntryBatch batch = state.log().batchOf(at);
    if (batch != null && batch.firstIndex() > state.snapshot().index()) {
      state.corruptFrom(batch.firstIndex());
      world.note("corrupt", batch.firstIndex(), 0, 0);
    }
  }

  @Override
  public void stallUntil(long atNanos) {
    stalledUntilNanos = atNanos;
  }

  @Override
  public void full(boolean isFull) {
    full = isFull;
  }

  @Override
  public boolean isFull() {
    return full;
  }

  @Override
  public void behave(DiskHabits other) {
    habits = other;
  }
}
