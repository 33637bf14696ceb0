package io.quorate.sagasim;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.sagasim.log.SimDatabase;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The workload of {@code sim saga}: runs order sagas while releases with different versions of
 * their definition are deployed.
 */
final class SagaWorkload implements Workload {
  private final Simulation sim;
  private final Participants participants;
  private final Map<TxId, SagaChecker> checkers = new TreeMap<>();

  SagaWorkload(Simulation sim) {
    this.sim = sim;
    participants = new Participants(sim, this::checker);
  }

  @Override
  public Deployment start() {
    sim.database.insertBacklog(sim.scenario.backlog());
    for (int i = 0; i < Simulation.TRANSACTIONS; i++) {
      TxId tx = new TxId(Simulation.ID_PREFIX + (char) ('a' + i));
      checkers.put(tx, new SagaChecker(tx, "xyz".substring(sim.events.random.between(0, 3)), sim));
      new Client(sim, checker(tx)).schedule();
      new SagaOperator(sim, checker(tx)).schedule();
    }
    if (sim.scenario.variations().hasOutages()) {
      participants.scheduleOutages();
    }
    return release(1, Release.Strategy.MIGRATE_ALL);
  }

  private SagaChecker checker(TxId tx) {
    return requireNonNull(checkers.get(tx));
  }

  private Release release(int version, Release.Strategy strategy) {
    return new Release(version, strategy, sim.scenario, participants);
  }

  @Override
  public Optional<Deployment> next() {
    int version = sim.cluster.target().version() + (sim.events.random.chance(0.7) ? 1 : -1);
    return version < 1 || version > Release.NEWEST
        ? Optional.empty()
        : Optional.of(release(version, sim.events.random.pick(List.of(Release.Strategy.values()))));
  }

  @Override
  public void onCommit(TxId tx, Replica writer) {
    checker(tx).onCommit(writer);
  }

  @Override
  public void beforeResult(BranchRef ref, Verdict verdict) {
    checker(ref.tx()).cancelRace.beforeResult(ref, verdict);
  }

  @Override
  public void afterResult(Replica replica, BranchRef ref, Collection<BranchRef> inFlight) {
    checker(ref.tx()).cancelRace.afterResult(replica, ref, inFlight);
    // A crash loses the result of the previous step, and an outage then stops the replay there.
    if (sim.scenario.variations().hasOutages()
        && !sim.scenario.hasWaits()
        && checker(ref.tx()).isAheadOfLog(ref)
        && sim.events.fails(0.2)) {
      replica.crash();
      participants.beginOutage(sim.events.millis(2_000, 8_000));
    }
  }

  @Override
  public void onFailover(SimDatabase.Loss loss) {
    checkers.values().forEach(checker -> checker.onFailover(loss));
  }

  @Override
  public boolean isReadable(TxId tx, Replica replica) {
    return checker(tx).isReadableBy((Release) replica.deployment);
  }

  @Override
  public void onDoneWithStaleClock(TxId tx) {
    checker(tx).onDoneWithStaleClock();
  }

  @Override
  public boolean wasParked(TxId tx) {
    return checker(tx).wasParked();
  }

  @Override
  public boolean settle(Instant healthySince) {
    deployIfNeeded();
    if (sim.cluster.isRolledOut()) {
      checkers.values().forEach(checker -> checker.signals.checkDeliveries(healthySince));
    }
    return checkers.values().stream().allMatch(SagaChecker::isSettled);
  }

  /**
   * Deploys the newest release if the current one cannot read every saga. It avoids other
   * deployments, because a restart could hide a stuck saga by recovering it.
   */
  private void deployIfNeeded() {
    Release target = (Release) sim.cluster.target();
    if (target.version < sim.cluster.newestVersion()
        || !checkers.values().stream()
            .flatMap(checker -> checker.neededVersion().stream())
            .allMatch(target::runs)) {
      sim.cluster.deploy(release(sim.cluster.newestVersion(), Release.Strategy.MIGRATE_ALL));
    }
  }

  @Override
  public void finish() {
    checkers.values().forEach(SagaChecker::finish);
  }

  @Override
  public Set<TxId> ended() {
    Set<TxId> ended = new HashSet<>(checkers.keySet());
    ended.removeIf(tx -> checker(tx).neededVersion().isPresent());
    return ended;
  }
}
