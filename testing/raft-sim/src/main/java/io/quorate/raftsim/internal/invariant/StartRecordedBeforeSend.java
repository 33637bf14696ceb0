package io.quorate.raftsim.internal.invariant;

import io.quorate.raft.core.Message;
import io.quorate.raft.core.Starts;
import io.quorate.raftsim.internal.disk.DiskState;
import java.util.List;

/**
 * Checks that a node sends Raft messages to a peer only after that peer has durably stored the
 * sender's current boot number.
 *
 * <p>Each start of a node's process has a unique <em>boot number</em> (incarnation number), which
 * the node and its peers store. If a peer has stored a boot number that the node itself has no
 * record of, the node has lost data. A peer that accepted a vote or an acknowledgement before
 * storing the number could not detect that the sender later lost its disk. See {@link Starts}.
 */
final class StartRecordedBeforeSend implements Invariant {
  @Override
  public String name() {
    return "start-known-first";
  }

  @Override
  public void onSend(GroupView group, NodeView node, long to, Message message) {
    DiskState senderDisk = node.promised();
    List<Long> bootNumbers = senderDisk.starts().own();
    if (bootNumbers.isEmpty()) {
      return;
    }
    long bootNumber = bootNumbers.getLast();
    for (NodeView receiver : group.nodes()) {
      DiskState receiverDisk = receiver.promised();
      if (receiver.id() == to && !receiverDisk.hasStored(node.id(), bootNumber)) {
        group.violate(
            name(),
            "node %d sends %s to node %d, which has not yet stored the sender's boot number %d"
                .formatted(node.id(), message, to, bootNumber));
      }
    }
  }
}
