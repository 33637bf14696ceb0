package io.quorate.raftsim.internal.invariant;

import io.quorate.raftsim.internal.disk.DiskState;
import io.quorate.raftsim.internal.disk.StoredLog;
import java.util.HashMap;
import java.util.Map;

/**
 * No two nodes apply different commands at one index, or get different results; each node applies
 * commands in order, and only committed ones. Source: the Raft paper, figure 3, State Machine
 * Safety.
 */
final class StateMachineSafety implements Invariant {
  private final Map<Long, Long> applied = new HashMap<>();
  private final Map<Long, Long> results = new HashMap<>();
  private final Map<Long, Long> last = new HashMap<>();

  @Override
  public String name() {
    return "state-machine-safety";
  }

  @Override
  public void onStart(GroupView group, NodeView node, DiskState durable, StoredLog recovered) {
    last.remove(node.id());
  }

  @Override
  public void onApplied(GroupView group, NodeView node, long index, long hash) {
    StoredLog committedLog = group.agreed();
    if (index > committedLog.lastIndex()) {
      group.violate(
          name(), "node %d applies entry %d, which is not committed".formatted(node.id(), index));
    }
    Long before = last.put(node.id(), index);
    if (before != null && before >= index) {
      group.violate(
          name(),
          "node %d applies entry %d out of order, after entry %d"
              .formatted(node.id(), index, before));
    }
    Long other = applied.putIfAbsent(index, hash);
    if (other != null && other != hash) {
      group.violate(
          name(),
          "node %d applies a different command at index %d than another node"
              .formatted(node.id(), index));
    }
  }

  @Override
  public void onResult(GroupView group, NodeView node, long index, long hash) {
    Long other = results.putIfAbsent(index, hash);
    if (other != null && other != hash) {
      group.violate(
          name(),
          "entry %d has a different result on node %d than it had before; the state machine must be deterministic, and its snapshots must contain all state"
              .formatted(index, node.id()));
    }
  }
}
