package io.quorate.raft.internal.replica;

import io.quorate.raft.StateMachine;
import io.quorate.raft.core.Message;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.transport.SnapshotBytes;
import io.quorate.raft.transport.SnapshotSink;
import java.io.IOException;
import java.io.InputStream;

/** Stores the snapshots of one replica. All methods may block, and may be called by any thread. */
public interface SnapshotVault {

  /**
   * Writes a snapshot; it is durable when this returns.
   *
   * @throws IOException if it could not be written; earlier snapshots are unchanged
   */
  void save(SnapshotMark mark, StateMachine.View view) throws IOException;

  /**
   * Opens the state in a snapshot.
   *
   * @throws IOException if there is no such snapshot, or it is damaged
   */
  InputStream open(SnapshotMark mark) throws IOException;

  /**
   * Opens the newest snapshot, to be sent to another node. It must cover at least {@code
   * minimumIndex}.
   *
   * @throws IOException if there is none
   */
  Outgoing outgoing(long minimumIndex) throws IOException;

  /**
   * Protects a received snapshot from deletion because it may be installed next. Newer snapshots
   * from earlier leaders may arrive before it is installed.
   *
   * @return false if the snapshot does not exist or has already been deleted
   */
  default boolean keep(SnapshotMark mark) {
    return true;
  }

  /**
   * Records durably that a {@link io.quorate.raft.DurableStateMachine} contains the entries up to a
   * mark, from which a restart may then begin as if it were a snapshot.
   *
   * @param keptIndex snapshots that end before this entry are no longer needed
   */
  default void checkpoint(SnapshotMark mark, long keptIndex) throws IOException {
    throw new IOException(getClass().getName() + " does not support durable state machines");
  }

  /**
   * Returns the last value passed to {@link #saveIdentity} before the node started, or 0 if no
   * value was saved. Must not block.
   */
  default long identity() {
    return 0;
  }

  /**
   * Durably stores the group's identity, a random number like a cluster id. Without an
   * implementation, a restarted node cannot reject messages from an unrelated group with the same
   * id.
   */
  default void saveIdentity(long stamp) throws IOException {}

  /**
   * Returns whether this group was forked from the one with the given identity, and shares its
   * history up to {@code index}.
   */
  default boolean inherits(long stamp, long index) {
    return false;
  }

  /** Returns the sink for a snapshot that another node sends. */
  SnapshotSink incoming(Message.InstallSnapshot install);

  /**
   * A snapshot to send.
   *
   * @param mark its metadata
   * @param bytes the whole snapshot, in the format that {@link #incoming} accepts
   */
  record Outgoing(SnapshotMark mark, SnapshotBytes bytes) {}
}
