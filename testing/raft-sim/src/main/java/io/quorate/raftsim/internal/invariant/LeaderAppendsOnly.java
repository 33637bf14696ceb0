package io.quorate.raftsim.internal.invariant;

import io.quorate.raft.core.Role;
import io.quorate.raft.core.Status;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raftsim.internal.disk.StoredLog;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * A leader never truncates its log during its term, and no node truncates an entry that was
 * committed in its current term or an earlier one. Source: the Raft paper, figure 3, Leader
 * Append-Only.
 *
 * <p>A node that is still in an older term may truncate a committed entry, when it receives a
 * delayed message from a leader that did not have it. This is safe, because that node's copy was
 * not counted in the quorum that committed the entry.
 */
final class LeaderAppendsOnly implements Invariant {

  /** By node, the first entry that it has truncated in the current step. */
  private final Map<Long, Long> dropped = new HashMap<>();

  /** Maps the first index that was committed during each term to that term. */
  private final TreeMap<Long, Long> terms = new TreeMap<>();

  @Override
  public String name() {
    return "leader-appends-only";
  }

  /** Records the term during which a batch was committed. */
  @Override
  public void onAgreed(GroupView group, NodeView node, EntryBatch batch) {
    long term = node.now().hardState().term();
    if (terms.isEmpty() || terms.lastEntry().getValue() != term) {
      terms.put(batch.firstIndex(), term);
    }
  }

  @Override
  public void onTruncate(GroupView group, NodeView node, long firstIndex) {
    dropped.merge(node.id(), firstIndex, Math::min);
    StoredLog committedLog = group.agreed();
    if (firstIndex <= committedLog.lastIndex()
        && node.written().term(firstIndex) == committedLog.term(firstIndex)
        && node.now().hardState().term() >= committedIn(firstIndex)) {
      group.violate(
          name(),
          "node %d truncates entry %d, which is committed".formatted(node.id(), firstIndex));
    }
  }

  private long committedIn(long index) {
    Map.Entry<Long, Long> term = terms.floorEntry(index);
    return term == null ? 0 : term.getValue();
  }

  @Override
  public void onStep(GroupView group, NodeView node, Status before, Status after) {
    Long first = dropped.remove(node.id());
    if (first != null
        && before.role() == Role.LEADER
        && after.role() == Role.LEADER
        && before.hardState().term() == after.hardState().term()) {
      group.violate(
          name(), "node %d is leader and truncates its entry %d".formatted(node.id(), first));
    }
  }
}
