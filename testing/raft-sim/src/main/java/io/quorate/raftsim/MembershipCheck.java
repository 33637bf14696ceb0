package io.quorate.raftsim;

import io.quorate.raft.core.Starts;
import io.quorate.raft.membership.Membership;
import io.quorate.raftsim.internal.disk.DiskState;
import io.quorate.raftsim.internal.invariant.DiskLosses;
import io.quorate.raftsim.internal.node.SimNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the membership has converged after all faults have ended.
 *
 * <p>Each start of a node's process has a unique <em>boot number</em> (incarnation number), which
 * the node and its peers store. If a peer has stored a boot number that the node itself has no
 * record of, the node has lost data.
 */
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
      DiskState durableState = node.promised();
      if (member && durableState.starts().lost()) {
        return "node %d has lost data and was not readmitted to the group".formatted(node.id());
      }
      if (member && !members.voters().contains(node.id()) && losses.isAwaited(node.id())) {
        return "node %d lost its disk and is not a voter again: %s".formatted(node.id(), members);
      }
      String missingBootNumber =
          members.voters().contains(node.id()) ? missingBootNumber(nodes, members, node) : null;
      if (missingBootNumber != null) {
        return missingBootNumber;
      }
    }
    return null;
  }

  /**
   * Reports a voter that has not recorded the latest boot number of the given node, or returns null
   * if all have. Without that record, a later loss of the node's disk could go undetected.
   */
  private static @Nullable String missingBootNumber(
      List<SimNode> nodes, Membership members, SimNode node) {
    DiskState durableState = node.promised();
    long bootNumber = durableState.starts().own().getLast();
    for (SimNode other : nodes) {
      DiskState peerDisk = other.promised();
      Starts.Known known = peerDisk.starts().others().get(node.id());
      if (other != node
          && members.voters().contains(other.id())
          && (known == null || known.boot() != bootNumber)) {
        return "node %d has not recorded the latest boot number of node %d"
            .formatted(other.id(), node.id());
      }
    }
    return null;
  }
}
