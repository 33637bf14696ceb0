package io.quorate.raftsim;

import io.quorate.raft.core.Status;
import io.quorate.raft.internal.replica.Replica;
import io.quorate.raft.membership.Membership;
import io.quorate.raftsim.internal.node.Counts;
import io.quorate.raftsim.internal.node.SimNode;
import io.quorate.raftsim.internal.world.World;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Runs scripted scenarios that random faults do not cover, on two new groups with the same node
 * ids.
 *
 * <ul>
 *   <li>If the state machines of all nodes are slow, no election takes place.
 *   <li>If only the leader's state machine is stuck, writes still complete.
 *   <li>A node that is moved from one group into the other is rejected: its state does not change,
 *       and it causes no election.
 *   <li>If it had no final identity yet, it joins, and discards the entries of its former group.
 * </ul>
 *
 * <p>A group's <em>identity</em> is its cluster ID. It is provisional while the group bootstraps,
 * and <em>final</em> once it can no longer change.
 */
final class TwoGroups {
  private static final String GROUPS_ISOLATED = "histories-apart";

  private final World world;
  private final Counts counts;
  private final SplittableRandom random;
  private final ScriptedGroup group;

  TwoGroups(World world, Counts counts) {
    this.world = world;
    this.counts = counts;
    random = world.stream("two groups");
    group = new ScriptedGroup(world, random, Membership.of(1, 2, 3));
  }

  void run() {
    group.writeSeveral();
    switch (random.nextInt(3)) {
      case 0 -> stallMachines();
      case 1 -> moveForeignNode(new ScriptedGroup(world, random, Membership.of(1, 2, 3)));
      default -> moveDiskWithoutIdentity(new ScriptedGroup(world, random, Membership.of(1, 2, 3)));
    }
  }

  private void stallMachines() {
    long term = group.term();
    group.nodes.forEach(node -> node.stallMachine(12 * ScriptedGroup.ELECTION_NANOS));
    group.advance(14);
    group.require(
        group.term() == term, "stable-leader", "a delay on every node has caused an election");
    group.leader().stallMachine(100 * ScriptedGroup.ELECTION_NANOS);
    group.write();
  }

  /** Replaces a follower with the node that has its id in the other group. */
  private void moveForeignNode(ScriptedGroup other) {
    other.writeSeveral();
    other.advance(1);
    SimNode foreign = other.node(group.leader().id() % 3 + 1);
    group.node(foreign.id()).crash();
    other.nodes.stream()
        .filter(node -> !node.equals(foreign) || random.nextBoolean())
        .forEach(SimNode::crash);
    foreign.start();
    group.connectTo(other);
    other.connectTo(group);
    counts.fault("foreign");
    Status before = foreign.status();
    long term = group.term();
    group.advance(5);
    group.write();
    Status after = foreign.status();
    group.require(
        after.lastIndex() == before.lastIndex()
            && after.hardState().equals(before.hardState())
            && !after.inDoubt(),
        GROUPS_ISOLATED,
        "a node of another group has changed from %s to %s".formatted(before, after));
    group.require(
        group.term() == term, GROUPS_ISOLATED, "a node of another group has caused an election");
  }

  /**
   * Gives a follower a disk from another group that has no final cluster ID. To keep that ID
   * provisional, the other group is crashed as soon as its leader stores an entry.
   */
  private void moveDiskWithoutIdentity(ScriptedGroup other) {
    SimNode follower = group.node(group.leader().id() % 3 + 1);
    SimNode foreign = other.node(follower.id());
    other.advance(1);
    for (int entries = random.nextInt(4); entries > 0; entries--) {
      other.nodes.forEach(SimNode::start);
      long stored = foreign.status().durableIndex();
      long deadline = world.nowNanos() + 4 * ScriptedGroup.ELECTION_NANOS;
      foreign.onLoop(Replica::campaign);
      while (foreign.status().durableIndex() == stored && world.nowNanos() < deadline) {
        world.step();
      }
      other.nodes.forEach(SimNode::crash);
    }
    other.nodes.forEach(SimNode::crash);
    if (foreign.hasFinalIdentity()) {
      return;
    }
    counts.fault("foreign-early");
    follower.crash();
    group.invariantChecker.lost(follower, Set.of(), true);
    follower.storage().swap(foreign.storage());
    follower.start();
    group.advance(5);
    String text = group.write();
    for (SimNode node : group.nodes) {
      group.require(
          group.read(node).startsWith(text),
          GROUPS_ISOLATED,
          "node "
              + node.id()
              + " lacks this group's writes after a disk was moved in from another group");
    }
  }
}
