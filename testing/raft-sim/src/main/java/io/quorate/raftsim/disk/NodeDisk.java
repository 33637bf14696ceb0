package io.quorate.raftsim.disk;

import io.quorate.raft.core.Restored;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.replica.ReplicaStore;
import io.quorate.raft.replica.SnapshotVault;
import java.io.IOException;

/**
 * The simulated disk of one node, which survives the node's crashes.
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
  sealed interface Copy permits ModelDisk.Contents, WalDisk.Contents {}

  /**
   * Opens the disk when the node starts.
   *
   * @throws IOException if the disk cannot be read, or has no space for the records that a start
   *     writes
   */
  Opened open() throws IOException;

  /**
   * Opens the disk with an initial snapshot that may differ from that of earlier starts.
   *
   * @param beginning the empty snapshot that is used if the disk has no data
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
   * Drops the group while the node is down. Unlike {@link #wipe}, this keeps the real store's log
   * files, to test that their old records do not resurrect the group.
   */
  default void drop() {
    wipe();
  }

  /**
   * Simulates a power failure: writes that are not durable are lost, all of them or those from some
   * point on.
   */
  void crash();

  /** Whether data can be corrupted now; see {@link #rot}. */
  boolean canRot();

  /** Whether entries may be missing after the next start. */
  boolean inDoubt();

  /**
   * Corrupts data while the node is down. If it hits entries, the next start detects that they are
   * missing; if it hits one copy of term and vote, they are read from the other.
   */
  void rot();

  /** Stalls the disk, so that no write becomes durable before the given time. */
  void stallUntil(long atNanos);

  /** Sets whether the disk is full. */
  void full(boolean isFull);

  /** Whether the disk is full. */
  boolean isFull();

  /** Replaces the disk's faults and delays. */
  void behave(DiskHabits habits);
}
