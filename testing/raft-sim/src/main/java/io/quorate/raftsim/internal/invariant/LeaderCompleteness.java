package io.quorate.raftsim.internal.invariant;

import io.quorate.raft.core.Role;
import io.quorate.raft.core.Status;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raftsim.internal.disk.StoredLog;
import java.util.Map;
import java.util.TreeMap;

/**
 * Every entry that is committed in a term is in the logs of the leaders of all later terms, even if
 * it was committed only after such a leader's election. Source: the Raft paper, figure 3.
 */
final class LeaderCompleteness implements Invariant {

  /** By term, the leader's log at its election. */
  private final TreeMap<Long, StoredLog> logsAtElection = new TreeMap<>();

  /** The term in which the last entry was committed. */
  private long committedInTerm;

  @Override
  public String name() {
    return "leader-completeness";
  }

  @Override
  public void onStep(GroupView group, NodeView node, Status before, Status after) {
    long term = after.hardState().term();
    if (after.role() != Role.LEADER || logsAtElection.containsKey(term)) {
      return;
    }
    StoredLog log = node.written().copy();
    logsAtElection.put(term, log);
    StoredLog committedLog = group.agreed();
    long last = committedLog.lastIndex();
    EntryBatch batch = committedLog.batchOf(last);
    if (batch != null && committedInTerm < term) {
      require(group, term, log, batch);
    }
  }

  /** Checks a newly committed batch against the leaders already elected in later terms. */
  @Override
  public void onAgreed(GroupView group, NodeView node, EntryBatch batch) {
    // An entry of an old term may be committed in a later one.
    committedInTerm = node.status().hardState().term();
    for (Map.Entry<Long, StoredLog> each :
        logsAtElection.tailMap(committedInTerm, false).entrySet()) {
      require(group, each.getKey(), each.getValue(), batch);
    }
  }

  private void require(GroupView group, long term, StoredLog log, EntryBatch batch) {
    long index = batch.lastIndex();
    if (index > log.baseIndex() && log.term(index) != batch.term()) {
      group.violate(
          name(),
          "the leader of term %d lacks entry %d of term %d, which is committed"
              .formatted(term, index, batch.term()));
    }
  }
}
