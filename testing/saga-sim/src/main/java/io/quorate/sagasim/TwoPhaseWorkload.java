package io.quorate.sagasim;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.tx.console.Timeline;
import io.quorate.core.internal.tx.console.TimelineEvent.EventType;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.machine.Resolution.Action;
import io.quorate.sagasim.log.SimDatabase;
import io.quorate.twopc.Participant;
import io.quorate.twopc.TwoPhaseConfig;
import io.quorate.twopc.TwoPhaseCoordinator;
import io.quorate.twopc.TwoPhaseTransaction;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Transfers that read and write in up to three databases, one of which may hold the log. */
final class TwoPhaseWorkload implements Workload {
  /** The databases in which a transaction has written. */
  private record Transfer(CommitHistory history, List<SimPostgres> writers) {}

  /** Leaves the coordinators ample time to repair a lossy failover by themselves. */
  private static final Duration OPERATOR_DELAY = Duration.ofMinutes(5);

  private final Simulation sim;
  private final EventLoop events;
  private final List<SimPostgres> servers;
  private final TwoPhaseConfig config;
  private final boolean hasLastResource;
  private final List<SimPool> pools = new ArrayList<>();
  private final Map<Replica, List<Participant>> participants = new HashMap<>();
  private final Map<TxId, Transfer> transfers = new TreeMap<>();

  TwoPhaseWorkload(Simulation sim) {
    this.sim = sim;
    events = sim.events;
    servers =
        Stream.of("ledger", "east", "west")
            .map(name -> new SimPostgres(name, events, sim.database))
            .toList();
    hasLastResource = events.random.chance(0.3);
    config =
        TwoPhaseConfig.named("order-")
            .withTimeout(Duration.ofSeconds(5))
            .withCommitWait(Duration.ofMillis(events.random.pick(List.of(20, 1_000, 4_000))))
            .withCallTimeout(Scenario.CALL_TIMEOUT)
            .withSweepEvery(Duration.ofSeconds(events.random.between(1, 2)))
            .withParallel(events.random.chance(0.7))
            .withAnswerEarly(events.random.chance(0.3));
  }

  @Override
  public Deployment start() {
    events.note(
        "cluster",
        "scenario",
        "last resource %s, parallel %s, early %s, wait %s"
            .formatted(
                hasLastResource, config.parallel(), config.answerEarly(), config.commitWait()));
    for (int i = 0; i < 3 * Simulation.TRANSACTIONS; i++) {
      sim.cluster.request(sim.arrival(), this::transfer);
    }
    for (int i = events.random.between(0, 3); i > 0; i--) {
      events.after(
          sim.arrival(), () -> events.random.pick(servers).crash(events.millis(100, 6_000)));
    }
    return next().orElseThrow();
  }

  @Override
  public Optional<Deployment> next() {
    return Optional.of((replica, log, runtime) -> {
      participants.put(replica, servers.stream().map(server -> connect(replica, server)).toList());
      Participant[] all = participantsOf(replica).toArray(Participant[]::new);
      return sim.scenario.isExclusive()
          ? TwoPhaseCoordinator.open(log, config.withRuntime(runtime), all)
          : TwoPhaseCoordinator.share(log, config.withRuntime(runtime), all);
    });
  }

  private Participant connect(Replica replica, SimPostgres server) {
    pools.add(new SimPool(sim, replica, server));
    return hasLastResource && server.equals(servers.getFirst())
        ? Participant.postgresWithLog(server.name, pools.getLast().source)
        : Participant.postgres(server.name, pools.getLast().source);
  }

  private List<Participant> participantsOf(Replica replica) {
    return requireNonNull(participants.get(replica));
  }

  private boolean transfer(Replica replica) {
    TwoPhaseCoordinator coordinator = replica.coordinator(TwoPhaseCoordinator.class);
    if (!coordinator.isRunning()) {
      return false;
    }
    try {
      Outcome<TxId> outcome = coordinator.run(tx -> work(replica, tx));
      if (!replica.process.isDead()) {
        replica.checker.onOutcome(outcome);
        onReported(outcome);
      }
    } catch (SQLException rolledBack) {
      events.note(replica.process.name, "failed", String.valueOf(rolledBack.getMessage()));
    }
    return true;
  }

  private TxId work(Replica replica, TwoPhaseTransaction tx) throws SQLException {
    Transfer transfer = new Transfer(new CommitHistory(tx.id(), sim), new ArrayList<>());
    if (transfers.putIfAbsent(tx.id(), transfer) != null) {
      throw new SQLException("a failover has made the log issue this epoch twice");
    }
    observe(transfer);
    for (int i = 0; i < servers.size(); i++) {
      if (tx.isRollbackOnly()) {
        throw new Refusal("out of time");
      }
      try (Statement sql = tx.connection(participantsOf(replica).get(i)).createStatement()) {
        if (events.random.chance(0.7)) {
          transfer.writers().add(servers.get(i));
          sql.executeUpdate("update account set transfer = '" + tx.id() + "'");
        } else {
          sql.execute("select 1");
        }
      }
    }
    if (events.random.chance(0.05)) {
      replica.process.waitUntil(() -> false, events.millis(0, 7_000));
    }
    if (events.random.chance(0.05)) {
      throw new Refusal("insufficient funds");
    }
    return tx.id();
  }

  /** Schedules a query, an operator and the purge. */
  private void observe(Transfer transfer) {
    TxId tx = transfer.history().tx;
    sim.cluster.request(
        events.millis(0, 10_000),
        replica -> {
          replica.coordinator(TwoPhaseCoordinator.class).outcome(tx).ifPresent(this::onReported);
          return true;
        });
    transfer
        .history()
        .supervise(
            replica -> replica.coordinator(TwoPhaseCoordinator.class).operator(),
            node -> decide(node));
    sim.purger.allow(tx, () -> true);
  }

  /** An impatient operator also tries to end a branch that keeps failing, which must be refused. */
  private static Optional<Action> decide(Timeline.Node node) {
    return switch (node.state()) {
      case PARKED -> Optional.of(Action.RETRY);
      case CONFLICT ->
          Optional.of(
              node.actions().getLast() == Timeline.Action.TAKE_AS_DONE
                  ? Action.TAKE_AS_DONE
                  : Action.TAKE_AS_UNDONE);
      case CONFIRMING -> Optional.of(Action.TAKE_AS_DONE);
      default -> Optional.empty();
    };
  }

  private void onReported(Outcome<TxId> outcome) {
    Transfer transfer = transferOf(outcome.id());
    if (!transfer.writers().isEmpty()) {
      transfer.history().onReported(outcome);
    }
    transfer
        .history()
        .requireUnlessLost(
            !(outcome instanceof Outcome.Hazard) || transfer.writers().size() == 1,
            Invariant.ATOMICITY,
            "it was reported as " + outcome);
    transfer
        .history()
        .requireUnlessLost(
            !(outcome instanceof Outcome.Done)
                || config.answerEarly()
                || committedAt(transfer) == transfer.writers().size(),
            Invariant.STABLE_OUTCOME,
            "it was reported as done before all databases had committed");
  }

  private Transfer transferOf(TxId tx) {
    return requireNonNull(transfers.get(tx));
  }

  private static long committedAt(Transfer transfer) {
    return transfer.writers().stream()
        .filter(server -> server.hasCommitted(transfer.history().tx))
        .count();
  }

  private List<String> lockedBy(Transfer transfer) {
    return transfer.writers().stream()
        .filter(server -> server.isLockedBy(transfer.history().tx))
        .map(server -> server.name)
        .toList();
  }

  @Override
  public void onCommit(TxId tx, Replica writer) {
    transferOf(tx).history().onCommit(writer);
  }

  @Override
  public void onFailover(SimDatabase.Loss loss) {
    for (Transfer transfer : transfers.values()) {
      CommitHistory history = transfer.history();
      history.onFailover(loss);
      // Under presumed abort, removing a dead replica from the group decides to roll back its
      // unlogged transactions. If the failover has undone that removal, the decision is lost. The
      // second part of the ID is the replica's number.
      long owner = Long.parseLong(history.tx.value().split("\\.", -1)[1], Character.MAX_RADIX);
      if (loss.revived().contains(owner) && history.timeline().events().isEmpty()) {
        history.onRecordsLost();
      }
    }
  }

  @Override
  public boolean isReadable(TxId tx, Replica replica) {
    return !transferOf(tx).history().hasLostRecords();
  }

  @Override
  public boolean wasParked(TxId tx) {
    return transferOf(tx).history().wasParked();
  }

  @Override
  public boolean settle(Instant healthySince) {
    if (events.world.now().isAfter(healthySince.plus(OPERATOR_DELAY))) {
      sim.database.raiseCounterIfBehind();
    }
    return pools.stream().allMatch(pool -> pool.borrowed() == 0)
        && transfers.values().stream()
            .allMatch(transfer -> !transfer.history().isOpen() && lockedBy(transfer).isEmpty());
  }

  @Override
  public void finish() {
    for (Transfer transfer : transfers.values()) {
      CommitHistory history = transfer.history();
      long committed = committedAt(transfer);
      history.require(
          lockedBy(transfer).isEmpty(),
          Invariant.NOTHING_HELD,
          "it still has locks in " + lockedBy(transfer));
      history.requireUnlessLost(
          committed == 0 || committed == transfer.writers().size(),
          Invariant.ATOMICITY,
          "it has committed in %d of %d databases".formatted(committed, transfer.writers().size()));
      // After its server has crashed, the outcome of a one-phase commit can be unknowable.
      boolean isUnknowable =
          transfer.writers().size() == 1
              && history.timeline().events().stream()
                  .anyMatch(event ->
                      event.type() == EventType.CONFLICT
                          && event.detail().startsWith("unknown whether"));
      if (!isUnknowable) {
        history.checkReports(committed > 0);
      }
    }
    if (pools.stream().anyMatch(pool -> pool.borrowed() > 0)) {
      events.violate(Invariant.NOTHING_HELD, "", "a connection was never returned");
    }
  }

  @Override
  public Set<TxId> ended() {
    return transfers.keySet();
  }
}
