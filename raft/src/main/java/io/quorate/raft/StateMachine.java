package io.quorate.raft;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * The replicated state machine, implemented by the application. Every node of a group applies the
 * same commands in the same order, so all nodes reach the same state.
 *
 * <p><b>Determinism.</b> A command must have the same result on every node, whenever it is applied.
 * It must not depend on a clock, random numbers, local configuration or the iteration order of a
 * hash table.
 *
 * <p><b>Errors.</b> For an invalid command, return a result that describes the error. An exception
 * from {@link #apply} stops the node.
 *
 * <p><b>Threads.</b> {@link #apply}, {@link #snapshot}, {@link #restore} and the lookups of {@link
 * RaftNode#read} are called in order, by one thread at a time, so the state needs no locks.
 *
 * <p><b>Durability.</b> The state is kept in memory, and is empty when the node joins. After a
 * restart it is restored from the latest snapshot, and the later commands are applied again. For a
 * state on disk, implement {@link DurableStateMachine}.
 */
public interface StateMachine {

  /**
   * Applies a committed command to the state.
   *
   * @param index the index of the command's log entry; strictly increasing, but not necessarily
   *     consecutive
   * @param command a read-only buffer, which must not be retained after the call
   * @return the result to return to the caller of {@link RaftNode#propose}; null is treated as an
   *     empty result
   */
  byte[] apply(long index, ByteBuffer command);

  /**
   * Applies a committed command, given the term in which the leader proposed it. The default
   * implementation calls {@link #apply(long, ByteBuffer)}. Override this method if the state
   * contains leases or locks whose timers a new leader must restart; {@link RaftNode#onRoleChange}
   * reports changes of leader.
   *
   * @param term the term of the command's log entry; the same on every node, and never decreasing
   */
  default byte[] apply(long index, long term, ByteBuffer command) {
    return apply(index, command);
  }

  /**
   * Returns a point-in-time view of the state, such as a copy-on-write view, an immutable tree or a
   * copy. The view is written to disk while further commands are applied. This method must return
   * quickly, because no command is applied while it runs. It must not change the state; if it
   * throws, the node tries again later.
   */
  View snapshot();

  /**
   * Replaces the state with a snapshot that {@link View#writeTo} wrote on this or another node.
   *
   * @param in exactly the bytes that {@link View#writeTo} wrote
   * @throws IOException if reading fails or the bytes are invalid, which stops the node
   */
  void restore(InputStream in) throws IOException;

  /**
   * Returns the limit of the {@link io.quorate.raft.session.SessionMachine} that receives this
   * machine's commands, or 0 if there is none. A node stores the value, and refuses to replay its
   * log under another one. Override this method only to forward it to a machine that you wrap.
   */
  default int sessionsMax() {
    return 0;
  }

  /** An immutable view of the state at one index. */
  interface View extends AutoCloseable {

    /**
     * Serializes the state. The output must be deterministic: nodes that have applied the same
     * commands must write the same bytes. A {@link DurableStateMachine} is exempt.
     *
     * @throws IOException if writing to {@code out} fails
     */
    void writeTo(OutputStream out) throws IOException;

    /** Releases the view's resources. */
    @Override
    default void close() {}
  }
}
