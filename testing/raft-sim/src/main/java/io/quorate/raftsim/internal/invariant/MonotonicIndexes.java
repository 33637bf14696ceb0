package io.quorate.raftsim.internal.invariant;

import io.quorate.raft.core.Status;
import io.quorate.raftsim.internal.disk.DiskState;
import io.quorate.raftsim.internal.disk.StoredLog;

/**
 * Checks that a running node's term and log indexes never decrease, and that its term does not
 * decrease across a restart (the Raft paper, figure 2).
 *
 * <p>The indexes must also be consistent with each other: a node applies only committed entries,
 * commits only entries in its log, and compacts only entries that its snapshot covers. The last
 * index that it reports must equal the last index that it has written to its store.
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
          "node %d restarts in term %d, although it had durably stored term %d"
              .formatted(node.id(), node.status().hardState().term(), durable.hardState().term()));
    }
  }

  @Override
  public void onStep(GroupView group, NodeView node, Status before, Status after) {
    requireNoDecrease(group, node, "term", before.hardState().term(), after.hardState().term());
    requireNoDecrease(group, node, "commitIndex", before.commitIndex(), after.commitIndex());
    requireNoDecrease(group, node, "applyIndex", before.applyIndex(), after.applyIndex());
    requireNoDecrease(
        group, node, "snapshot index", before.snapshot().index(), after.snapshot().index());
    requireNoDecrease(group, node, "last compacted index", before.baseIndex(), after.baseIndex());
    requireAtMost(
        group, node, "applyIndex", after.applyIndex(), "commitIndex", after.commitIndex());
    requireAtMost(group, node, "commitIndex", after.commitIndex(), "lastIndex", after.lastIndex());
    requireAtMost(
        group,
        node,
        "last compacted index",
        after.baseIndex(),
        "snapshot index",
        after.snapshot().index());
    long lastWritten = node.written().lastIndex();
    requireAtMost(
        group, node, "last written index", lastWritten, "reported lastIndex", after.lastIndex());
    requireAtMost(
        group, node, "reported lastIndex", after.lastIndex(), "last written index", lastWritten);
  }

  private void requireAtMost(
      GroupView group, NodeView node, String what, long value, String limitName, long limit) {
    if (value > limit) {
      group.violate(
          name(),
          "node %d: %s %d exceeds %s %d".formatted(node.id(), what, value, limitName, limit));
    }
  }

  private void requireNoDecrease(
      GroupView group, NodeView node, String what, long before, long after) {
    if (after < before) {
      group.violate(
          name(), "node %d: %s decreases from %d to %d".formatted(node.id(), what, before, after));
    }
  }
}
