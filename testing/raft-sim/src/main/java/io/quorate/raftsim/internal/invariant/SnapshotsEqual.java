package io.quorate.raftsim.internal.invariant;

import io.quorate.raft.log.SnapshotMark;
import io.quorate.raftsim.internal.disk.StoredLog;
import java.util.HashMap;
import java.util.Map;

/**
 * Snapshots of the same index are identical on all nodes, byte for byte, with the same metadata,
 * and cover only committed entries. Source: the contract of {@code StateMachine.View.writeTo}.
 */
final class SnapshotsEqual implements Invariant {
  private record Snapshot(SnapshotMark mark, long hash) {}

  private final Map<Long, Snapshot> snapshots = new HashMap<>();

  @Override
  public String name() {
    return "snapshots-equal";
  }

  @Override
  public void onSnapshot(GroupView group, NodeView node, SnapshotMark mark, long hash) {
    Snapshot now = new Snapshot(mark, hash);
    Snapshot before = snapshots.putIfAbsent(mark.index(), now);
    if (before != null && !before.equals(now)) {
      group.violate(
          name(),
          "node %d has a different snapshot of entry %d: %s, on another node %s"
              .formatted(node.id(), mark.index(), now, before));
    }
    StoredLog committedLog = group.agreed();
    if (committedLog.term(mark.index()) != mark.term()) {
      group.violate(
          name(),
          "node %d has a snapshot of entry %d, term %d, which is not committed"
              .formatted(node.id(), mark.index(), mark.term()));
    }
  }
}
