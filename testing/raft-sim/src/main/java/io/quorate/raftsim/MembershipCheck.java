package io.quorate.raftsim;

import io.quorate.raft.core.Starts;
import io.quorate.raft.membership.Membership;
import io.quorate.raftsim.invariant.DiskLosses;
import io.quorate.raftsim.node.SimNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks that the membership has converged after all faults have ended. */
final class MembershipCheck {
  private MembershipCheck() {}

  /** Describes why the membership has not converged yet, or returns null if it has. */
  static @Nullable String convergenceProblem(
      List<SimNode> nodes, Membership members, DiskLosses losses) {
    if (members.isJoint()) {
      return "the group is still in joint consensus: " + members;
    }
    if (members.voters().at(members.voters().size() - 1) > nodes.size()) {
      return "a node that was never started is a voter: " + members;
    }
    for (SimNode node : nodes) {
      boolean member = members.members().contains(node.id());
      if (members.promoting().contains(node.id())) {
        return "node %d does not become a voter: %s".formatted(node.id(), members);
      }
      if (member && node.promised().starts().lost()) {
        return "node %d has lost data and was not readmitted to the group".formatted(node.id());
      }
      if (member && !members.voters().contains(node.id()) && losses.isAwaited(node.id())) {
        return "node %d lost its disk and is not a voter again: %s".formatted(node.id(), members);
      }
      String unrecordedStart =
          members.voters().contains(node.id()) ? unrecordedStart(nodes, members, node) : null;
      if (unrecordedStart != null) {
        return unrecordedStart;
      }
    }
    return null;
  }

  /**
   * Reports a voter that has not recorded the latest start of the given node, or returns null if
   * all have. Without that record, a later loss of the node's disk could go undetected.
   */
  private static @Nullable String unrecordedStart(
      List<SimNode> nodes, Membership members, SimNode node) {
    long startNumber = node.promised().starts().own().getLast();
    for (SimNode other : nodes) {
      Starts.Known known = other.promised().starts().others().get(node.id());
      if (other != node
          && members.voters().contains(other.id())
          && (known == null || known.boot() != startNumber)) {
        return "node %d has not recorded the latest start of node %d"
            .formatted(other.id(), node.id());
      }
    }
    return null;
  }
}
