package io.quorate.sagasim;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.TxEvent;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * Checks that a replica never skips a transaction, reports it as parked or repeats a call unless an
 * injected fault justifies that.
 */
final class ReplicaChecker {
  private final Simulation sim;
  private final Replica replica;
  private final Set<TxId> skipped = new HashSet<>();
  private final Set<Attempt> unanswered = new HashSet<>();

  private record Attempt(String key, int number) {
    static Attempt of(BranchRef ref) {
      return new Attempt(ref.key(), ref.attempt());
    }
  }

  ReplicaChecker(Simulation sim, Replica replica) {
    this.sim = sim;
    this.replica = replica;
  }

  /**
   * Checks a transaction that the coordinator has skipped. Skipping is allowed only if an injected
   * read failure prevented loading it, and it was not already running.
   */
  void onSkipped(TxId tx, String cause, Collection<BranchRef> inFlight) {
    if (!tx.value().startsWith(Simulation.ID_PREFIX)) {
      return; // Backlog sagas have no registered definition, so skipping them is expected.
    }
    sim.events.count(Occurrence.SKIPPED);
    skipped.add(tx);
    boolean wasRunning =
        !sim.scenario.losesWrites() && inFlight.stream().anyMatch(call -> call.tx().equals(tx));
    if (sim.workload.isReadable(tx, replica) && (wasRunning || !cause.contains(Replica.BAD_READ))) {
      sim.events.violate(
          Invariant.NEEDLESS_SKIP,
          tx.value(),
          "the coordinator skipped it although it was running or readable: " + cause);
    }
  }

  void beforeResult(BranchRef ref, Verdict verdict) {
    sim.workload.beforeResult(ref, verdict);
  }

  void afterResult(BranchRef ref, Collection<BranchRef> inFlight) {
    sim.workload.afterResult(replica, ref, inFlight);
  }

  void onOutcome(Outcome<?> outcome) {
    TxId tx = outcome.id();
    if (outcome instanceof Outcome.Done && replica.mayHaveReadStaleClock()) {
      sim.workload.onDoneWithStaleClock(tx);
    }
    if (outcome instanceof Outcome.Parked
        && !replica.process.isDead()
        && !skipped.contains(tx)
        && sim.workload.isReadable(tx, replica)
        && !sim.workload.wasParked(tx)) {
      sim.events.violate(
          Invariant.FALSE_PARKED,
          tx.value(),
          "it was never parked, but was reported as " + outcome);
    }
  }

  void onEvent(TxEvent event) {
    if (event instanceof TxEvent.Answered answered) {
      unanswered.remove(Attempt.of(answered.ref()));
    }
  }

  /**
   * Checks that the same attempt of a call is never in flight twice. Scenarios that lose writes are
   * exempt, because the coordinator can then lose track of an attempt. A reply message can complete
   * an attempt before its call returns. The next attempt may then overlap that call, and has the
   * same number if an operator has restarted the count.
   */
  void onCall(BranchRef ref, Collection<BranchRef> inFlight) {
    Attempt attempt = Attempt.of(ref);
    boolean wasUnanswered = !unanswered.add(attempt);
    if (wasUnanswered
        && !sim.scenario.losesWrites()
        && !replica.process.isDead()
        && inFlight.stream().map(Attempt::of).anyMatch(attempt::equals)) {
      sim.events.violate(
          Invariant.OVERLAPPING_CALLS,
          ref.tx().value(),
          ref.key() + " was called again while the same attempt was still in flight");
    }
  }
}
