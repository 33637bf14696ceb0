package io.quorate.raftsim.internal.node;

import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raftsim.internal.disk.DiskState;
import io.quorate.raftsim.internal.disk.WalDisk;
import io.quorate.raftsim.node.SimStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;

/**
 * A node's disk, together with the contents that it has reported as durable and older copies of
 * both. Supports the operator faults that wipe or replace a disk, which may be used only while the
 * node is down.
 */
public final class Storage {
  private static final int COPIES_MAX = 4;

  /** A copy that was made while the node was down. */
  private record Copy(
      WalDisk.Copy contents, DiskState durable, Map<String, byte[]> machine, boolean isRestoring) {}

  private final WalDisk disk;
  private final SimStore machineStore = new SimStore();

  private int replacements;
  private final Deque<Copy> copies = new ArrayDeque<>();
  private SnapshotMark beginning;
  private DiskState durable;
  private boolean keepsCopies;

  /**
   * Whether the state machine has begun to restore a snapshot and the result is not yet durable.
   */
  boolean isRestoring;

  Storage(WalDisk disk, SnapshotMark beginning) {
    this.disk = disk;
    this.beginning = beginning;
    durable = new DiskState(beginning);
  }

  SimStore machineStore() {
    return machineStore;
  }

  /** Returns whether a crash may have left the state machine's store partly restored. */
  public boolean needsItsSnapshot() {
    return isRestoring;
  }

  /**
   * Wipes the state machine's store on every second loss of the log, or if it is partly restored.
   * Otherwise the store survives, as it would on a separate volume.
   */
  private void maybeWipeMachineStore() {
    if (needsItsSnapshot() || replacements++ % 2 == 1) {
      machineStore.replace(Map.of());
    }
  }

  WalDisk disk() {
    return disk;
  }

  DiskState durable() {
    return durable;
  }

  WalDisk.Opened open() throws IOException {
    if (keepsCopies) {
      copies.addLast(copy());
      if (copies.size() > COPIES_MAX) {
        copies.removeFirst();
      }
    }
    return disk.open(beginning);
  }

  private Copy copy() {
    return new Copy(disk.copy(), durable.copy(), Map.copyOf(machineStore.entries()), isRestoring);
  }

  /** Starts the recovery of the node, and crashes in the middle of it. */
  public void crashInRecovery() {
    disk.crashInRecovery(beginning);
  }

  /** From now on copies the disk before each start. */
  public void keepCopies() {
    keepsCopies = true;
  }

  /** Returns the state from which the node would start if its disk were wiped. */
  public DiskState empty() {
    return new DiskState(beginning);
  }

  /** Returns the state of each older copy, oldest first. */
  public List<DiskState> copies() {
    return copies.stream().map(Copy::durable).toList();
  }

  /** Replaces the contents by a copy. */
  public void restore(int copy) {
    replace(List.copyOf(copies).get(copy));
  }

  /** Deletes the contents. */
  public void wipe() {
    disk.wipe();
    maybeWipeMachineStore();
    replaceExpected(empty());
  }

  /** Drops the group from the store, so that the node's next start creates it again. */
  public void drop() {
    disk.drop();
    maybeWipeMachineStore();
    replaceExpected(empty());
  }

  /** Deletes the contents, for a new node that will join a group whose members it does not know. */
  public void renew() {
    beginning = SnapshotMark.beginning(Membership.NONE);
    copies.clear();
    wipe();
  }

  /** Deletes the contents and the state machine's store, and sets the initial membership. */
  public void reinstall(Membership members) {
    beginning = SnapshotMark.beginning(members);
    machineStore.replace(Map.of());
    wipe();
  }

  /** Exchanges the contents with another node's disk. */
  public void swap(Storage other) {
    Copy mine = copy();
    replace(other.copy());
    other.replace(mine);
  }

  private void replace(Copy copy) {
    disk.restore(copy.contents);
    machineStore.replace(copy.machine);
    isRestoring = copy.isRestoring;
    replaceExpected(copy.durable.copy());
  }

  private void replaceExpected(DiskState next) {
    next.replaced(durable);
    durable = next;
  }
}
