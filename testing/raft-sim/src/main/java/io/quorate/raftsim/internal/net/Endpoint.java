package io.quorate.raftsim.internal.net;

import io.quorate.raft.core.Message;
import io.quorate.raft.core.StartMessage;
import io.quorate.raft.transport.SnapshotSink;
import org.jspecify.annotations.Nullable;

/**
 * A node that receives messages from the simulated network.
 *
 * <p>In the <em>start handshake</em>, a node that has just started exchanges boot numbers
 * (incarnation numbers) with its peers, to detect whether it has lost data. A <em>stamp</em> is the
 * encoded cluster ID that a node attaches to its messages.
 */
public interface Endpoint {

  /** Delivers a Raft message, which is lost if the node is down. */
  void deliver(long from, Message message);

  /** Delivers a message of the start handshake, which is lost if the node is down. */
  default void deliver(long from, StartMessage message) {}

  /** Delivers a message with its sender's stamp. */
  default void deliver(long from, Message message, long stamp) {
    deliver(from, message);
  }

  /** Delivers a message of the start handshake with its sender's stamp. */
  default void deliver(long from, StartMessage message, long stamp) {
    deliver(from, message);
  }

  /** Returns whether a snapshot from this node may be stored. */
  default boolean acceptsSnapshotFrom(long node) {
    return true;
  }

  /** Reports that messages to a node were lost. */
  void unreachable(long node);

  /** The sink for a snapshot; null if the node is down. */
  @Nullable SnapshotSink snapshot(Message.InstallSnapshot install);

  /**
   * Returns a number that changes whenever the node crashes or restarts, which aborts snapshot
   * transfers to it.
   */
  long starts();
}
