package io.quorate.raftsim.internal.invariant;

import io.quorate.raft.core.Message;
import java.util.HashMap;
import java.util.Map;

/**
 * A node votes for at most one candidate per term, also across restarts with the same disk. Checked
 * on the messages that it sends. Source: the Raft paper, §5.2.
 */
final class OneVotePerTerm implements Invariant {
  private record Voter(long node, long term) {}

  private final Map<Voter, Long> votes = new HashMap<>();

  @Override
  public String name() {
    return "one-vote-per-term";
  }

  /** Discards the recorded votes of a node whose disk was wiped or replaced. */
  @Override
  public void onLost(GroupView group, NodeView node) {
    votes.keySet().removeIf(each -> each.node == node.id());
  }

  @Override
  public void onSend(GroupView group, NodeView node, long to, Message message) {
    if (message instanceof Message.VoteReply reply && reply.granted()) {
      voted(group, node, reply.term(), to);
    } else if (message instanceof Message.RequestVote request) {
      voted(group, node, request.term(), node.id());
    }
  }

  private void voted(GroupView group, NodeView node, long term, long candidate) {
    Long other = votes.putIfAbsent(new Voter(node.id(), term), candidate);
    if (other != null && other != candidate) {
      group.violate(
          name(),
          "node %d votes for both node %d and node %d in term %d"
              .formatted(node.id(), other, candidate, term));
    }
  }
}
