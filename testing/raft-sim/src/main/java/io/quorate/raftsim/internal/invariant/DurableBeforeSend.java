package io.quorate.raftsim.internal.invariant;

import io.quorate.raft.core.Message;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.Status;
import io.quorate.raftsim.internal.disk.DiskState;

/**
 * A message is sent only after everything it depends on is durable on the sender: its term, the
 * vote that it grants or that a candidate has cast for itself, and the entries that it
 * acknowledges. A node becomes leader only after its own vote is durable. Source: the Raft paper,
 * figure 2, "before responding to RPCs".
 */
final class DurableBeforeSend implements Invariant {
  @Override
  public String name() {
    return "durable-before-said";
  }

  @Override
  public void onSend(GroupView group, NodeView node, long to, Message message) {
    DiskState disk = node.promised();
    boolean durable =
        switch (message) {
          case Message.PreVote request -> true;
          case Message.PreVoteReply reply ->
              reply.granted() || disk.hardState().term() >= reply.term();
          case Message.VoteReply reply when reply.granted() -> disk.voteIn(reply.term()) == to;
          case Message.RequestVote request -> disk.voteIn(request.term()) == node.id();
          case Message.AppendAck ack -> isStored(group, node, to, ack);
          default -> disk.hardState().term() >= message.term();
        };
    if (!durable) {
      group.violate(
          name(),
          "node %d sends %s to node %d before the state it depends on is durable; its disk has %s and entries up to %d"
              .formatted(node.id(), message, to, disk.hardState(), disk.log().lastIndex()));
    }
  }

  /**
   * Whether the acknowledged entries are durable. Acknowledgements of an older term are not
   * checked, since they describe a past state.
   */
  private static boolean isStored(GroupView group, NodeView node, long to, Message.AppendAck ack) {
    DiskState disk = node.promised();
    if (disk.hardState().term() != ack.term()) {
      return disk.hardState().term() > ack.term();
    }
    long index = ack.matchIndex();
    if (index > disk.log().lastIndex()) {
      return false;
    }
    for (NodeView leader : group.nodes()) {
      if (leader.id() == to
          && leader.isUp()
          && leader.status().role() == Role.LEADER
          && leader.status().hardState().term() == ack.term()
          && index > leader.written().baseIndex()
          && index > disk.log().baseIndex()) {
        return leader.written().term(index) == disk.log().term(index);
      }
    }
    return true;
  }

  @Override
  public void onStep(GroupView group, NodeView node, Status before, Status after) {
    DiskState disk = node.promised();
    if (after.role() == Role.LEADER
        && before.role() != Role.LEADER
        && disk.voteIn(after.hardState().term()) != node.id()) {
      group.violate(
          name(),
          "node %d leads term %d before its own vote is on disk"
              .formatted(node.id(), after.hardState().term()));
    }
  }
}
