package io.quorate.sagasim;

import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.internal.tx.call.Exchange;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import java.util.HashMap;
import java.util.Map;

/**
 * The steps that refuse although they should not, in the seeds with {@link
 * Variations#refusesWrongly}. None of their refusals may undo a saga whose effects remain, and none
 * may be repeated in vain.
 */
final class WrongRefusals {
  private static final String PIVOT = "ship";

  private final EventLoop events;
  private final Scenario scenario;
  private final SimBarrier barrier;
  private final boolean isEnabled;

  /** The latest call of each pivot, if it has committed its work and then failed. */
  private final Map<TxId, BranchRef> failedAfterWork = new HashMap<>();

  WrongRefusals(Simulation sim) {
    events = sim.events;
    scenario = sim.scenario;
    barrier = sim.barrier;
    // A saga that repeats steps after a crash must not refuse because of its own work.
    isEnabled = scenario.variations().refusesWrongly() && scenario.hasWaits();
    if (isEnabled && scenario.variations().sharesDatabase()) {
      sim.database.addBarrier(barrier::hasWork);
    }
  }

  /** Returns what a step reports for a request to a remote barrier that has timed out. */
  Verdict onTimeout(BranchRef ref, Verdict timeout) {
    if (!isEnabled) {
      return timeout;
    }
    Attempt.begin(ref, Exchange.Request.remote("service", "POST /" + ref.branch(), ""))
        .end(Exchange.NO_RESPONSE, null, timeout);
    if (ref.phase() != Phase.TRY || events.random.chance(0.5)) {
      return timeout;
    }
    events.note("client", Occurrence.TIMEOUT_REFUSED, ref.key());
    return new Verdict.No("gave up");
  }

  /** Returns whether the pivot fails after its barrier has committed the shipment. */
  boolean failsAfterWork(BranchRef ref, Verdict verdict) {
    boolean fails = isPivot(ref) && verdict instanceof Verdict.Ok && events.fails(0.5);
    if (fails) {
      failedAfterWork.put(ref.tx(), ref);
    }
    return fails;
  }

  /**
   * Returns whether the pivot finds the order shipped, and refuses before it calls the barrier.
   * After a crash it does so only where the coordinator can read the barrier's row.
   */
  boolean findsOwnWork(BranchRef ref) {
    if (!isPivot(ref)) {
      return false;
    }
    BranchRef failed = failedAfterWork.remove(ref.tx());
    boolean isKnown =
        scenario.variations().sharesDatabase()
            ? barrier.hasWork(ref)
            : failed != null
                && failed.epoch().equals(ref.epoch())
                && failed.attempt() + 1 == ref.attempt();
    boolean refuses = isKnown && events.fails(0.7);
    if (refuses) {
      events.note("client", Occurrence.OWN_WORK_REFUSED, ref.key());
    }
    return refuses;
  }

  /** Returns whether the retriable step refuses inside the barrier, which stores that. */
  boolean refusesInvoice() {
    boolean refuses = scenario.variations().refusesWrongly() && events.fails(0.3);
    if (refuses) {
      events.count(Occurrence.RETRIABLE_REFUSED);
    }
    return refuses;
  }

  private boolean isPivot(BranchRef ref) {
    return isEnabled && ref.branch().equals(PIVOT);
  }
}
