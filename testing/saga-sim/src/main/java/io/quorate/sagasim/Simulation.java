package io.quorate.sagasim;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.TxId;
import io.quorate.sagasim.log.SimDatabase;
import io.quorate.testkit.sim.SimTrace;
import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The simulation run for one seed: a period with faults, followed by a healthy period that lasts
 * until all work has finished.
 */
final class Simulation {
  record Result(
      long seed,
      EventLoop.@Nullable Violation violation,
      Map<Occurrence, Integer> counts,
      SimTrace trace) {}

  static final String ID_PREFIX = "order-";
  static final int TRANSACTIONS = 12;

  /** Leaves time for the last failover and the late calls. */
  private static final Duration SETTLING_TIME = Duration.ofSeconds(10);

  /** The deadline of a run, which allows for the sum of all waits of a saga. */
  private static final Instant END = SimWorld.ORIGIN.plus(Duration.ofMinutes(20));

  final EventLoop events;
  final Scenario scenario;
  final SimDatabase database;
  final Cluster cluster;
  final SimBarrier barrier;
  final Purger purger;

  final Workload workload;

  /** The replica whose statement the database is executing. */
  private @Nullable Replica writer;

  private Instant healthySince = SimWorld.ORIGIN;
  private boolean isFinished;

  private Simulation(Workload.Kind kind, long seed, SimTrace trace) {
    events = new EventLoop(seed, trace);
    scenario = Scenario.draw(kind, events.random, Variations.draw(seed));
    database = new SimDatabase(events.world.clock(), this::onCommit);
    cluster =
        new Cluster(
            events,
            scenario,
            (name, deployment) -> new Replica(name, deployment, this, replica -> writer = replica));
    barrier = new SimBarrier(events, scenario);
    purger = new Purger(events, database);
    workload =
        switch (kind) {
          case SAGA -> new SagaWorkload(this);
          case TCC -> new TccWorkload(this);
          case TWOPC -> new TwoPhaseWorkload(this);
        };
  }

  static Result run(Workload.Kind kind, long seed, SimTrace trace) {
    Simulation simulation = new Simulation(kind, seed, trace);
    try {
      simulation.run();
      return new Result(seed, simulation.events.violation(), simulation.events.counts, trace);
    } finally {
      simulation.cluster.discard();
      simulation.barrier.close();
    }
  }

  /** Returns a time for a client's first request. Many are early, and so meet all faults. */
  Duration arrival() {
    return events.millis(0, events.random.chance(0.4) ? 8_000 : Scenario.FAULTY_MILLIS);
  }

  private void run() {
    events.note("cluster", "scenario", scenario.toString());
    cluster.start(workload.start());
    new Nemesis(events, scenario, cluster, database, workload).start();
    healthySince = SimWorld.ORIGIN.plusMillis(Scenario.FAULTY_MILLIS);
    events.after(Duration.ofMillis(Scenario.FAULTY_MILLIS), this::settle);
    events.runUntil(() -> isFinished);
  }

  private void onCommit(TxId tx) {
    purger.onCommit(tx);
    workload.onCommit(tx, requireNonNull(writer));
  }

  private void settle() {
    Instant now = events.world.now();
    boolean isSettled = workload.settle(healthySince);
    if (!cluster.isRolledOut()) {
      healthySince = now;
    }
    isFinished =
        now.isAfter(END)
            || (isSettled
                && now.isAfter(healthySince.plus(SETTLING_TIME))
                && !cluster.hasOpenRequests()
                && retained().isEmpty());
    if (!isFinished) {
      events.after(Duration.ofSeconds(1), this::settle);
      return;
    }
    workload.finish();
    if (cluster.hasOpenRequests()) {
      events.violate(Invariant.TERMINATION, "", "a request still hangs or fails");
    }
    if (now.isAfter(END)) {
      retained().ifPresent(path -> events.violate(Invariant.NOTHING_RETAINED, "", path));
    }
  }

  private Optional<String> retained() {
    return new HeapSearch(workload.ended()).find(cluster.coordinators());
  }
}
