package io.quorate.raft;

import java.io.IOException;
import java.util.Map;

/**
 * A state machine that keeps its state in a store of its own, such as RocksDB. After a restart it
 * continues at its last commit, and it writes a snapshot only for a follower or a backup.
 *
 * <p><b>Batches.</b> The node calls {@link #apply} for each command of a batch, and then {@link
 * #commit}. A command must see the effects of the earlier ones, but none may reach the store before
 * the commit. Results are returned, and reads are served, only between batches.
 *
 * <p><b>Records.</b> With each commit the store also writes a few opaque records of the node: the
 * applied index, the group's identity and the client sessions. Keep them apart from the
 * application's data, for example in a column family.
 *
 * <p><b>Snapshots</b> contain the application's data, and may differ between nodes in their bytes.
 * {@link #restore} need not be atomic if it leaves the records alone: the node repeats it after a
 * crash. A restore that replaces the whole store, records included, must be atomic.
 *
 * <p><b>Threads and errors</b> are as for any {@link StateMachine}; an exception stops the node,
 * unless it comes from taking or writing a snapshot. Close the store after the {@link RaftServer}.
 *
 * <p><b>Checkpoints.</b> After every {@code snapshotBytes} of commands, the node calls {@link
 * #sync}, writes a small checkpoint file and compacts its log. Checkpoints replace periodic
 * snapshots, because the store already contains the state. A store without records must hold no
 * data either.
 *
 * <p><b>A store that does not fit.</b> {@link RaftServer#join} throws {@link
 * StateMismatchException} if the store belongs to another group, or if it is older than the last
 * checkpoint and there is no snapshot at that index to restore. A mismatch that shows only after
 * contact with the group stops the node with the same exception.
 */
public interface DurableStateMachine extends StateMachine {
  /**
   * Returns all records as of the last commit that the store contains; none for a new store. Called
   * by {@link RaftServer#join}, and after each restore.
   */
  Map<String, byte[]> records() throws IOException;

  /**
   * Writes the effects of the commands since the last commit, together with the changed records, in
   * one atomic operation. It need not be durable: a crash may lose the latest commits since {@link
   * #sync}, but never one without all later ones.
   *
   * @param records the records to write; an empty value means that the record is to be deleted
   */
  void commit(Map<String, byte[]> records) throws IOException;

  /**
   * Makes all commits and restored data durable. The node then deletes their commands from its log.
   */
  void sync() throws IOException;
}
