package io.quorate.raftsim;

import static io.quorate.raftsim.ScriptedGroup.identity;

import io.quorate.raft.membership.Membership;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raftsim.internal.invariant.Judge;
import io.quorate.raftsim.internal.node.Counts;
import io.quorate.raftsim.internal.node.SimNode;
import io.quorate.raftsim.internal.world.World;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Simulates a first start in which each founder has its own list of members, or none. The founders
 * start and crash at random. They may form separate groups, but the nodes that share a cluster ID
 * must agree on their members and keep every acknowledged write.
 */
final class Founders {
  private static final NodeIds ALL = NodeIds.of(1, 2, 3);

  private final World world;
  private final Counts counts;
  private final SplittableRandom random;
  private final ScriptedGroup group;

  Founders(World world, Counts counts) {
    this.world = world;
    this.counts = counts;
    random = world.stream("founders");
    group = new ScriptedGroup(world, random, Membership.of(1, 2, 3), Judge.ofSingleNodes(world));
  }

  void run() {
    counts.fault("slip-founders");
    for (SimNode node : group.nodes) {
      node.crash();
      node.storage().reinstall(membersFor(node));
    }
    for (int i = 0; i < 20; i++) {
      SimNode node = group.node(random.nextLong(1, 4));
      if (node.isUp() && random.nextBoolean()) {
        node.crash();
      } else {
        node.start();
      }
      world.runUntil(world.nowNanos() + random.nextLong(ScriptedGroup.ELECTION_NANOS / 2));
      group.writeEverywhere(random.nextInt(3));
    }
    group.nodes.forEach(SimNode::start);
    group.writeEverywhere(12);
    requireOneHistory(group.node(random.nextLong(1, 4)));
    group.nodes.forEach(SimNode::start);
    group.writeEverywhere(12);
    List<SimNode> joined = group.nodes.stream().filter(Founders::hasJoined).toList();
    joined.forEach(node -> joined.forEach(other -> requireSameMembers(node, other)));
  }

  private Membership membersFor(SimNode node) {
    return switch (random.nextInt(6)) {
      case 0 -> Membership.NONE;
      case 1, 2 ->
          Membership.of(ALL.filter(id -> id == node.id() || random.nextBoolean()).toArray());
      default -> Membership.of(ALL.toArray());
    };
  }

  private static boolean hasJoined(SimNode node) {
    return !identity(node).isEmpty() && node.status().lastIndex() > 0;
  }

  /** Lets one node run alone, and then the others without it. */
  private void requireOneHistory(SimNode lone) {
    List<SimNode> others = group.nodes.stream().filter(node -> node != lone).toList();
    others.forEach(SimNode::crash);
    group.writeEverywhere(4);
    String identity = identity(lone);
    String text = group.text(lone);
    lone.crash();
    others.forEach(SimNode::start);
    group.writeEverywhere(6);
    for (SimNode other : others) {
      String theirs = group.text(other);
      group.require(
          !identity(other).equals(identity) || text.startsWith(theirs) || theirs.startsWith(text),
          "founders-keep-writes",
          "node %d has acknowledged writes that node %d of the same group has lost"
              .formatted(lone.id(), other.id()));
    }
  }

  private void requireSameMembers(SimNode node, SimNode other) {
    group.require(
        !identity(node).equals(identity(other))
            || node.status().membership().equals(other.status().membership()),
        "one-membership",
        "nodes %d and %d of one group have different members".formatted(node.id(), other.id()));
  }
}
