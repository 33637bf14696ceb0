package io.quorate.raftsim.invariant;

import io.quorate.raft.core.Message;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.Status;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raftsim.disk.DiskState;
import io.quorate.raftsim.disk.StoredLog;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A node whose disk was emptied or replaced says nothing to those that know of its earlier starts,
 * until a committed configuration has taken its vote away: it may have forgotten votes and entries
 * that the group relies on. If the configuration that gave it a vote was never committed, it may
 * speak to those that have dropped it, and to all once there is a leader without it.
 */
public final class DiskLosses implements Invariant {
  private static final class Loss {
    /** Those that must notice it. */
    final Set<Long> witnesses;

    /** Whether its vote has been taken away since. */
    boolean isOut;

    /** The configuration without its vote, which it must have before it gets one. */
    @Nullable EntryBatch outAt;

    /** Whether it may have no vote any more for another reason. */
    boolean isChanged;

    Loss(Set<Long> witnesses, boolean isOut, boolean isChanged) {
      this.witnesses = witnesses;
      this.isOut = isOut;
      this.isChanged = isChanged;
    }

    boolean isRepaired(NodeView node) {
      return outAt == null || node.promised().has(outAt.lastIndex(), outAt.term());
    }
  }

  private final TreeMap<Long, Loss> losses = new TreeMap<>();

  /** The nodes that the latest membership change concerns; a part of it may still be due. */
  private Set<Long> changing = Set.of();

  private @Nullable Membership membership;

  /** The entry that holds it. */
  private @Nullable EntryBatch latest;

  /** The last committed membership; null if it is still the first one. */
  public @Nullable Membership membership() {
    return membership;
  }

  /** The entry that holds it; 0 for the first one. */
  public long membershipIndex() {
    return latest == null ? 0 : latest.lastIndex();
  }

  /**
   * A node's disk was emptied or replaced.
   *
   * @param witnesses the nodes that remember a start of which the node does not know any more
   * @param voter whether it may have had a vote
   */
  public void lost(long node, Set<Long> witnesses, boolean voter) {
    losses.values().forEach(each -> each.witnesses.remove(node));
    Loss loss = new Loss(new HashSet<>(witnesses), !voter, !voter || changing.contains(node));
    loss.outAt = voter ? null : latest;
    losses.put(node, loss);
  }

  /** A membership change concerns these nodes, so that they need not become voters again. */
  public void changing(Set<Long> nodes) {
    changing = nodes;
    losses.forEach((node, loss) -> loss.isChanged |= nodes.contains(node));
  }

  /** Whether the group may still rely on what a node's disk has lost. */
  public boolean isOpen(long node) {
    return losses.containsKey(node);
  }

  /** Whether a node is to be a voter again, as it was before its disk was emptied or replaced. */
  public boolean isAwaited(long node) {
    Loss loss = losses.get(node);
    return loss != null && !loss.isChanged;
  }

  @Override
  public String name() {
    return "lost-data-does-not-count";
  }

  @Override
  public void onAgreed(GroupView group, NodeView node, EntryBatch batch) {
    if (!(batch.payload() instanceof Payload.Configuration configuration)) {
      return;
    }
    latest = batch;
    membership = configuration.membership();
    for (NodeView each : group.nodes()) {
      Loss loss = losses.get(each.id());
      if (loss == null) {
        continue;
      }
      boolean votes = configuration.membership().quorum().voters().contains(each.id());
      if (!votes) {
        loss.outAt = loss.isOut ? loss.outAt : batch;
        loss.isOut = true;
        each.promised().forgetBefore();
      } else if (loss.isOut && loss.isRepaired(each)) {
        each.promised().forgetBefore();
        losses.remove(each.id());
      } else {
        // It has got its vote for what it acknowledged before it lost its disk.
        loss.isOut = false;
      }
    }
  }

  /**
   * A node may have a vote by a configuration that is not committed. A leader without that one was
   * elected by a majority that does not have it, so it had not taken effect, and what the node said
   * has decided nothing: it would have needed a majority of the voters from before too.
   */
  @Override
  public void onStep(GroupView group, NodeView node, Status before, Status after) {
    Membership committed = membership;
    if (before.role() == Role.LEADER || after.role() != Role.LEADER || committed == null) {
      return;
    }
    losses.forEach(
        (lost, loss) -> {
          if (!loss.isOut
              && !committed.quorum().voters().contains(lost)
              && !after.membership().quorum().voters().contains(lost)) {
            loss.isOut = true;
            loss.outAt = latest;
          }
        });
  }

  @Override
  public void onTruncate(GroupView group, NodeView node, long firstIndex) {
    losses.forEach(
        (lost, loss) -> {
          if (loss.witnesses.contains(node.id()) && !hasVote(node, lost, firstIndex)) {
            loss.witnesses.remove(node.id());
          }
        });
  }

  @Override
  public void onInstall(GroupView group, NodeView node, SnapshotMark mark) {
    knows(node, mark.membership());
  }

  /** A crash may have taken a configuration from the log that was not durable there. */
  @Override
  public void onStart(GroupView group, NodeView node, DiskState promised, StoredLog found) {
    knows(node, node.status().membership());
  }

  /** A node relies on nothing that those have said who have no vote by all that it knows. */
  private void knows(NodeView node, Membership all) {
    losses.forEach(
        (lost, loss) -> {
          if (!all.quorum().voters().contains(lost)) {
            loss.witnesses.remove(node.id());
          }
        });
  }

  /** Whether a node gives another one a vote by its log up to an entry. */
  private boolean hasVote(NodeView node, long other, long before) {
    Membership committed = membership;
    boolean hasVote = false;
    for (EntryBatch each : node.written().all()) {
      if (each.firstIndex() < before
          && each.payload() instanceof Payload.Configuration configuration) {
        if (each.lastIndex() <= node.now().commitIndex()) {
          committed = configuration.membership();
        } else {
          hasVote |= configuration.membership().quorum().voters().contains(other);
        }
      }
    }
    return hasVote || committed == null || committed.quorum().voters().contains(other);
  }

  @Override
  public void onSend(GroupView group, NodeView node, long to, Message message) {
    Loss loss = losses.get(node.id());
    if (loss != null && !loss.isOut && loss.witnesses.contains(to)) {
      group.violate(
          name(),
          "node %d has lost its data and sends %s to %d, which knew an earlier start of it"
              .formatted(node.id(), message, to));
    }
  }
}
