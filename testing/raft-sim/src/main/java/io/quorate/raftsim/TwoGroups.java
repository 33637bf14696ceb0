package io.quorate.raftsim;

import io.quorate.raft.StateMachine;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.Status;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raftsim.disk.DiskHabits;
import io.quorate.raftsim.disk.ModelDisk;
import io.quorate.raftsim.invariant.Judge;
import io.quorate.raftsim.net.NetworkHabits;
import io.quorate.raftsim.net.SimNetwork;
import io.quorate.raftsim.node.Counts;
import io.quorate.raftsim.node.NodeHabits;
import io.quorate.raftsim.node.SimNode;
import io.quorate.raftsim.world.World;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs scripted scenarios that random faults do not cover, on two new groups with the same node
 * ids.
 *
 * <ul>
 *   <li>If the state machines of all nodes are slow, no election takes place.
 *   <li>If only the leader's state machine is stuck, writes still complete.
 *   <li>A node that is moved from one group into the other is rejected: its state does not change,
 *       and it causes no election.
 * </ul>
 */
final class TwoGroups {
  private final World world;
  private final RandomConfig randomConfig;
  private final Counts counts;
  private final SplittableRandom random;

  private static final class Stateless implements StateMachine {
    @Override
    public byte[] apply(long index, ByteBuffer command) {
      return new byte[0];
    }

    @Override
    public View snapshot() {
      return out -> out.write(0);
    }

    @Override
    public void restore(InputStream in) {}
  }

  private final class Group {
    final SimNetwork network = new SimNetwork(world, NetworkHabits.calm());
    final List<SimNode> nodes = new ArrayList<>();

    Group() {
      Judge judge = new Judge(world);
      for (long id = 1; id <= 3; id++) {

        nodes.add(
            new SimNode(
                world,
                network,
                judge,
                new Counts(),
                ReplicaConfig.of(
                    CoreConfig.builder(id)
                        .electionTimeout(Duration.ofNanos(randomConfig.electionNanos()))
                        .heartbeatInterval(Duration.ofNanos(randomConfig.electionNanos() / 4))
                        .build(),
                    0),
                new ModelDisk(world, id, DiskHabits.calm()),
                SnapshotMark.beginning(Membership.of(1, 2, 3)),
                Stateless::new,
                NodeHabits.calm()));
      }
      for (int i = random.nextInt(4); i >= 0; i--) {
        write();
      }
    }

    SimNode leader() {
      return Collections.max(
          nodes, Comparator.comparing(each -> each.isUp() && each.status().role() == Role.LEADER));
    }

    long term() {
      return leader().status().hardState().term();
    }

    void write() {
      AtomicBoolean isDone = new AtomicBoolean();
      for (int i = 0; i < 30 && !isDone.get(); i++) {
        leader()
            .propose(
                new byte[1], (result, failure) -> isDone.compareAndSet(false, failure == null));
        advance(1);
      }
      require(isDone.get(), "answers-writes", "no write is answered although a majority could");
    }
  }

  TwoGroups(World world, RandomConfig randomConfig, Counts counts) {
    this.world = world;
    this.randomConfig = randomConfig;
    this.counts = counts;
    random = world.stream("two groups");
  }

  void run() {
    Group home = new Group();
    stallAllMachines(home);
    home.leader().stallMachine(100 * randomConfig.electionNanos());
    home.write();
    home.nodes.forEach(node -> node.stallMachine(0));
    transplant(new Group(), home);
  }

  private void stallAllMachines(Group group) {
    long term = group.term();
    group.nodes.forEach(node -> node.stallMachine(12 * randomConfig.electionNanos()));
    advance(14);
    require(group.term() == term, "stable-leader", "a delay on every node has caused an election");
  }

  /** Replaces a follower with the node that has its id in the other group. */
  private void transplant(Group other, Group home) {
    for (int i = random.nextInt(4); i > 0; i--) {
      other.leader().onLoop(replica -> replica.transfer(0, new CompletableFuture<>()));
      other.write();
    }
    advance(1);
    int place = (int) (home.leader().id() % 3);
    SimNode foreignNode = other.nodes.get(place);
    home.nodes.get(place).crash();
    other.nodes.stream()
        .filter(node -> !node.equals(foreignNode) || random.nextBoolean())
        .forEach(SimNode::crash);
    foreignNode.start();
    home.network.join(foreignNode.id(), foreignNode);
    home.nodes.stream().filter(SimNode::isUp).forEach(node -> other.network.join(node.id(), node));
    counts.fault("foreign");

    Status before = foreignNode.status();
    long term = home.term();
    advance(5);
    home.write();
    Status after = foreignNode.status();
    require(
        after.lastIndex() == before.lastIndex()
            && after.hardState().equals(before.hardState())
            && !after.inDoubt(),
        "histories-apart",
        "a node of another group has changed from %s to %s".formatted(before, after));
    require(
        home.term() == term, "histories-apart", "a node of another group has caused an election");
  }

  private void advance(int timeouts) {
    world.runUntil(world.nowNanos() + timeouts * randomConfig.electionNanos());
  }

  private void require(boolean holds, String invariant, String otherwise) {
    if (!holds) {
      world.violate(invariant, otherwise);
    }
  }
}
