package io.quorate.raftsim;

import io.quorate.raft.core.Role;
import io.quorate.raft.core.Status;
import io.quorate.raft.replica.Replica;
import io.quorate.raftsim.net.SimNetwork;
import io.quorate.raftsim.node.SimNode;
import io.quorate.raftsim.world.World;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Puts one fault on a group that is well and under load, and checks that it does what it should
 * about it.
 */
record SingleFaults(World world, SimNetwork network, List<SimNode> nodes, long electionNanos) {
  /** In election timeouts. */
  private static final int PATIENCE = 12;

  /** Does nothing with a group that cannot do without one voter. */
  void run(boolean canFillAtOnce) {
    SimNode leader = nodes.stream().filter(SingleFaults::leads).findFirst().orElse(null);
    if (leader == null || leader.status().failuresTolerated().orElse(0) < 1) {
      return;
    }
    if (canFillAtOnce && world.stream("single fault").nextBoolean()) {
      fillDisk(leader);
    } else {
      slowSnapshot(leader);
    }
  }

  private static boolean leads(SimNode node) {
    return node.isUp() && node.status().role() == Role.LEADER;
  }

  private boolean within(int timeouts, BooleanSupplier condition) {
    for (int i = 0; i < timeouts && !condition.getAsBoolean(); i++) {
      world.runUntil(world.nowNanos() + electionNanos);
    }
    return condition.getAsBoolean();
  }

  private void fillDisk(SimNode leader) {
    leader.disk().full(true);
    if (!within(PATIENCE, () -> !leads(leader) && nodes.stream().anyMatch(SingleFaults::leads))) {
      world.violate(
          "leader-has-room", "node " + leader.id() + " has a full disk, and no other node leads");
    }
  }

  private void slowSnapshot(SimNode leader) {
    Status before = leader.status();
    SimNode follower = nodes.get((int) before.membership().voters().without(leader.id()).at(0) - 1);
    follower.crash();
    boolean isBehind =
        within(PATIENCE, () -> compactsBeyond(leader, follower.status().lastIndex()));
    boolean[] travels = {false};
    network.holdSnapshots(world.nowNanos() + 3 * PATIENCE * electionNanos, () -> travels[0] = true);
    follower.start();
    if (isBehind && within(PATIENCE, () -> travels[0])) {
      long sent = leader.status().snapshot().index();
      if (within(PATIENCE, () -> compactsBeyond(leader, sent))
          && leads(leader)
          && leader.status().hardState().equals(before.hardState())) {
        world.violate(
            "snapshot-is-followed",
            "node %d has compacted the entries behind snapshot %d, which still travels"
                .formatted(leader.id(), sent));
      }
    }
  }

  private static boolean compactsBeyond(SimNode node, long index) {
    return node.status().baseIndex() > index || !node.onLoop(Replica::snapshotNow);
  }
}
