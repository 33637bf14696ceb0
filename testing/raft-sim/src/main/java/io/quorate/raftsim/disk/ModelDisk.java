package io.quorate.raftsim.disk;

import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raftsim.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * A {@link WalDisk} whose crashes never tear a write, and which reports at once that it is full.
 *
 * @deprecated use {@link WalDisk}
 * @hidden
 */
@Deprecated(since = "0.1.0")
public final class ModelDisk implements NodeDisk {
  private final WalDisk disk;
  private final SnapshotMark beginning;

  /** Creates the disk of a node. */
  public ModelDisk(World world, long node, DiskHabits settings) {
    this(world, node, SnapshotMark.beginning(Membership.NONE), settings);
  }

  /** Creates a disk whose {@link #open()} uses the given initial snapshot. */
  public ModelDisk(World world, long node, SnapshotMark beginning, DiskHabits settings) {
    this.beginning = beginning;
    disk = new WalDisk(world, node, settings, () -> false);
    disk.fillsAtOnce();
  }

  @Override
  public Opened open() {
    return open(beginning);
  }

  @Override
  public Opened open(SnapshotMark first) {
    try {
      return disk.open(first);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Copy copy() {
    return disk.copy();
  }

  @Override
  public void restore(Copy copy) {
    disk.restore(copy);
  }

  @Override
  public void wipe() {
    disk.wipe();
  }

  @Override
  public void crash() {
    disk.crash();
  }

  @Override
  public boolean canRot() {
    return disk.canRot();
  }

  /** Returns whether acknowledged log entries may be missing. */
  @Override
  public boolean inDoubt() {
    return disk.inDoubt();
  }

  /** Simulates bit rot by corrupting stored data. */
  @Override
  public void rot() {
    disk.rot();
  }

  @Override
  public void stallUntil(long atNanos) {
    disk.stallUntil(atNanos);
  }

  @Override
  public void full(boolean isFull) {
    disk.full(isFull);
  }

  @Override
  public boolean isFull() {
    return disk.isFull();
  }

  /** Sets the disk's fault probabilities and latencies. */
  @Override
  public void behave(DiskHabits settings) {
    disk.behave(settings);
  }
}
