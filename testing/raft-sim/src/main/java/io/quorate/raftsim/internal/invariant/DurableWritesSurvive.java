package io.quorate.raftsim.internal.invariant;

import io.quorate.raft.core.HardState;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raftsim.internal.disk.DiskState;
import io.quorate.raftsim.internal.disk.StoredLog;

/**
 * Writes that were reported as durable survive a crash, or else the node detects that entries are
 * missing. Violated by a bug in the store, or by a disk that acknowledges an fsync without
 * persisting the data.
 */
final class DurableWritesSurvive implements Invariant {
  @Override
  public String name() {
    return "promises-kept";
  }

  @Override
  public void onStart(GroupView group, NodeView node, DiskState durable, StoredLog recovered) {
    HardState before = durable.hardState();
    HardState after = node.status().hardState();
    if (after.term() < before.term()
        || (after.term() == before.term() && before.vote() != 0 && after.vote() != before.vote())) {
      group.violate(
          name(),
          "node %d restarts with the term and vote %s, although it had durably stored %s"
              .formatted(node.id(), after, before));
    }
    // Missing entries are not a violation if the node has itself detected possible data loss.
    if (node.status().inDoubt()) {
      return;
    }
    StoredLog committedLog = group.agreed();
    for (EntryBatch batch : durable.log().all()) {
      if (batch.lastIndex() > recovered.baseIndex()
          && recovered.term(batch.lastIndex()) != batch.term()) {
        // A later truncation may have reached the disk without being reported as durable, so a
        // missing entry is a violation only if it is committed.
        if (batch.lastIndex() <= committedLog.lastIndex()
            && committedLog.term(batch.lastIndex()) == batch.term()) {
          group.violate(
              name(),
              "node %d starts without entry %d of term %d, which was durable"
                  .formatted(node.id(), batch.lastIndex(), batch.term()));
        }
        return;
      }
    }
  }
}
