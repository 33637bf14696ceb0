package io.quorate.raftsim.internal.invariant;

import io.quorate.raft.core.Message;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.Status;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raftsim.internal.disk.DiskState;
import io.quorate.raftsim.internal.disk.StoredLog;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a node whose disk was wiped or replaced does not take part in the protocol as a
 * voter. It may have forgotten its votes and acknowledged entries, so it could vote twice in one
 * term or help to elect a leader that lacks a committed entry.
 *
 * <p>The peers that can detect the loss, because they have recorded an earlier start of the node,
 * are its <em>witnesses</em>. The node must send them no Raft message until a committed
 * configuration has removed it from the voters. If the configuration that made it a voter was never
 * committed, it may send messages to witnesses that have discarded that configuration, and to all
 * of them once a leader is elected without it.
 *
 * <p>Each start of a node's process has a unique <em>boot number</em> (incarnation number), which
 * the node and its peers store. If a peer has stored a boot number that the node itself has no
 * record of, the node has lost data. "Recording a start" means storing its boot number.
 */
public final class DiskLosses implements Invariant {
  private static final class Loss {
    /** The peers that must detect the loss. */
    final Set<Long> witnesses;

    /** Whether the node is no longer a voter. */
    boolean isDemoted;

    /**
     * The configuration in which the node is not a voter. The node must have stored it before it
     * counts as repaired.
     */
    @Nullable EntryBatch demotedAt;

    /**
     * Whether the node need not be promoted again, because it was not a voter or an operator has
     * changed its membership.
     */
    boolean mayStayDemoted;

    Loss(Set<Long> witnesses, boolean isDemoted, boolean mayStayDemoted) {
      this.witnesses = witnesses;
      this.isDemoted = isDemoted;
      this.mayStayDemoted = mayStayDemoted;
    }

    boolean isRepaired(NodeView node) {
      DiskState durableState = node.promised();
      return demotedAt == null || durableState.has(demotedAt.lastIndex(), demotedAt.term());
    }
  }

  private final TreeMap<Long, Loss> losses = new TreeMap<>();

  /** The nodes affected by the latest membership change, which may still be in progress. */
  private Set<Long> changing = Set.of();

  private @Nullable Membership membership;

  /** The batch that contains the last committed membership. */
  private @Nullable EntryBatch latest;

  /** The last committed membership; null if it is still the first one. */
  public @Nullable Membership membership() {
    return membership;
  }

  /** Returns the index of the last committed membership, or 0 for the initial one. */
  public long membershipIndex() {
    return latest == null ? 0 : latest.lastIndex();
  }

  /**
   * Records that a node's disk was wiped or replaced.
   *
   * @param witnesses the peers that have recorded a start of the node that is missing from its new
   *     disk
   * @param voter whether the node may have been a voter
   */
  public void lost(long node, Set<Long> witnesses, boolean voter) {
    losses.values().forEach(each -> each.witnesses.remove(node));
    Loss loss = new Loss(new HashSet<>(witnesses), !voter, !voter || changing.contains(node));
    loss.demotedAt = voter ? null : latest;
    losses.put(node, loss);
  }

  /**
   * Records that an operator is changing the membership of these nodes, so they are no longer
   * expected to be promoted again.
   */
  public void changing(Set<Long> nodes) {
    changing = nodes;
    losses.forEach((node, loss) -> loss.mayStayDemoted |= nodes.contains(node));
  }

  /** Returns whether a node has lost its disk and has not yet been repaired and promoted again. */
  public boolean isOpen(long node) {
    return losses.containsKey(node);
  }

  /** Returns whether a node that lost its disk is expected to become a voter again. */
  public boolean isAwaited(long node) {
    Loss loss = losses.get(node);
    return loss != null && !loss.mayStayDemoted;
  }

  @Override
  public String name() {
    return "lost-data-does-not-count";
  }

  /** Tracks demotions and promotions when a configuration is committed. */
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
      DiskState durableState = each.promised();
      boolean votes = configuration.membership().quorum().voters().contains(each.id());
      if (!votes) {
        loss.demotedAt = loss.isDemoted ? loss.demotedAt : batch;
        loss.isDemoted = true;
        durableState.forgetBefore();
      } else if (loss.isDemoted && loss.isRepaired(each)) {
        durableState.forgetBefore();
        losses.remove(each.id());
      } else {
        // The node is a voter on the basis of acknowledgements that it sent before it lost its
        // disk, so it still has to be demoted.
        loss.isDemoted = false;
      }
    }
  }

  /**
   * Treats a node as demoted when a leader is elected, if the node is a voter in neither the
   * leader's membership nor the committed one.
   *
   * <p>Such a node can only have been a voter in an uncommitted configuration. The majority that
   * elected the leader does not have that configuration, and any decision under it would also have
   * needed a majority of the previous voters. No decision therefore depends on the data that the
   * node lost.
   */
  @Override
  public void onStep(GroupView group, NodeView node, Status before, Status after) {
    Membership committed = membership;
    if (before.role() == Role.LEADER || after.role() != Role.LEADER || committed == null) {
      return;
    }
    losses.forEach((lost, loss) -> {
      if (!loss.isDemoted
          && !committed.quorum().voters().contains(lost)
          && !after.membership().quorum().voters().contains(lost)) {
        loss.isDemoted = true;
        loss.demotedAt = latest;
      }
    });
  }

  @Override
  public void onTruncate(GroupView group, NodeView node, long firstIndex) {
    losses.forEach((lost, loss) -> {
      if (loss.witnesses.contains(node.id()) && !isVoter(node, lost, firstIndex)) {
        loss.witnesses.remove(node.id());
      }
    });
  }

  @Override
  public void onInstall(GroupView group, NodeView node, SnapshotMark mark) {
    updateWitness(node, mark.membership());
  }

  /**
   * Re-evaluates a restarted witness, because the crash may have discarded a configuration that was
   * not yet durable.
   */
  @Override
  public void onStart(GroupView group, NodeView node, DiskState durable, StoredLog recovered) {
    updateWitness(node, node.status().membership());
  }

  /**
   * Removes a node from the witnesses of those nodes that are not voters in its membership, because
   * it does not rely on their votes or acknowledgements.
   */
  private void updateWitness(NodeView node, Membership all) {
    losses.forEach((lost, loss) -> {
      if (!all.quorum().voters().contains(lost)) {
        loss.witnesses.remove(node.id());
      }
    });
  }

  /**
   * Returns whether {@code other} may be a voter according to the entries of the node's log that
   * precede index {@code before}.
   */
  private boolean isVoter(NodeView node, long other, long before) {
    Membership committed = membership;
    boolean isVoter = false;
    for (EntryBatch each : node.written().all()) {
      if (each.firstIndex() < before
          && each.payload() instanceof Payload.Configuration configuration) {
        if (each.lastIndex() <= node.now().commitIndex()) {
          committed = configuration.membership();
        } else {
          isVoter |= configuration.membership().quorum().voters().contains(other);
        }
      }
    }
    return isVoter || committed == null || committed.quorum().voters().contains(other);
  }

  @Override
  public void onSend(GroupView group, NodeView node, long to, Message message) {
    Loss loss = losses.get(node.id());
    if (loss != null && !loss.isDemoted && loss.witnesses.contains(to)) {
      group.violate(
          name(),
          "node %d has lost its data and sends %s to node %d before being removed from the voters"
              .formatted(node.id(), message, to));
    }
  }
}
