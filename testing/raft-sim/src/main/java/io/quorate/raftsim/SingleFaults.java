package io.quorate.raftsim;

import io.quorate.raft.core.Message;
import io.quorate.raft.core.Role;
import io.quorate.raft.internal.replica.Replica;
import io.quorate.raftsim.internal.net.SimNetwork;
import io.quorate.raftsim.internal.node.SimNode;
import io.quorate.raftsim.internal.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Injects a single fault into a healthy group under load, and checks how the group reacts. A leader
 * whose disk is full must be replaced. A leader that is sending a slow snapshot must retain the
 * entries after it, or the follower would immediately need another snapshot. It must resume an
 * interrupted transfer, and ignore the end of one from an earlier term.
 */
record SingleFaults(World world, SimNetwork network, List<SimNode> nodes, long electionNanos) {
  /** How long to wait for a reaction, in election timeouts. */
  private static final int WAIT_TIMEOUTS = 12;

  /** How long to wait for a log to detect freed disk space, which it checks once per second. */
  private static final long FREE_SPACE_TIMEOUT_NANOS = 2_000_000_000;

  /** Runs one of the scenarios, unless the group cannot tolerate the failure of a voter. */
  void run() {
    if (!within(
        (int) (FREE_SPACE_TIMEOUT_NANOS / electionNanos),
        () -> nodes.stream().allMatch(node -> node.disk().hasRoom()))) {
      world.violate("works-again", "a log does not notice that its disk has space again");
    }
    SimNode leader = nodes.stream().filter(SingleFaults::leads).findFirst().orElse(null);
    if (leader == null || leader.status().failuresTolerated().orElse(0) < 1) {
      return;
    }
    switch (world.stream("single fault").nextInt(8)) {
      case 0 -> duringTransfer(leader, this::compact);
      case 1 -> duringTransfer(leader, this::interrupt);
      case 2 -> duringTransfer(leader, this::reelect);
      default -> fillDisk(leader);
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
    leader.disk().fillsAtOnce();
    leader.disk().full(true);
    if (!within(
        WAIT_TIMEOUTS, () -> !leads(leader) && nodes.stream().anyMatch(SingleFaults::leads))) {
      world.violate(
          "leader-has-room", "node " + leader.id() + " has a full disk, and no other node leads");
    }
  }

  /**
   * A snapshot transfer that the network delays until {@code heldUntil}, with every InstallSnapshot
   * message sent to the follower since it began.
   */
  private record Transfer(
      SimNode leader, SimNode follower, long heldUntil, List<Message.InstallSnapshot> attempts) {
    boolean leadsTermOf(Message.InstallSnapshot attempt) {
      return leads(leader) && leader.status().hardState().term() == attempt.term();
    }

    long index() {
      return attempts.getFirst().mark().index();
    }

    /** Returns false if the follower has caught up from a log, as through a delayed message. */
    boolean isAwaited() {
      return follower.status().lastIndex() < index();
    }
  }

  private void duringTransfer(SimNode leader, Consumer<Transfer> fault) {
    long term = leader.status().hardState().term();
    SimNode follower =
        nodes.get((int) leader.status().membership().voters().without(leader.id()).at(0) - 1);
    follower.crash();
    if (!within(WAIT_TIMEOUTS, () -> compactsBeyond(leader, follower.status().lastIndex()))) {
      return;
    }
    Transfer transfer =
        new Transfer(
            leader,
            follower,
            world.nowNanos() + (WAIT_TIMEOUTS + 4) * electionNanos,
            new ArrayList<>());
    network.holdSnapshots(transfer.heldUntil, () -> {});
    // Ignore snapshots from earlier terms, which a deposed leader with a slow disk may still send.
    network.watchSnapshots(
        follower.id(),
        attempt -> {
          if (attempt.term() >= term) {
            transfer.attempts.add(attempt);
          }
        });
    follower.start();
    if (within(3, () -> !transfer.attempts.isEmpty())
        && transfer.attempts.getFirst().term() == term) {
      fault.accept(transfer);
    }
  }

  private void compact(Transfer transfer) {
    if (within(WAIT_TIMEOUTS, () -> compactsBeyond(transfer.leader, transfer.index()))
        && transfer.isAwaited()
        && transfer.leadsTermOf(transfer.attempts.getFirst())) {
      world.violate(
          "snapshot-is-followed",
          "node %d has compacted the entries after snapshot %d, which is still being sent"
              .formatted(transfer.leader.id(), transfer.index()));
    }
  }

  /** Restarts the follower while the leader keeps taking snapshots. */
  private void interrupt(Transfer transfer) {
    compact(transfer);
    if (!transfer.isAwaited()) {
      return;
    }
    transfer.follower.crash();
    world.runUntil(transfer.heldUntil);
    within(3, () -> compactsBeyond(transfer.leader, transfer.index()));
    transfer.follower.start();
    within(WAIT_TIMEOUTS, () -> transfer.attempts.size() > 1);
    long index = transfer.attempts.getLast().mark().index();
    if (index != transfer.index() && transfer.leadsTermOf(transfer.attempts.getFirst())) {
      world.violate(
          "transfer-resumes",
          "the interrupted transfer of snapshot %d is not resumed; the leader sends snapshot %d instead"
              .formatted(transfer.index(), index));
    }
  }

  /** Lets the transfer end while the same leader sends another one in a later term. */
  private void reelect(Transfer transfer) {
    SimNode leader = transfer.leader;
    network.holdSnapshots(transfer.heldUntil + WAIT_TIMEOUTS * electionNanos, () -> {});
    for (long to : new long[] {0, leader.id()}) {
      nodes.stream()
          .filter(SingleFaults::leads)
          .forEach(node -> node.onLoop(replica -> replica.transfer(to, new CompletableFuture<>())));
      world.runUntil(world.nowNanos() + 2 * electionNanos);
    }
    Message.InstallSnapshot latest = transfer.attempts.getLast();
    int attempts = transfer.attempts.size();
    world.runUntil(transfer.heldUntil + 3 * electionNanos);
    if (transfer.isAwaited()
        && attempts > 1
        && transfer.leadsTermOf(latest)
        && transfer.attempts.size() > attempts) {
      world.violate(
          "one-transfer-at-a-time",
          "node %d sends another snapshot while %s is still being sent"
              .formatted(leader.id(), latest));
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
