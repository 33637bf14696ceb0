package io.quorate.raftsim.internal.fault;

import io.quorate.raft.core.Role;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raftsim.disk.DiskHabits;
import io.quorate.raftsim.fault.Faults;
import io.quorate.raftsim.fault.OperatorFaults;
import io.quorate.raftsim.internal.invariant.Judge;
import io.quorate.raftsim.internal.net.SimNetwork;
import io.quorate.raftsim.internal.node.Counts;
import io.quorate.raftsim.internal.node.SimNode;
import io.quorate.raftsim.internal.world.World;
import io.quorate.raftsim.net.NetworkHabits;
import io.quorate.raftsim.node.NodeHabits;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Injects faults until it is stopped, and then repairs everything. */
public final class Chaos {
  private static final long SECOND = 1_000_000_000;

  /**
   * The minimum number of voters that a random membership change may leave. Three voters tolerate
   * one node that cannot vote because its log is corrupt.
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
  private boolean ended;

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

  /** Creates the fault injection for a group whose disks are never wiped or replaced. */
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
    scheduleRecurring("partition", faults.partitions(), this::partition);
    scheduleRecurring("crash", faults.crashes(), random -> pick(random).crash());
    scheduleRecurring("pause", faults.pauses(), this::pause);
    scheduleRecurring("stall", faults.stalls(), this::stall);
    scheduleRecurring(
        "slow snapshot",
        faults.stalls(),
        random ->
            network.holdSnapshots(
                world.nowNanos() + 2 * randomDuration(random),
                () -> counts.fault("slow-snapshot")));
    scheduleRecurring("stuck apply", faults.pauses(), this::stallApply);
    if (faults.stalls() > 0) {
      SplittableRandom restores = world.stream("restores");
      nodes.forEach(node -> node.restoreTime(() -> slowRestore(restores)));
    }
    scheduleRecurring("fill", faults.fills(), this::fill);
    scheduleRecurring("churn", faults.churn(), this::churn);
    scheduleRecurring("transfer", faults.transfers(), this::transfer);
    SplittableRandom drift = world.stream("drift");
    if (faults.drift() > 0) {
      nodes.forEach(node -> node.clockRate(1 + drift.nextDouble() * faults.drift()));
      scheduleRecurring(
          "drift", 1, random -> pick(random).clockRate(1 + random.nextDouble() * faults.drift()));
    }
    scheduleOperatorFaults(faults.operators());
    scheduleRecurring("restart", 5 * SECOND / (double) electionNanos, this::restart);
  }

  private void scheduleOperatorFaults(OperatorFaults rates) {
    if (rates.restores() > 0) {
      nodes.forEach(node -> node.storage().keepCopies());
    }
    scheduleRecurring("remove", rates.removals(), atLeader(operators::remove));
    scheduleRecurring("compact", rates.compactions(), operators::compact);
    scheduleRecurring("reuse", rates.reuses(), atLeader(operators::reuse));
    scheduleRecurring("wipe", rates.wipes(), operators::wipe);
    scheduleRecurring("restore", rates.restores(), operators::restore);
    scheduleRecurring("swap", rates.swaps(), operators::swap);
    scheduleRecurring("absent", rates.absents(), atLeader(operators::addAbsent));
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
    void inject(SplittableRandom random);
  }

  private void scheduleRecurring(String name, double perSecond, Fault fault) {
    if (perSecond > 0) {
      next(world.stream("chaos " + name), (long) (SECOND / perSecond), fault);
    }
  }

  private void next(SplittableRandom random, long meanNanos, Fault fault) {
    long wait = (long) (-Math.log(1 - random.nextDouble()) * meanNanos);
    world.after(
        wait,
        () -> {
          if (!ended) {
            fault.inject(random);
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

  private long randomDuration(SplittableRandom random) {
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
    world.after(randomDuration(random), network.links()::heal);
  }

  private void pause(SplittableRandom random) {
    SimNode node = pick(random);
    node.pause();
    world.after(randomDuration(random), node::resume);
  }

  private void stall(SplittableRandom random) {
    SimNode node = pick(random);
    node.disk().stallUntil(world.nowNanos() + 3 * randomDuration(random));
    world.note("stall", node.id(), 0, 0);
  }

  private void stallApply(SplittableRandom random) {
    SimNode node = pick(random);
    node.stallMachine(3 * randomDuration(random));
    counts.fault("stuck-apply");
    world.note("stuck apply", node.id(), 0, 0);
  }

  private long slowRestore(SplittableRandom random) {
    if (ended || random.nextBoolean()) {
      return 0;
    }
    counts.fault("slow-restore");
    return 2 * randomDuration(random);
  }

  private void fill(SplittableRandom random) {
    SimNode node = pick(random);
    node.disk().full(true);
    counts.fault("full");
    world.note("full", node.id(), 0, 0);
    world.after(3 * randomDuration(random), () -> free(node));
  }

  /**
   * Frees a full disk. Does nothing after {@link #end}, because a final check may have filled the
   * disk again.
   */
  private void free(SimNode node) {
    if (!ended) {
      node.disk().full(false);
    }
  }

  private void restart(SplittableRandom random) {
    for (SimNode node : nodes) {
      if (!node.isUp() && random.nextBoolean()) {
        // Inject bit rot before the restart, but only if the group can tolerate the data loss.
        if (random.nextDouble() < faults.rot()
            && node.disk().canRot()
            && !node.storage().needsItsSnapshot()
            && tolerance.allowsLoss(node.id())) {
          node.disk().rot();
        }
        while (faults.crashes() > 0 && random.nextInt(4) == 0) {
          counts.fault("recovery-crash");
          world.note("crash in recovery", node.id(), 0, 0);
          node.storage().crashInRecovery();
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
    int count = 1 + random.nextInt(2);
    for (int i = 0; i < count; i++) {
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
    ended = true;
    network.links().heal();
    // Switch the network, the nodes and their disks to fault-free settings.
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
