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
 * Injects a single fault into a healthy group under load, and checks how the group reacts. A leader
 * whose disk is full must be replaced. A leader that is sending a slow snapshot must retain the
 * entries after it, or the follower would immediately need another snapshot.
 */
record SingleFaults(World world, SimNetwork network, List<SimNode> nodes, long electionNanos) {
  /** How long to wait for a reaction, in election timeouts. */
  private static final int WAIT_TIMEOUTS = 12;

  /**
   * Runs one of the two scenarios, unless the group cannot tolerate the failure of a voter.
   *
   * @param diskFillsImmediately whether a full disk takes effect immediately; with the real store
   *     it does not, because segments are preallocated
   */
  void run(boolean diskFillsImmediately) {
    SimNode leader = nodes.stream().filter(SingleFaults::leads).findFirst().orElse(null);
    if (leader == null || leader.status().failuresTolerated().orElse(0) < 1) {
      return;
    }
    if (diskFillsImmediately && world.stream("single fault").nextBoolean()) {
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
    if (!within(
        WAIT_TIMEOUTS, () -> !leads(leader) && nodes.stream().anyMatch(SingleFaults::leads))) {
      world.violate(
          "leader-has-room", "node " + leader.id() + " has a full disk, and no other node leads");
    }
  }

  private void slowSnapshot(SimNode leader) {
    Status before = leader.status();
    SimNode follower = nodes.get((int) before.membership().voters().without(leader.id()).at(0) - 1);
    follower.crash();
    boolean isBehind =
        within(WAIT_TIMEOUTS, () -> compactsBeyond(leader, follower.status().lastIndex()));
    boolean[] transferStarted = {false};
    network.holdSnapshots(
        world.nowNanos() + 3 * WAIT_TIMEOUTS * electionNanos, () -> transferStarted[0] = true);
    follower.start();
    if (isBehind && within(WAIT_TIMEOUTS, () -> transferStarted[0])) {
      long sent = leader.status().snapshot().index();
      if (within(WAIT_TIMEOUTS, () -> compactsBeyond(leader, sent))
          && leads(leader)
          && leader.status().hardState().equals(before.hardState())) {
        world.violate(
            "snapshot-is-followed",
            "node %d has compacted the entries behind snapshot %d, which still travels"
                .formatted(leader.id(), sent));
      }
    }
  }

  /**
   * Returns whether the node has compacted its log beyond {@code index} or is down. Otherwise
   * requests a snapshot, so that it will compact further.
   */
  private static boolean compactsBeyond(SimNode node, long index) {
    return node.status().baseIndex() > index || !node.onLoop(Replica::snapshotNow);
  }
}
