package io.quorate.raftsim.internal.fault;

import io.quorate.raft.core.Starts;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raftsim.internal.disk.DiskState;
import io.quorate.raftsim.internal.invariant.DiskLosses;
import io.quorate.raftsim.internal.invariant.Judge;
import io.quorate.raftsim.internal.node.SimNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The fault model: decides whether the group is guaranteed to survive a loss of data, so that the
 * simulator injects no other losses.
 *
 * <p><b>Log corruption</b> is detected by the node itself. It is tolerated if a majority of the
 * voters remain intact in every configuration that may be in effect. A node is intact again once a
 * leader has replicated all committed entries to it.
 *
 * <p><b>A wiped or replaced disk</b>, whether replaced by an older copy or by another node's disk,
 * is detected only by the node's peers. It is tolerated under three conditions:
 *
 * <ol>
 *   <li>A majority of the voters remain intact, as above. Here the node is intact again only after
 *       it has been demoted and then promoted back to a voter. With two voters and no membership
 *       change in progress, one intact voter is enough, because it has every committed entry.
 *   <li>Every other intact voter has recorded a start of the node that the new contents do not
 *       include. Otherwise the loss can go undetected. Suppose that voters 1 and 3 commit an entry
 *       while 2 is partitioned. If 3 is then restored from a copy made before its last start while
 *       1 is down, 2 and 3 form a majority with no record of either that start or the entry. For
 *       the same reason, a copy made since the last start cannot be detected.
 *   <li>A majority of the voters named by the new contents remain intact, even if they left the
 *       group long ago. Otherwise the nodes that lost data could form a second group (split brain).
 *       A node that was the only initial voter must therefore never be wiped.
 * </ol>
 *
 * <p><b>A removed node</b> can be wiped at any time. It rejoins without a membership, and does not
 * vote until it has all committed entries.
 *
 * <p>Each start of a node's process has a unique <em>boot number</em> (incarnation number), which
 * the node and its peers store. If a peer has stored a boot number that the node itself has no
 * record of, the node has lost data. "Recording a start" means storing its boot number.
 */
public final class Tolerance {
  private final List<SimNode> nodes;
  private final Judge invariantChecker;
  private final DiskLosses losses;

  /** Creates the fault model for a group. */
  public Tolerance(List<SimNode> nodes, Judge invariantChecker) {
    this.nodes = nodes;
    this.invariantChecker = invariantChecker;
    losses = invariantChecker.losses();
  }

  private boolean mayLackData(long id) {
    for (SimNode node : nodes) {
      if (node.id() == id) {
        return node.status().inDoubt() || node.disk().inDoubt() || losses.isOpen(id);
      }
    }
    return true;
  }

  /**
   * The configurations that are or may come into effect: the last committed one, and later ones.
   */
  private List<Membership> configurations() {
    List<Membership> found = new ArrayList<>();
    Membership committed = losses.membership();
    if (committed != null) {
      found.add(committed);
    }
    for (SimNode node : nodes) {
      Membership membership = node.status().membership();
      if (node.status().lastIndex() >= losses.membershipIndex() && !found.contains(membership)) {
        found.add(membership);
      }
    }
    return found;
  }

  private boolean hasMajority(NodeIds voters, Set<Long> losing) {
    return voters.isEmpty()
        || 2 * voters.filter(id -> !losing.contains(id) && !mayLackData(id)).size() > voters.size();
  }

  /**
   * Returns whether a configuration survives if the disks of the {@code losing} nodes are wiped or
   * replaced. This needs an intact majority, except that one of two voters can repair the other.
   */
  private boolean survives(Membership members, Set<Long> losing) {
    NodeIds voters = members.voters();
    boolean isPair =
        voters.size() == 2
            && !members.isJoint()
            && members.promoting().isEmpty()
            && voters.filter(id -> !losing.contains(id) && !mayLackData(id)).size() == 1
            && voters.filter(losing::contains).size() == 1;
    return isPair || (hasMajority(voters, losing) && hasMajority(members.outgoing(), losing));
  }

  /** Whether these nodes may lose entries that they have acknowledged. */
  public boolean allowsLoss(Long... losing) {
    Set<Long> all = Set.of(losing);
    return configurations().stream()
        .allMatch(each -> hasMajority(each.voters(), all) && hasMajority(each.outgoing(), all));
  }

  /** Whether the group may change to these voters. */
  boolean allowsVoters(NodeIds voters) {
    return !voters.isEmpty() && hasMajority(voters, Set.of());
  }

  /** Whether a node is or may become a member. */
  boolean mayBeMember(long id) {
    return configurations().stream().anyMatch(each -> each.members().contains(id));
  }

  /** Whether a node is or may become a voter. */
  boolean mayVote(long id) {
    return configurations().stream().anyMatch(each -> each.quorum().voters().contains(id));
  }

  /** Returns the intact nodes that may exchange votes with the given node. */
  private List<SimNode> peers(SimNode node) {
    return nodes.stream()
        .filter(each ->
            each != node
                && !mayLackData(each.id())
                && (mayVote(each.id())
                    || each.status().membership().quorum().voters().contains(node.id())))
        .toList();
  }

  /**
   * Returns whether a node's disk may be replaced with the given contents, which requires that its
   * peers detect the loss and can make progress without it.
   *
   * @param losing all nodes whose disks are being replaced
   */
  boolean allowsReplacement(SimNode node, DiskState after, Long... losing) {
    Set<Long> all = Set.of(losing);
    return survives(after.membership(), all)
        && configurations().stream().allMatch(each -> survives(each, all))
        && nodes.stream().allMatch(each -> localMembershipSurvives(each, node, all))
        && peers(node).stream().allMatch(each -> detectsLoss(each, node, after));
  }

  /**
   * Returns whether the membership in the log of {@code each}, which may be obsolete, also survives
   * the replacement. Otherwise removed nodes that are all restored from old copies could form a
   * second group.
   */
  private boolean localMembershipSurvives(SimNode each, SimNode replaced, Set<Long> losing) {
    Membership membership = each.status().membership();
    return !membership.quorum().voters().contains(replaced.id()) || survives(membership, losing);
  }

  /**
   * Returns whether a peer would detect the replacement. The peer must have stored a boot number of
   * the node that the new contents lack, and that record must not be obsolete according to {@link
   * Starts#since}. A peer whose cluster ID is still provisional does not count, because it may
   * discard its records.
   */
  private static boolean detectsLoss(SimNode peer, SimNode node, DiskState after) {
    DiskState peerDisk = peer.promised();
    Starts.Known known = peerDisk.starts().others().get(node.id());
    return known != null
        && peer.hasFinalIdentity()
        && !after.starts().remembers(known.boot())
        && after.starts().since() <= known.at();
  }

  /** Records that a node's disk is being replaced by one with these contents. */
  void replaced(SimNode node, DiskState after) {
    Set<Long> witnesses = new HashSet<>();
    for (SimNode each : nodes) {
      boolean isVoter = each.status().membership().quorum().voters().contains(node.id());
      if (each != node && isVoter && detectsLoss(each, node, after)) {
        witnesses.add(each.id());
      }
    }
    invariantChecker.lost(node, witnesses, mayVote(node.id()));
  }

  /** Records that a membership change concerns these nodes. */
  void changing(Set<Long> changed) {
    losses.changing(changed);
  }
}
