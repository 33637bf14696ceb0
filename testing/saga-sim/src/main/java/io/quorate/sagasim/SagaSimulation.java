package io.quorate.sagasim;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.TxId;
import io.quorate.sagasim.log.SimDatabase;
import io.quorate.testkit.sim.SimTrace;
import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One seed: a period with faults, and then a healthy period until every saga has settled. */
final class SagaSimulation {
  record Result(
      long seed,
      EventLoop.@Nullable Violation violation,
      Map<Occurrence, Integer> counts,
      SimTrace trace) {}

  static final String ID_PREFIX = "order-";

  private static final int SAGAS = 12;

  /** Leaves time for the last failover and the late calls. */
  private static final Duration AFTERMATH = Duration.ofSeconds(10);

  /** Longer than all waits of a saga together. */
  private static final Instant END = SimWorld.ORIGIN.plus(Duration.ofMinutes(15));

  private final EventLoop events;
  private final Scenario scenario;
  private final SimDatabase database;
  private final Cluster cluster;
  private final Participants participants;
  private final Map<TxId, SagaChecker> checkers = new TreeMap<>();

  /** The replica whose statement the database is executing. */
  private @Nullable Replica writer;

  private Instant healthySince = SimWorld.ORIGIN;
  private boolean isFinished;

  private SagaSimulation(long seed, SimTrace trace) {
    events = new EventLoop(seed, trace);
    scenario = Scenario.draw(events.random);
    database =
        new SimDatabase(events.world.clock(), tx -> checker(tx).onCommit(requireNonNull(writer)));
    cluster =
        new Cluster(
            events,
            (name, release) ->
                new Replica(
                    name, release, events, scenario, database, replica -> writer = replica));
    participants = new Participants(events, scenario, cluster, this::checker);
  }

  static Result run(long seed, SimTrace trace) {
    SagaSimulation simulation = new SagaSimulation(seed, trace);
    simulation.run();
    return new Result(seed, simulation.events.violation(), simulation.events.counts, trace);
  }

  private void run() {
    events.note("cluster", "scenario", scenario.toString());
    database.insertBacklog(scenario.backlog());
    cluster.start(scenario.replicas(), release(1));
    for (int i = 0; i < SAGAS; i++) {
      TxId tx = new TxId(ID_PREFIX + (char) ('a' + i));
      String items = "xyz".substring(events.random.between(0, 3));
      checkers.put(tx, new SagaChecker(tx, items, events, scenario, database));
      new Client(events, cluster, database, checker(tx)).schedule();
    }
    new Nemesis(
            events,
            scenario,
            cluster,
            database,
            participants,
            loss -> checkers.values().forEach(checker -> checker.onFailover(loss)))
        .start();
    healthySince = SimWorld.ORIGIN.plusMillis(Scenario.FAULTY_MILLIS);
    events.after(Duration.ofMillis(Scenario.FAULTY_MILLIS), this::settle);
    events.runUntil(() -> isFinished);
  }

  private SagaChecker checker(TxId tx) {
    return requireNonNull(checkers.get(tx));
  }

  private Release release(int version) {
    return new Release(version, Release.Strategy.MIGRATE_ALL, scenario, participants);
  }

  private void settle() {
    Instant now = events.world.now();
    deployIfNeeded();
    if (!cluster.isRolledOut()) {
      healthySince = now;
    }
    checkers.values().forEach(checker -> checker.checkDeliveries(healthySince));
    isFinished =
        now.isAfter(END)
            || (now.isAfter(healthySince.plus(AFTERMATH))
                && !cluster.hasOpenRequests()
                && checkers.values().stream().allMatch(SagaChecker::isSettled));
    if (!isFinished) {
      events.after(Duration.ofSeconds(1), this::settle);
      return;
    }
    checkers.values().forEach(SagaChecker::finish);
    if (cluster.hasOpenRequests()) {
      events.violate(Invariant.TERMINATION, "", "a request still hangs or fails");
    }
  }

  /** Deploys only if the release cannot read everything, since a restart can hide a stuck saga. */
  private void deployIfNeeded() {
    Release target = cluster.target();
    if (target.version < cluster.newestVersion()
        || !checkers.values().stream()
            .flatMap(checker -> checker.neededVersion().stream())
            .allMatch(target::runs)) {
      cluster.deploy(release(cluster.newestVersion()));
    }
  }
}
