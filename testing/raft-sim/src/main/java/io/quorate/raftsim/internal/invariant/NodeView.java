package io.quorate.raftsim.internal.invariant;

import io.quorate.raft.core.Status;
import io.quorate.raftsim.internal.disk.DiskState;
import io.quorate.raftsim.internal.disk.StoredLog;

/** The view that invariants have of a node. */
public interface NodeView {

  /** The node's id. */
  long id();

  /** Returns whether the node is running. */
  boolean isUp();

  /**
   * Returns the node's status after the last task of its event loop. For a node that is down, this
   * is the last status before the crash.
   */
  Status status();

  /** Returns the node's current status, possibly in the middle of a task. */
  Status now();

  /** Returns the log entries that the node has written, including those not yet durable. */
  StoredLog written();

  /**
   * Returns the node's durable state: the data that its disk must contain, because the store has
   * reported it as durable.
   */
  DiskState promised();
}
