package io.quorate.raftsim.internal.invariant;

import io.quorate.raft.log.EntryBatch;
import java.util.HashMap;
import java.util.Map;

/**
 * If two logs have an entry with the same index and term, they are identical up to it. Checked by
 * induction: an appended batch, and the term before it, must equal those on all nodes that ever had
 * a batch of this index and term. Source: the Raft paper, figure 3, Log Matching.
 */
final class LogMatching implements Invariant {
  private record Position(long index, long term) {}

  private record Seen(EntryBatch batch, long previousTerm) {}

  private final Map<Position, Seen> seen = new HashMap<>();

  @Override
  public String name() {
    return "log-matching";
  }

  @Override
  public void onAppend(GroupView group, NodeView node, EntryBatch batch) {
    Seen now = new Seen(batch, node.written().lastTerm());
    Seen before = seen.putIfAbsent(new Position(batch.firstIndex(), batch.term()), now);
    if (before != null && !before.equals(now)) {
      group.violate(
          name(),
          "entry %d of term %d on node %d differs from another node's copy in its contents or preceding term (%d here, %d there)"
              .formatted(
                  batch.firstIndex(),
                  batch.term(),
                  node.id(),
                  now.previousTerm,
                  before.previousTerm));
    }
  }
}
