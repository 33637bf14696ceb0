package io.quorate.raftsim;

import io.quorate.raft.StateMachine;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.Status;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raftsim.disk.DiskHabits;
import io.quorate.raftsim.fault.Faults;
import io.quorate.raftsim.internal.disk.StoredLog;
import io.quorate.raftsim.internal.disk.WalDisk;
import io.quorate.raftsim.internal.fault.Chaos;
import io.quorate.raftsim.internal.fault.Tolerance;
import io.quorate.raftsim.internal.invariant.Judge;
import io.quorate.raftsim.internal.net.SimNetwork;
import io.quorate.raftsim.internal.node.Counts;
import io.quorate.raftsim.internal.node.SimNode;
import io.quorate.raftsim.internal.world.World;
import io.quorate.raftsim.node.SimMember;
import io.quorate.testkit.linearizability.Linearizability;
import io.quorate.testkit.linearizability.Register;
import io.quorate.testkit.linearizability.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * One run of a simulation. It builds the group, applies load while injecting faults, then ends the
 * faults and checks liveness and linearizability.
 */
final class Run {
  /** The time in which a group without faults must converge, in election timeouts. */
  private static final long CONVERGENCE_TIMEOUTS = 60;

  /** The minimum catch-up rate that is expected of a follower, in entries per election timeout. */
  private static final long ENTRIES_PER_TIMEOUT = 10;

  private static final Linearizability<Register.Content> REGISTERS =
      Linearizability.of(new Register()).stepsMax(2_000_000).configurationsMax(100_000);

  private final RaftSimulation plan;
  private final Workload workload;
  private final World world;
  private final Judge invariantChecker;
  private final Tolerance tolerance;
  private final SimNetwork network;
  private final Counts counts = new Counts();
  private final List<SimNode> nodes = new ArrayList<>();
  private final List<Client> clients = new ArrayList<>();
  private final Chaos chaos;
  private final RandomConfig randomConfig;
  private final long electionNanos;
  private long operations;

  Run(RaftSimulation plan, Function<SimMember, StateMachine> machines, Workload workload) {
    this.workload = workload;
    this.plan = plan;
    world = new World(plan.seed(), plan.traceOutput());
    randomConfig = new RandomConfig(world.stream("shape"));
    electionNanos = randomConfig.electionNanos();
    Faults faults =
        plan.faults() != null
            ? plan.faults()
            : Faults.swarm(world.stream("faults"), electionNanos, randomConfig.driftMax());
    invariantChecker = new Judge(world);
    tolerance = new Tolerance(nodes, invariantChecker);
    network = new SimNetwork(world, faults.network());
    SnapshotMark beginning =
        SnapshotMark.beginning(Membership.of(LongStream.rangeClosed(1, plan.nodes()).toArray()));
    DiskHabits diskFaults = plan.areDisksLying() ? faults.disk().lying() : faults.disk();
    for (long id = 1; id <= plan.nodes() + plan.spares(); id++) {
      SnapshotMark mark = id <= plan.nodes() ? beginning : SnapshotMark.beginning(Membership.NONE);
      nodes.add(
          new SimNode(
              world,
              network,
              invariantChecker,
              counts,
              randomConfig.node(id),
              disk(id, diskFaults),
              mark,
              machines,
              faults.node()));
    }
    chaos = new Chaos(world, network, nodes, faults, electionNanos, tolerance, counts);
    SplittableRandom pace = world.stream("pace");
    for (int id = 0; id < plan.clients(); id++) {
      clients.add(
          new Client(
              world,
              id,
              nodes,
              workload,
              electionNanos * (1 + pace.nextInt(8)),
              1 + pace.nextLong(electionNanos / 4),
              () -> operations++));
    }
  }

  private WalDisk disk(long id, DiskHabits diskFaults) {
    WalDisk disk = new WalDisk(world, id, diskFaults, () -> tolerance.allowsLoss(id));
    if (world.stream("space").nextBoolean()) {
      disk.fillsAtOnce();
    }
    return disk;
  }

  SimulationReport run() {
    world
        .trace()
        .say(
            0,
            () -> nodes.size() + " nodes, election timeout " + electionNanos / 1_000_000 + " ms");
    workload.begin(what -> world.violate("workload", what));
    clients.forEach(Client::begin);
    chaos.begin();
    world.runUntil(plan.faultyNanos());
    checkLiveness();
    if (plan.faults() == null && world.found().isEmpty()) {
      new SingleFaults(world, network, nodes, electionNanos).run();
    }
    checkLinearizability();
    if (plan.faults() == null && world.found().isEmpty()) {
      runScenario();
    }
    return new SimulationReport(
        plan.seed(),
        world.found().map(f -> new Violation(plan.seed(), f.invariant(), f.what(), f.atNanos())),
        world.trace().hash(),
        world.events(),
        counts.steps(),
        network.sent(),
        counts.elections(),
        counts.crashes(),
        lastCommittedIndex(),
        counts.changes(),
        counts.installs(),
        counts.doubts(),
        counts.faults(),
        operations,
        world.nowNanos());
  }

  /**
   * Runs at most one scripted scenario. It has its own event queue, so that this group's nodes are
   * no longer simulated.
   */
  private void runScenario() {
    World scenario = new World(plan.seed(), plan.traceOutput());
    switch (world.stream("scenario").nextInt(8)) {
      case 0 -> new TwoGroups(scenario, counts).run();
      case 1 -> new DisasterRecovery(scenario, counts).run();
      case 2, 3 -> new RecoveryMistakes(scenario, counts).run();
      case 4 -> new Founders(scenario, counts).run();
      default -> {}
    }
    world.note("scenario", scenario.trace().hash(), 0, 0);
    scenario.found().ifPresent(found -> world.violate(found.invariant(), found.what()));
  }

  /**
   * Ends the faults and checks liveness: without proposals all nodes must converge, and then
   * operations must succeed.
   */
  private void checkLiveness() {
    clients.forEach(Client::stop);
    // Mark the beginning of the fault-free phase in the trace.
    world.note("calm", 0, 0, 0);
    chaos.end();
    String convergenceProblem =
        await(CONVERGENCE_TIMEOUTS + maxLag() / ENTRIES_PER_TIMEOUT, this::convergenceProblem);
    if (convergenceProblem != null) {
      world.violate("comes-to-rest", convergenceProblem);
      return;
    }
    long before = operations;
    clients.getFirst().timeout(electionNanos);
    clients.getFirst().begin();
    long committed = lastCommittedIndex();
    String progressProblem =
        await(CONVERGENCE_TIMEOUTS, () -> operations > before ? null : "no operation succeeds");
    if (progressProblem == null) {
      // Answering reads is not enough: the leader must be able to commit entries.
      progressProblem =
          await(
              CONVERGENCE_TIMEOUTS,
              () -> lastCommittedIndex() > committed ? null : "no entry is committed");
    }
    if (progressProblem != null) {
      world.violate("works-again", progressProblem);
    }
  }

  /**
   * Returns how many committed entries the most lagging node is missing. It needs extra time to
   * converge, because it may receive them one at a time.
   */
  private long maxLag() {
    long last =
        nodes.stream()
            .mapToLong(node -> node.isUp() ? node.status().lastIndex() : 0)
            .min()
            .orElse(0);
    return Math.max(0, lastCommittedIndex() - last);
  }

  /** Checks that the whole history of the clients is linearizable. */
  private void checkLinearizability() {
    if (world.found().isPresent()) {
      return;
    }
    switch (REGISTERS.check(workload.history())) {
      case Verdict.Linearizable good -> {}
      case Verdict.Violation violation ->
          world.violate("linearizable", REGISTERS.shrink(violation).toString());
      case Verdict.Undecided open ->
          world.violate("linearizable", "the history is too long to be checked: " + open);
    }
  }

  private long lastCommittedIndex() {
    StoredLog committedLog = invariantChecker.agreed();
    return committedLog.lastIndex();
  }

  private interface Check {
    @Nullable String problem();
  }

  /**
   * Advances time until {@code condition} reports no problem, for at most {@code timeouts} election
   * timeouts. Returns the remaining problem, or null if there is none or an invariant was violated
   * in the meantime.
   */
  private @Nullable String await(long timeouts, Check condition) {
    String problem = condition.problem();
    for (long i = 0; i < timeouts && problem != null && world.found().isEmpty(); i++) {
      world.runUntil(world.nowNanos() + electionNanos);
      problem = condition.problem();
    }
    return world.found().isPresent() ? null : problem;
  }

  private @Nullable String convergenceProblem() {
    SimNode leader = null;
    for (SimNode node : nodes) {
      if (node.isUp()
          && node.status().role() == Role.LEADER
          && (leader == null
              || node.status().hardState().term() > leader.status().hardState().term())) {
        leader = node;
      }
    }
    if (leader == null) {
      return "there is no leader";
    }
    Status leaderStatus = leader.status();
    String members =
        MembershipCheck.convergenceProblem(
            nodes, leaderStatus.membership(), invariantChecker.losses());
    if (members != null) {
      return members;
    }
    for (SimNode node : nodes) {
      Status each = node.status();
      if (leaderStatus.membership().members().contains(node.id())
          && (each.commitIndex() != leaderStatus.lastIndex()
              || each.lastIndex() != leaderStatus.lastIndex()
              || each.durableIndex() != leaderStatus.lastIndex()
              || each.inDoubt()
              || each.leader() != leader.id())) {
        return "node %d has not converged with its leader: %s, leader %s"
            .formatted(node.id(), each, leaderStatus);
      }
    }
    return null;
  }
}
