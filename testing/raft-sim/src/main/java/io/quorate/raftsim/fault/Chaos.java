package io.quorate.raftsim.fault;

import io.quorate.raft.core.Role;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raftsim.disk.DiskHabits;
import io.quorate.raftsim.invariant.Judge;
import io.quorate.raftsim.net.NetworkHabits;
import io.quorate.raftsim.net.SimNetwork;
import io.quorate.raftsim.node.Counts;
import io.quorate.raftsim.node.NodeHabits;
import io.quorate.raftsim.node.SimNode;
import io.quorate.raftsim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Injects faults until it is stopped, and then repairs everything.
 *
 * @hidden
 */
public final class Chaos {
  private static final long SECOND = 1_000_000_000;

  /**
   * The fewest voters that most membership changes may leave: with three the group tolerates one
   * corrupt node, which cannot vote.
   */
  private static final int VOTERS_MIN = 3;

  private final World world;
  private final SimNetwork network;
  private final List<SimNode> nodes;
  private final Faults faults;
  private final long electionNanos;
  private final Tolerance tolerance;
  private final Operators operators;
  private final Counts counts;
  private boolean over;

  /**
   * Creates the fault injection; {@link #begin} starts it.
   *
   * @param electionNanos the group's election timeout, from which durations are derived
   */
  public Chaos(
      World world,
      SimNetwork network,
      List<SimNode> nodes,
      Faults faults,
      long electionNanos,
      Tolerance tolerance,
      Counts counts) {
    this.world = world;
    this.network = network;
    this.nodes = nodes;
    this.faults = faults;
    this.electionNanos = electionNanos;
    this.tolerance = tolerance;
    this.counts = counts;
    operators = new Operators(world, nodes, tolerance, counts);
  }

  /** The same for a group whose disks are neither replaced nor emptied. */
  public Chaos(
      World world, SimNetwork network, List<SimNode> nodes, Faults faults, long electionNanos) {
    this(
        world,
        network,
        nodes,
        faults,
        electionNanos,
        new Tolerance(nodes, new Judge(world)),
        new Counts());
  }

  /** Starts to inject faults. */
  public void begin() {
    again("partition", faults.partitions(), this::partition);
    again("crash", faults.crashes(), random -> pick(random).crash());
    again("pause", faults.pauses(), this::pause);
    again("stall", faults.stalls(), this::stall);
    again(
        "slow snapshot",
        faults.stalls(),
        random ->
            network.holdSnapshots(
                world.nowNanos() + 2 * howLong(random), () -> counts.fault("slow-snapshot")));
    again("stuck apply", faults.pauses(), this::stickApply);
    if (faults.stalls() > 0) {
      SplittableRandom restores = world.stream("restores");
      nodes.forEach(node -> node.restoreTime(() -> slowRestore(restores)));
    }
    again("fill", faults.fills(), this::fill);
    again("churn", faults.churn(), this::churn);
    again("transfer", faults.transfers(), this::transfer);
    SplittableRandom drift = world.stream("drift");
    if (faults.drift() > 0) {
      nodes.forEach(node -> node.clockRate(1 + drift.nextDouble() * faults.drift()));
      again("drift", 1, random -> pick(random).clockRate(1 + random.nextDouble() * faults.drift()));
    }
    operate(faults.operators());
    again("restart", 5 * SECOND / (double) electionNanos, this::restart);
  }

  private void operate(OperatorFaults rates) {
    if (rates.restores() > 0) {
      nodes.forEach(node -> node.storage().keepCopies());
    }
    again("remove", rates.removals(), atLeader(operators::remove));
    again("compact", rates.compactions(), operators::compact);
    again("reuse", rates.reuses(), atLeader(operators::reuse));
    again("wipe", rates.wipes(), operators::wipe);
    again("restore", rates.restores(), operators::restore);
    again("swap", rates.swaps(), operators::swap);
    again("absent", rates.absents(), atLeader(operators::addAbsent));
  }

  private Fault atLeader(BiConsumer<SimNode, SplittableRandom> fault) {
    return random -> {
      SimNode leader = leader();
      if (leader != null) {
        fault.accept(leader, random);
      }
    };
  }

  private interface Fault {
    void strike(SplittableRandom random);
  }

  private void again(String name, double perSecond, Fault fault) {
    if (perSecond > 0) {
      next(world.stream("chaos " + name), (long) (SECOND / perSecond), fault);
    }
  }

  private void next(SplittableRandom random, long meanNanos, Fault fault) {
    long wait = (long) (-Math.log(1 - random.nextDouble()) * meanNanos);
    world.after(
        wait,
        () -> {
          if (!over) {
            fault.strike(random);
            next(random, meanNanos, fault);
          }
        });
  }

  private SimNode pick(SplittableRandom random) {
    SimNode leader = leader();
    return leader != null && random.nextInt(3) == 0
        ? leader
        : nodes.get(random.nextInt(nodes.size()));
  }

  /** The node that leads the latest term; null if there is none. */
  private @Nullable SimNode leader() {
    SimNode best = null;
    for (SimNode node : nodes) {
      if (node.isUp()
          && node.status().role() == Role.LEADER
          && (best == null
              || node.status().hardState().term() > best.status().hardState().term())) {
        best = node;
      }
    }
    return best;
  }

  private long howLong(SplittableRandom random) {
    return (long) (-Math.log(1 - random.nextDouble()) * 2 * electionNanos);
  }

  private void partition(SplittableRandom random) {
    boolean oneWay = random.nextInt(3) == 0;
    SimNode leader = leader();
    long side = random.nextLong();
    if (random.nextInt(3) == 0 && leader != null) {
      side = 1L << leader.id();
    }
    for (SimNode from : nodes) {
      for (SimNode to : nodes) {
        boolean left = (side >>> from.id() & 1) == 0;
        boolean right = (side >>> to.id() & 1) == 0;
        if (left != right && (left || !oneWay)) {
          network.links().cut(from.id(), to.id());
        }
      }
    }
    world.note("partition", side & 0xFFFF, oneWay ? 1 : 0, 0);
    world.after(howLong(random), network.links()::heal);
  }

  private void pause(SplittableRandom random) {
    SimNode node = pick(random);
    node.pause();
    world.after(howLong(random), node::resume);
  }

  private void stall(SplittableRandom random) {
    SimNode node = pick(random);
    node.disk().stallUntil(world.nowNanos() + 3 * howLong(random));
    world.note("stall", node.id(), 0, 0);
  }

  private void stickApply(SplittableRandom random) {
    SimNode node = pick(random);
    node.stallMachine(3 * howLong(random));
    counts.fault("stuck-apply");
    world.note("stuck apply", node.id(), 0, 0);
  }

  private long slowRestore(SplittableRandom random) {
    if (over || random.nextBoolean()) {
      return 0;
    }
    counts.fault("slow-restore");
    return 2 * howLong(random);
  }

  private void fill(SplittableRandom random) {
    SimNode node = pick(random);
    node.disk().full(true);
    counts.fault("full");
    world.note("full", node.id(), 0, 0);
    world.after(3 * howLong(random), () -> free(node));
  }

  /** After the end, a disk that is full was filled by someone else. */
  private void free(SimNode node) {
    if (!over) {
      node.disk().full(false);
    }
  }

  private void restart(SplittableRandom random) {
    for (SimNode node : nodes) {
      if (!node.isUp() && random.nextBoolean()) {
        if (random.nextDouble() < faults.rot()
            && node.disk().canRot()
            && !node.storage().needsItsSnapshot()
            && tolerance.allowsLoss(node.id())) {
          node.disk().rot();
        }
        node.start();
      }
    }
  }

  private void transfer(SplittableRandom random) {
    SimNode leader = leader();
    if (leader != null) {
      long to = random.nextInt(4) == 0 ? 0 : nodes.get(random.nextInt(nodes.size())).id();
      world.note("transfer", leader.id(), to, 0);
      leader.onLoop(replica -> replica.transfer(to, new CompletableFuture<>()));
    }
  }

  private void churn(SplittableRandom random) {
    SimNode leader = leader();
    if (leader == null) {
      return;
    }
    List<MembershipChange> changes = new ArrayList<>();
    int many = 1 + random.nextInt(2);
    for (int i = 0; i < many; i++) {
      long node = nodes.get(random.nextInt(nodes.size())).id();
      changes.add(
          switch (random.nextInt(5)) {
            case 0 -> new MembershipChange.AddVoter(node);
            case 1 -> new MembershipChange.AddLearner(node);
            case 2 -> new MembershipChange.Remove(node);
            default -> new MembershipChange.Join(node);
          });
    }
    operators.change(leader, "churn", VOTERS_MIN, changes);
  }

  /** Ends all faults: repairs links and disks, restarts crashed nodes and resumes paused ones. */
  public void end() {
    over = true;
    network.links().heal();
    network.behave(NetworkHabits.calm());
    for (SimNode node : nodes) {
      node.behave(NodeHabits.calm());
      node.disk().behave(DiskHabits.calm());
      node.disk().stallUntil(0);
      node.disk().full(false);
      node.clockRate(1);
      node.resume();
      node.stallMachine(0);
      node.start();
    }
  }
}
