package io.quorate.raftsim;

import io.quorate.raft.core.Starts;
import io.quorate.raft.membership.Membership;
import io.quorate.raftsim.invariant.DiskLosses;
import io.quorate.raftsim.node.SimNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks the membership of a group at rest. */
final class Members {
  private Members() {}

  /** What is not as it must be without faults; null if there is nothing. */
  static @Nullable String unrest(List<SimNode> nodes, Membership members, DiskLosses losses) {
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
        return "node %d has lost data and was not taken in again".formatted(node.id());
      }
      if (member && !members.voters().contains(node.id()) && losses.isAwaited(node.id())) {
        return "node %d lost its disk and is not a voter again: %s".formatted(node.id(), members);
      }
      String unknown = members.voters().contains(node.id()) ? unknown(nodes, members, node) : null;
      if (unknown != null) {
        return unknown;
      }
    }
    return null;
  }

  /** All voters must know the last start of each, or a loss of its disk could go unnoticed. */
  private static @Nullable String unknown(List<SimNode> nodes, Membership members, SimNode node) {
    long boot = node.promised().starts().own().getLast();
    for (SimNode other : nodes) {
      Starts.Known known = other.promised().starts().others().get(node.id());
      if (other != node
          && members.voters().contains(other.id())
          && (known == null || known.boot() != boot)) {
        return "node %d does not know the last start of node %d".formatted(other.id(), node.id());
      }
    }
    return null;
  }
}
