package io.quorate.raftsim.invariant;

import io.quorate.raft.core.Status;
import io.quorate.raftsim.disk.DiskState;
import io.quorate.raftsim.disk.StoredLog;

/** The view that invariants have of a node. */
public interface NodeView {

  /** The node's id. */
  long id();

  /** Whether it runs. */
  boolean isUp();

  /** Its status after the latest step; if it is down, the last one before the crash. */
  Status status();

  /** Its current status, possibly in the middle of a step. */
  Status now();

  /** The entries it has written, durable or not. */
  StoredLog written();

  /** The contents that its disk must have, because they were reported as durable. */
  DiskState promised();
}
