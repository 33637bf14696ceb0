package io.quorate.raftsim.disk;

import io.quorate.raft.core.Restored;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.replica.ReplicaStore;
import io.quorate.raft.replica.SnapshotVault;
import java.io.IOException;

/**
 * The simulated disk of one node, which survives the node's crashes.
 *
 * <p><em>Rot</em> means bit rot: the corruption of stored data.
 *
 * @hidden
 */
public interface NodeDisk {

  /**
   * The storage of a node that has started.
   *
   * @param restored the state that was read from the disk
   * @param store stores the log
   * @param vault stores the snapshots
   */
  record Opened(Restored restored, ReplicaStore store, SnapshotVault vault) {}

  /** A copy of a disk's contents. */
  sealed interface Copy permits WalDisk.Contents {}

  /**
   * Opens the disk and recovers its contents when the node starts.
   *
   * @throws IOException if the disk cannot be read, or has no space for the records that a node
   *     writes at startup
   */
  Opened open() throws IOException;

  /**
   * Opens the disk like {@link #open()}, with the given initial state for an empty disk.
   *
   * @param beginning an empty snapshot with the initial membership; ignored if the disk has data
   */
  default Opened open(SnapshotMark beginning) throws IOException {
    return open();
  }

  /** Copies the contents, while the node is down. */
  default Copy copy() {
    throw new UnsupportedOperationException("copy: this disk cannot be copied");
  }

  /** Replaces the contents by a copy, of this disk or another one, while the node is down. */
  default void restore(Copy copy) {
    throw new UnsupportedOperationException("restore: this disk cannot be replaced");
  }

  /** Deletes the contents, while the node is down. */
  default void wipe() {
    throw new UnsupportedOperationException("wipe: this disk cannot be emptied");
  }

  /**
   * Deletes the Raft group from the store while the node is down. Unlike {@link #wipe}, this keeps
   * the files of the write-ahead log, to test that their old records do not recreate the group.
   */
  default void drop() {
    wipe();
  }

  /**
   * Simulates a power failure, which may lose some or all of the writes that are not yet durable.
   */
  void crash();

  /** Simulates the death of the process: all writes stay readable, but do not become durable. */
  default void kill() {
    crash();
  }

  /** Runs the recovery of a node that is down, and crashes in the middle of it. */
  default void crashInRecovery(SnapshotMark beginning) {}

  /**
   * Returns whether {@link #rot} may be called now. A log that is already damaged is not corrupted
   * again until it has been repaired.
   */
  boolean canRot();

  /** Returns whether acknowledged log entries may be missing when the node next starts. */
  boolean inDoubt();

  /**
   * Corrupts stored data while the node is down. If log entries are damaged, recovery detects that
   * they are missing. The term and vote are stored redundantly, so if one copy is damaged, recovery
   * reads another.
   */
  void rot();

  /** Stalls the disk, so that no write becomes durable before the given time. */
  void stallUntil(long atNanos);

  /** Sets whether the disk is full. */
  void full(boolean isFull);

  /** Whether the disk is full. */
  boolean isFull();

  /** Sets the disk's fault probabilities and latencies. */
  void behave(DiskHabits settings);
}
