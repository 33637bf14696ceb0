package io.quorate.raftsim.invariant;

import io.quorate.raft.core.Status;
import io.quorate.raftsim.disk.DiskState;
import io.quorate.raftsim.disk.StoredLog;

/**
 * Terms, commit indexes and applied indexes never decrease while a node runs, and snapshot ≤
 * applied ≤ committed ≤ last. A term does not decrease after a restart either. Source: the Raft
 * paper, figure 2.
 */
final class MonotonicIndexes implements Invariant {
  @Override
  public String name() {
    return "nothing-falls";
  }

  @Override
  public void onStart(GroupView group, NodeView node, DiskState durable, StoredLog recovered) {
    if (node.status().hardState().term() < durable.hardState().term()) {
      group.violate(
          name(),
          "node %d starts in term %d, after term %d"
              .formatted(node.id(), node.status().hardState().term(), durable.hardState().term()));
    }
  }

  @Override
  public void onStep(GroupView group, NodeView node, Status before, Status after) {
    requireOrdered(group, node, "term", before.hardState().term(), after.hardState().term());
    requireOrdered(group, node, "commitIndex", before.commitIndex(), after.commitIndex());
    requireOrdered(group, node, "applyIndex", before.applyIndex(), after.applyIndex());
    requireOrdered(group, node, "snapshot", before.snapshot().index(), after.snapshot().index());
    requireOrdered(group, node, "baseIndex", before.baseIndex(), after.baseIndex());
    requireOrdered(
        group, node, "applied against committed", after.applyIndex(), after.commitIndex());
    requireOrdered(group, node, "committed against last", after.commitIndex(), after.lastIndex());
    requireOrdered(
        group, node, "base against snapshot", after.baseIndex(), after.snapshot().index());
    requireOrdered(
        group, node, "written against log", node.written().lastIndex(), after.lastIndex());
    requireOrdered(
        group, node, "log against written", after.lastIndex(), node.written().lastIndex());
  }

  private void requireOrdered(
      GroupView group, NodeView node, String what, long before, long after) {
    if (after < before) {
      group.violate(
          name(), "node %d: %s decreases from %d to %d".formatted(node.id(), what, before, after));
    }
  }
}
