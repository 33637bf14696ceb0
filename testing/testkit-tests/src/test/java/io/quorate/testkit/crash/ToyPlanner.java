package io.quorate.testkit.crash;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.machine.Transition;
import io.quorate.testkit.crash.ToyState.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides the next calls and timers of a {@link ToyProtocol} from its state and the current time.
 */
final class ToyPlanner {
  private static final Duration LOCK_BACKOFF = Duration.ofMillis(10);

  private final ToyProtocol protocol;
  private final ToyTransition transition;
  private final Map<String, TxId> busyLocks;
  private @Nullable Instant lockRetryAt;
  private @Nullable String acquiredLock;

  ToyPlanner(ToyProtocol protocol, ToyTransition transition, Map<String, TxId> busyLocks) {
    this.protocol = protocol;
    this.transition = transition;
    this.busyLocks = busyLocks;
  }

  Transition<ToyState> advance() {
    if (transition.state().done() == null) {
      checkDeadline();
      Boolean forward = transition.state().forward();
      if (forward == null) {
        tryAll();
        forward = transition.state().forward();
      }
      if (forward != null && transition.state().done() == null) {
        if (forward) {
          confirmAll();
        } else {
          undoAll();
        }
      }
    }
    ToyState state = transition.state();
    boolean stuck = state.done() == null && isStuck();
    if (stuck && !state.parked()) {
      transition.answer(ToyProtocol.outcome(state, Outcome.Direction.UNDECIDED));
    }
    return transition.finish(stuck || state.done() != null ? null : wakeAt(), stuck, acquiredLock);
  }

  private void checkDeadline() {
    Instant at = deadlineAt();
    if (at != null && !transition.now().isBefore(at)) {
      transition.decide(false);
    }
  }

  /**
   * Returns when the transaction times out, or {@code null} if it has no deadline or can no longer
   * abort.
   */
  private @Nullable Instant deadlineAt() {
    Duration within = protocol.deadline();
    return within == null || transition.state().forward() != null || isPastPivot()
        ? null
        : transition.state().startedAt().plus(within);
  }

  /** Returns whether the pivot has taken effect, or may have. */
  boolean isPastPivot() {
    String pivot = protocol.pivot();
    return pivot != null
        && !protocol.has(Flaw.UNDONE_PAST_NO_RETURN)
        && (isReady(pivot) || transition.state().is(pivot, Status.DONE));
  }

  private boolean isReady(String branch) {
    return transition.state().is(branch, Status.NEW)
        && protocol.after().getOrDefault(branch, Set.of()).stream()
            .allMatch(earlier -> transition.state().is(earlier, Status.DONE));
  }

  private void tryAll() {
    if (!hasLock()) {
      return;
    }
    int done = 0;
    for (String branch : protocol.after().keySet()) {
      if (transition.state().is(branch, Status.DONE)) {
        done++;
      } else if ((isReady(branch) || protocol.has(Flaw.STARTS_TOO_EARLY)) && mayCall(branch)) {
        transition.call(branch, Phase.TRY);
      }
    }
    boolean enough =
        done == protocol.after().size() || protocol.has(Flaw.DECIDES_TOO_EARLY) && done > 0;
    if (enough && protocol.twoPhase()) {
      transition.decide(true);
    } else if (enough) {
      end(true);
    }
  }

  private boolean hasLock() {
    String lock = protocol.lock();
    if (lock == null || transition.state().locked()) {
      return true;
    }
    if (busyLocks.containsKey(lock)) {
      lockRetryAt = transition.now().plus(LOCK_BACKOFF);
      return false;
    }
    acquiredLock = lock;
    transition.addFact("locked");
    return true;
  }

  private void confirmAll() {
    boolean left = false;
    for (String branch : protocol.after().keySet()) {
      if (!transition.state().is(branch, Status.CONFIRMED)) {
        left = true;
        if (!transition.state().is(branch, Status.CONFLICT) && mayCall(branch)) {
          transition.call(branch, Phase.CONFIRM);
        }
      }
    }
    if (!left) {
      end(true);
    }
  }

  private void undoAll() {
    List<String> order = new ArrayList<>(protocol.after().keySet());
    if (!protocol.has(Flaw.UNDONE_IN_ORDER)) {
      Collections.reverse(order);
    }
    boolean left = false;
    for (String branch : order) {
      if (!isSettled(branch)) {
        if (!transition.state().is(branch, Status.CONFLICT)
            && mayUndo(branch, left)
            && mayCall(branch)) {
          transition.call(branch, Phase.CANCEL);
        }
        left = true;
      }
    }
    if (!left) {
      end(false);
    }
  }

  /** Two-phase branches are cancelled in parallel, and saga steps one at a time. */
  private boolean mayUndo(String branch, boolean othersLeft) {
    return protocol.twoPhase() || !othersLeft;
  }

  private boolean isSettled(String branch) {
    ToyState state = transition.state();
    return state.is(branch, Status.CANCELLED)
        || protocol.has(Flaw.ENDS_WITHOUT_UNDOING)
        || protocol.has(Flaw.REFUSED_NOT_CANCELLED) && state.is(branch, Status.REFUSED)
        || protocol.has(Flaw.UNKNOWN_NOT_UNDONE) && state.is(branch, Status.NEW);
  }

  private void end(boolean done) {
    transition.addFact("end " + done);
    transition.answer(ToyProtocol.outcome(transition.state(), Outcome.Direction.UNDECIDED));
  }

  /**
   * Returns whether the branch may be called now. After the decision, a TRY in flight is ignored.
   */
  private boolean mayCall(String branch) {
    var inFlight = transition.state().inFlight().get(branch);
    if (inFlight != null
        && (transition.state().forward() == null || inFlight.ref().phase() != Phase.TRY)) {
      return false;
    }
    Instant retryAt = transition.state().step(branch).retryAt();
    return retryAt == null || !retryAt.isAfter(transition.now());
  }

  private @Nullable Instant wakeAt() {
    Instant earliest = deadlineAt();
    for (var step : transition.state().steps().entrySet()) {
      Instant retryAt = step.getValue().retryAt();
      if (retryAt != null && !transition.state().inFlight().containsKey(step.getKey())) {
        earliest = earlier(earliest, retryAt);
      }
    }
    Instant locked = lockRetryAt;
    return locked == null ? earliest : earlier(earliest, locked);
  }

  private static Instant earlier(@Nullable Instant a, Instant b) {
    return a == null || b.isBefore(a) ? b : a;
  }

  private boolean isStuck() {
    return !transition.state().namesOf(Status.CONFLICT).isEmpty()
        && transition.state().inFlight().isEmpty()
        && transition.state().steps().values().stream().allMatch(step -> step.retryAt() == null);
  }
}
