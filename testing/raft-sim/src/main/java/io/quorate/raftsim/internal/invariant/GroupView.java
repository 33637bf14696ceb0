package io.quorate.raftsim.internal.invariant;

import io.quorate.raftsim.internal.disk.StoredLog;
import java.util.List;

/** All nodes, and the entries that are committed. */
interface GroupView {

  /** All nodes by id, members or not. */
  List<? extends NodeView> nodes();

  /** Returns the committed log: all entries that any node has ever reported as committed. */
  StoredLog agreed();

  /** Reports a violation. */
  void violate(String invariant, String what);
}
