package io.quorate.raftsim.internal.invariant;

import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.Payload;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.quorum.Ballots.Ballot;
import io.quorate.raft.quorum.JointQuorum;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raft.quorum.VoteResult;
import io.quorate.raftsim.internal.disk.DiskState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * An entry that is committed is durable on a quorum of the current membership. This is checked on
 * the disks, not on what nodes report. A disk that held the entry and is known to be corrupt
 * counts, since its node takes part in no election. Source: the Raft paper, §5.3 and §5.4, where
 * "stored" must mean "durable".
 */
final class CommittedIsDurable implements Invariant {
  @Override
  public String name() {
    return "committed-is-durable";
  }

  /** Checks a batch that has just been committed. */
  @Override
  public void onAgreed(GroupView group, NodeView node, EntryBatch batch) {
    if (memberships(node, batch.lastIndex()).noneMatch(each -> isDurable(group, each, batch))) {
      group.violate(
          name(),
          "node %d commits entry %d of term %d, which is not on the disks of a quorum of %s"
              .formatted(node.id(), batch.lastIndex(), batch.term(), node.status().membership()));
    }
  }

  /**
   * Returns the memberships under which the entry may have been committed. The leader uses the
   * latest one, but may have appended another in the same step in which it committed the entry.
   */
  private static Stream<Membership> memberships(NodeView node, long index) {
    List<Membership> since = new ArrayList<>();
    for (EntryBatch each : node.written().all()) {
      if (each.payload() instanceof Payload.Configuration configuration) {
        if (each.lastIndex() <= index) {
          since.clear();
        }
        since.add(configuration.membership());
      }
    }
    return Stream.concat(Stream.of(node.status().membership()), since.stream());
  }

  private static boolean isDurable(GroupView group, Membership membership, EntryBatch batch) {
    JointQuorum quorum = membership.quorum();
    NodeIds lost = quorum.voters().filter(id -> isReplaced(group, id));
    return quorum.without(lost).vote(id -> isDurable(group, id, batch) ? Ballot.YES : Ballot.NO)
        == VoteResult.WON;
  }

  /**
   * Returns whether a node has lost its disk. Such nodes can change the quorum: of two voters, for
   * example, the remaining one commits alone until the other is demoted. See {@link
   * JointQuorum#without}.
   */
  private static boolean isReplaced(GroupView group, long id) {
    return group.nodes().stream()
        .filter(node -> node.id() == id)
        .map(NodeView::promised)
        .anyMatch(disk -> disk.isReplaced() || disk.starts().lost());
  }

  private static boolean isDurable(GroupView group, long id, EntryBatch batch) {
    for (NodeView each : group.nodes()) {
      if (each.id() == id) {
        DiskState durableState = each.promised();
        return durableState.holds(batch.lastIndex(), batch.term());
      }
    }
    return false;
  }
}
