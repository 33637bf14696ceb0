package io.quorate.raftsim.invariant;

import io.quorate.raft.core.Message;
import io.quorate.raft.core.Starts;

/**
 * A node sends Raft messages to a peer only after that peer has durably recorded the node's current
 * start (see {@link Starts}). Otherwise the peer could rely on a vote or an acknowledgement, and be
 * unable to detect it if the node later lost its disk.
 */
final class StartRecordedBeforeSend implements Invariant {
  @Override
  public String name() {
    return "start-known-first";
  }

  @Override
  public void onSend(GroupView group, NodeView node, long to, Message message) {
    Starts starts = node.promised().starts();
    if (starts.own().isEmpty()) {
      return;
    }
    long boot = starts.own().getLast();
    for (NodeView receiver : group.nodes()) {
      if (receiver.id() == to && !receiver.promised().hasStored(node.id(), boot)) {
        group.violate(
            name(),
            "node %d sends %s to %d, which has not stored its start %d"
                .formatted(node.id(), message, to, boot));
      }
    }
  }
}
