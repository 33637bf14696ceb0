package io.quorate.raftsim.internal.fault;

import static java.util.stream.Collectors.toSet;

import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raftsim.internal.disk.DiskState;
import io.quorate.raftsim.internal.node.Counts;
import io.quorate.raftsim.internal.node.SimNode;
import io.quorate.raftsim.internal.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * Simulates operators, who change the membership and make mistakes such as wiping a disk or
 * restoring an old backup. Only faults that the group {@link Tolerance tolerates} are injected.
 */
final class Operators {
  /** The number of ids that are reserved for nodes that are never started. */
  private static final int ABSENT_IDS = 2;

  private final World world;
  private final List<SimNode> nodes;
  private final Tolerance tolerance;
  private final Counts counts;

  Operators(World world, List<SimNode> nodes, Tolerance tolerance, Counts counts) {
    this.world = world;
    this.nodes = nodes;
    this.tolerance = tolerance;
    this.counts = counts;
  }

  private SimNode randomNode(SplittableRandom random) {
    return nodes.get(random.nextInt(nodes.size()));
  }

  private void recordFault(String fault, long node, long other) {
    counts.fault(fault);
    world.note(fault, node, other, 0);
  }

  /**
   * Requests a membership change from the leader, if the group tolerates the result. The check runs
   * on the leader's event loop, so that no disk can be lost between the check and the change.
   *
   * @param fault the name under which the change is counted if the leader accepts it
   */
  void change(SimNode leader, String fault, int votersMin, List<MembershipChange> changes) {
    leader.onLoop(replica -> {
      Membership now = replica.status().membership();
      NodeIds voters = votersAfter(now, changes);
      if (voters.size() < votersMin || !tolerance.allowsVoters(voters)) {
        return;
      }
      world.note(fault, leader.id(), changes.size(), changes.getFirst().node());
      tolerance.changing(changes.stream().map(MembershipChange::node).collect(toSet()));
      CompletableFuture<Membership> done = new CompletableFuture<>();
      replica.changeMembership(changes, done);
      if (!done.isCompletedExceptionally()) {
        counts.fault(fault);
      }
    });
  }

  /**
   * Returns the voters after the changes, excluding nodes that are never started and therefore
   * never promoted.
   */
  private NodeIds votersAfter(Membership now, List<MembershipChange> changes) {
    NodeIds voters = now.voters();
    for (MembershipChange change : changes) {
      boolean stays =
          change instanceof MembershipChange.AddVoter
              || (change instanceof MembershipChange.Join && voters.contains(change.node()));
      voters = stays ? voters.with(change.node()) : voters.without(change.node());
    }
    return voters.filter(id -> id <= nodes.size());
  }

  void remove(SimNode leader, SplittableRandom random) {
    NodeIds members = leader.status().membership().members();
    if (!members.isEmpty()) {
      long removed = members.at(random.nextInt(members.size()));
      change(leader, "remove", 1, List.of(new MembershipChange.Remove(removed)));
    }
  }

  void addAbsent(SimNode leader, SplittableRandom random) {
    long absent = nodes.size() + 1L + random.nextInt(ABSENT_IDS);
    List<MembershipChange> changes = new ArrayList<>();
    changes.add(new MembershipChange.AddVoter(absent));
    NodeIds voters = leader.status().membership().voters();
    if (random.nextInt(3) == 0 && !voters.isEmpty()) {
      changes.add(new MembershipChange.Remove(voters.at(random.nextInt(voters.size()))));
    }
    change(leader, "absent", 1, changes);
  }

  void compact(SplittableRandom random) {
    SimNode node = randomNode(random);
    if (node.onLoop(replica -> replica.snapshotNow())) {
      recordFault("compact", node.id(), 0);
    }
  }

  /** Replaces a removed node by a new one with its id. */
  void reuse(SimNode leader, SplittableRandom random) {
    SimNode node = randomNode(random);
    if (node == leader || node.status().lastIndex() == 0 || tolerance.mayBeMember(node.id())) {
      return;
    }
    node.crash();
    tolerance.replaced(node, node.storage().empty());
    node.storage().renew();
    recordFault("reuse", node.id(), 0);
    node.start();
    change(leader, "join", 1, List.of(new MembershipChange.Join(node.id())));
  }

  void wipe(SplittableRandom random) {
    SimNode node = randomNode(random);
    DiskState after = node.storage().empty();
    if (tolerance.allowsReplacement(node, after, node.id())) {
      node.crash();
      tolerance.replaced(node, after);
      if (random.nextBoolean()) {
        node.storage().wipe();
        recordFault("wipe", node.id(), 0);
      } else {
        node.storage().drop();
        recordFault("drop", node.id(), 0);
      }
    }
  }

  void restore(SplittableRandom random) {
    SimNode node = randomNode(random);
    List<DiskState> copies = node.storage().copies();
    if (copies.isEmpty()) {
      return;
    }
    // Prefer the latest copy, which was made just before the last start, because it is the hardest
    // rollback to detect.
    int copy = random.nextBoolean() ? copies.size() - 1 : random.nextInt(copies.size());
    DiskState after = copies.get(copy);
    if (tolerance.allowsReplacement(node, after, node.id())) {
      node.crash();
      tolerance.replaced(node, after);
      node.storage().restore(copy);
      recordFault("restore", node.id(), copies.size() - copy);
    }
  }

  void swap(SplittableRandom random) {
    SimNode one = randomNode(random);
    SimNode two = randomNode(random);
    DiskState firstDisk = one.promised();
    DiskState secondDisk = two.promised();
    if (one != two
        && tolerance.allowsReplacement(one, secondDisk, one.id(), two.id())
        && tolerance.allowsReplacement(two, firstDisk, one.id(), two.id())) {
      one.crash();
      two.crash();
      tolerance.replaced(one, secondDisk);
      tolerance.replaced(two, firstDisk);
      one.storage().swap(two.storage());
      recordFault("swap", one.id(), two.id());
    }
  }
}
