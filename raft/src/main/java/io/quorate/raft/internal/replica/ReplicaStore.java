package io.quorate.raft.internal.replica;

import io.quorate.raft.core.HardState;
import io.quorate.raft.core.Starts;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import java.io.IOException;
import java.util.List;

/**
 * The durable log of one replica. Writes carry the sequence numbers that the core assigned, and
 * take effect and become durable in that order.
 *
 * <p><b>Threads.</b> Called by one thread at a time. The callback passed to {@link #listen} may be
 * invoked from any thread.
 */
public interface ReplicaStore {

  /**
   * Registers the callback for completed writes.
   *
   * @param changed called by any thread when {@link #persistedUpTo} may have grown, or a write has
   *     failed
   */
  void listen(Runnable changed);

  /** Returns the highest write number up to which all writes are durable. Never decreases. */
  long persistedUpTo();

  /** Returns whether a write has failed, after which no further write becomes durable. */
  boolean hasFailed();

  /** Writes a term and a vote. */
  void hardState(long write, HardState state);

  /** Appends a batch to the log. */
  void append(long write, EntryBatch batch);

  /** Truncates the log, from {@code firstIndex} on. */
  void truncate(long write, long firstIndex);

  /** Replaces the log with a snapshot that is already durable in the {@link SnapshotVault}. */
  void installSnapshot(long write, SnapshotMark mark);

  /**
   * Deletes the entries up to and including {@code index}. The deletion need not be durable
   * immediately.
   */
  void compact(long index);

  /**
   * Hints that the entries up to and including {@code index} can be evicted from memory, because
   * they are applied locally and every responsive node has them.
   */
  default void settled(long index) {}

  /** Notes that a snapshot is durable, so that a restart can begin from it. */
  void snapshotTaken(SnapshotMark mark);

  /**
   * Records that the log again contains all committed entries after a possible loss of data, so
   * that this node may vote again.
   */
  void doubtOver(long write);

  /**
   * Replaces the stored start history. A store that does not implement this returns {@link
   * Starts#NONE} at the next start, in which case nodes cannot detect that one of them has lost
   * data.
   */
  default void starts(long write, Starts starts) {}

  /** Starts making all previous writes durable, and returns immediately. */
  void flush();

  /**
   * Returns a handle to a range of batches as they are currently in the log.
   *
   * @param firstIndex the first index of a batch
   * @param lastIndex the last index of a batch
   */
  Entries range(long firstIndex, long lastIndex);

  /**
   * Returns whether there is disk space for new proposals. Space is reserved for the writes that
   * complete earlier ones.
   */
  boolean hasRoom();

  /** A range of batches that can be read once, possibly later and on another thread. */
  interface Entries {

    /** Returns whether the batches can be read without blocking. */
    boolean isAtHand();

    /**
     * The batches, in order, as they were in the log at the call of {@link #range}.
     *
     * @throws IOException if they cannot be read, or were deleted
     */
    List<EntryBatch> read() throws IOException;
  }
}
