package io.quorate.raftsim.internal.invariant;

import io.quorate.raft.core.Message;
import io.quorate.raft.core.Status;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raftsim.internal.disk.DiskState;
import io.quorate.raftsim.internal.disk.StoredLog;

/**
 * A property of the protocol that must always hold. It is called for each event and reports a
 * violation by {@link GroupView#violate}. Each check covers only what has changed, so that checking
 * every event stays cheap.
 */
interface Invariant {

  /** The name in reports. */
  String name();

  /**
   * Called when a node has started, with its durable state before the crash and the log that it has
   * recovered.
   */
  default void onStart(GroupView group, NodeView node, DiskState durable, StoredLog recovered) {}

  /** A node's disk was wiped or replaced, so it may have lost votes and acknowledged entries. */
  default void onLost(GroupView group, NodeView node) {}

  /** Called after a node has run a task that changed its role, term, vote, log or an index. */
  default void onStep(GroupView group, NodeView node, Status before, Status after) {}

  /** A node is about to append a batch to {@link NodeView#written}. */
  default void onAppend(GroupView group, NodeView node, EntryBatch batch) {}

  /** A node is about to truncate {@link NodeView#written}. */
  default void onTruncate(GroupView group, NodeView node, long firstIndex) {}

  /** A node is about to replace {@link NodeView#written} by a snapshot. */
  default void onInstall(GroupView group, NodeView node, SnapshotMark mark) {}

  /** A node is about to send a message. */
  default void onSend(GroupView group, NodeView node, long to, Message message) {}

  /** Called when a batch is committed, and {@code node} is the first to report it. */
  default void onAgreed(GroupView group, NodeView node, EntryBatch batch) {}

  /** A node has applied a command with this hash. */
  default void onApplied(GroupView group, NodeView node, long index, long hash) {}

  /** A command has returned a result with this hash. */
  default void onResult(GroupView group, NodeView node, long index, long hash) {}

  /** A node has written a snapshot whose bytes have this hash. */
  default void onSnapshot(GroupView group, NodeView node, SnapshotMark mark, long hash) {}
}
