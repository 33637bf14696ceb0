package io.quorate.sagasim;

import io.quorate.core.internal.tx.console.Timeline;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.machine.RequestRefusedException;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.runtime.ReusedIdException;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.sagasim.log.SimDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Starts one saga, signals it, and perhaps cancels it or moves its timers. It repeats requests with
 * unknown results.
 */
final class Client {
  private final Simulation sim;
  private final EventLoop events;
  private final Cluster cluster;
  private final SimDatabase database;
  private final SagaChecker checker;
  private final TxId tx;
  private final RepeatedStarts repeats;
  private final Map<String, Payload> values = new HashMap<>();

  Client(Simulation sim, SagaChecker checker) {
    this.sim = sim;
    events = sim.events;
    cluster = sim.cluster;
    database = sim.database;
    this.checker = checker;
    tx = checker.tx;
    repeats = new RepeatedStarts(sim, tx, checker.items, this::runAsync, this::onStartOutcome);
  }

  void schedule() {
    Duration arrival = sim.arrival();
    cluster.request(arrival, this::start);
    repeats.schedule(arrival);
  }

  private CompletableFuture<? extends Outcome<?>> runAsync(Replica replica, String items) {
    Release release = release(replica);
    return replica
        .coordinator(SagaCoordinator.class)
        .runAsync(release.definitions.getFirst(), tx, new Payload(release.version, items));
  }

  private void onStartOutcome(Outcome<?> outcome) {
    report(outcome);
    checker.onStarted();
  }

  private static Release release(Replica replica) {
    return (Release) replica.deployment;
  }

  private boolean start(Replica replica) {
    SagaDefinition<Payload> saga = release(replica).definitions.getFirst();
    Payload order = new Payload(release(replica).version, checker.items);
    SagaCoordinator coordinator = replica.coordinator(SagaCoordinator.class);
    events.note(replica.process.name, "order", tx + " " + order);
    try {
      if (events.random.chance(0.3)) {
        // Starts the saga in a local transaction. nudge() only makes the coordinator poll sooner,
        // so it must be safe both to omit it and to call it after a rollback.
        for (boolean commits = false; !commits; ) {
          commits = !events.fails(0.2);
          transact(replica, commits, local -> coordinator.startWithin(saga, tx, order, local));
          if (events.random.chance(0.7)) {
            coordinator.nudge();
          }
        }
      } else if (events.random.chance(0.4)) {
        Duration wait = Duration.ofMillis(events.random.pick(List.of(0, 50, 2_000)));
        report(replica, coordinator.run(saga, tx, order, wait));
      } else {
        coordinator.start(saga, tx, order);
      }
      replica.process.requireAlive();
      repeats.onAccepted(replica, checker.items);
    } catch (ReusedIdException withAnotherInput) {
      events.note(replica.process.name, "exists", tx.value());
    } catch (LogFullException impossible) {
      throw new IllegalStateException(impossible);
    }
    replica.process.requireAlive();
    checker.onStarted();
    sim.purger.allow(tx, () -> true);
    if (release(replica).scenario.hasWaits()) {
      scheduleSignals("approval", 12_000);
      scheduleSignals(Offer.STEP, 14_000);
      scheduleSignals("delivery", 22_000);
      scheduleSignals("feedback", 26_000);
      while (events.random.chance(0.4)) {
        cluster.request(events.millis(0, 20_000), this::moveTimer);
      }
    }
    if (events.random.chance(0.2)) {
      cluster.request(events.millis(0, events.random.pick(List.of(1_000, 15_000))), this::cancel);
    }
    cluster.request(events.millis(0, 30_000), this::query);
    return true;
  }

  /** Schedules no signal, one, or two whose different values compete for the step. */
  private void scheduleSignals(String step, int withinMillis) {
    int count = events.random.chance(0.05) ? 0 : events.random.between(1, 2);
    for (int i = 0; i < count; i++) {
      String id = step + "-" + i;
      cluster.request(events.millis(0, withinMillis), replica -> signal(replica, step, id));
    }
  }

  private boolean signal(Replica replica, String base, String id) {
    int version = release(replica).version;
    boolean isFirstAttempt = !values.containsKey(id);
    // Prefers the newest payload format, to cover sagas whose owning replica runs an older release
    // and cannot decode it.
    int format = events.random.chance(0.8) ? version : events.random.between(1, version);
    Payload value = values.computeIfAbsent(id, text -> new Payload(format, text));
    if (value.format() > version || (base.equals("feedback") && version == 1)) {
      return isFirstAttempt; // This release lacks the code that sends it.
    }
    Release release = release(replica);
    SignalChecker.Signal signal = checker.signals.newSignal(base, value);
    return base.equals(Offer.STEP)
        ? send(
            replica,
            signal,
            release.offerStep(version),
            release.offer.signal(value),
            isFirstAttempt)
        : send(replica, signal, release.signalStep(base), value, isFirstAttempt);
  }

  private <R> boolean send(
      Replica replica,
      SignalChecker.Signal signal,
      Step<Payload, R> step,
      R value,
      boolean isFirstAttempt) {
    boolean isLocal = events.random.chance(0.5);
    boolean commits = !isLocal || !isFirstAttempt || events.random.chance(0.9);
    String name = replica.process.name;
    events.note(
        name, isLocal ? "signal-tx" : "signal", tx + " " + step.name() + " " + signal.value());
    String refusal = commits ? "" : "rolled back";
    try {
      if (isLocal) {
        transact(
            replica,
            commits,
            local ->
                replica.coordinator(SagaCoordinator.class).signalWithin(tx, step, value, local));
      } else {
        replica.coordinator(SagaCoordinator.class).signal(tx, step, value);
      }
    } catch (RequestRefusedException refused) {
      refusal = refused.getMessage();
    } catch (IllegalArgumentException unknownId) {
      return isLost(unknownId);
    }
    replica.process.requireAlive();
    boolean isAccepted = "".equals(refusal);
    events.note(
        name,
        isAccepted ? Occurrence.SIGNAL_ACCEPTED : Occurrence.SIGNAL_REFUSED,
        tx + " " + signal.value() + " " + refusal);
    checker.signals.onSignalResult(signal, isAccepted);
    return true;
  }

  /** Acts as an operator who shortens, extends or ends one of the current waits. */
  private boolean moveTimer(Replica replica) {
    List<String> waiting = checker.waitingSteps();
    if (waiting.isEmpty()) {
      return true;
    }
    String step = events.random.pick(waiting);
    Instant until = events.world.now().minusSeconds(1).plus(events.millis(0, 10_000));
    events.note(replica.process.name, "move-timer", tx + " " + step);
    try {
      replica
          .coordinator(SagaCoordinator.class)
          .operator()
          .moveTimer(tx, step, until, "operator", "rescheduled");
      checker.onTimerMoved(step, until);
    } catch (RequestRefusedException notWaiting) {
      events.note(replica.process.name, "not-moved", tx + " " + step);
    } catch (IllegalArgumentException unknownId) {
      return isLost(unknownId);
    }
    return true;
  }

  private boolean cancel(Replica replica) {
    events.note(replica.process.name, "cancel", tx.value());
    try {
      Standing standing =
          replica.process.join(
              replica.coordinator(SagaCoordinator.class).cancel(tx, "by the customer"));
      if (standing.direction() == Outcome.Direction.BACKWARD) {
        checker.onReported(Timeline.State.UNDONE);
      }
      return true;
    } catch (IllegalArgumentException unknownId) {
      return isLost(unknownId);
    }
  }

  private boolean query(Replica replica) {
    replica
        .coordinator(SagaCoordinator.class)
        .outcome(tx)
        .ifPresent(outcome -> report(replica, outcome));
    return true;
  }

  private void report(Replica replica, Outcome<?> outcome) {
    replica.checker.onOutcome(outcome);
    report(outcome);
  }

  private void report(Outcome<?> outcome) {
    if (outcome instanceof Outcome.Done) {
      checker.onReported(Timeline.State.DONE);
    } else if (outcome instanceof Outcome.Undone
        || (outcome instanceof Outcome.Pending<?> pending
            && pending.direction() == Outcome.Direction.BACKWARD)) {
      checker.onReported(Timeline.State.UNDONE);
    }
  }

  /** Rethrows the exception unless a failover or a purge explains why the saga was not found. */
  private boolean isLost(IllegalArgumentException unknownId) {
    if (!checker.hasLostRecords() && !sim.purger.isPurged(tx)) {
      throw unknownId;
    }
    return true;
  }

  /** Runs a local transaction that stays open for a while, so that it races with timeouts. */
  private void transact(Replica replica, boolean commits, Consumer<Connection> work) {
    try (Connection local = database.begin()) {
      work.accept(local);
      replica.process.waitUntil(
          () -> false, events.millis(1, events.random.chance(0.1) ? 1_500 : 30));
      if (commits) {
        replica.onRequest("commit");
        local.commit();
        replica.onResponse("commit");
      }
    } catch (SQLException aborted) {
      throw new LogUnavailableException("the local transaction failed", aborted);
    }
  }
}
