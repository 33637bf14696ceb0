package io.quorate.saga.scripts;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.Effect;
import io.quorate.core.tx.machine.Input;
import io.quorate.core.tx.machine.Recovery;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.ResolutionRefusedException;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.machine.Transition;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs a production protocol with one branch, without threads and on a virtual clock. */
final class VirtualCoordinator<S> {
  static final String BRANCH = "pay";
  static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private final TransactionProtocol<S> protocol;
  private final List<LogRecord> history = new ArrayList<>();
  private Instant now = START;
  private Epoch epoch = new Epoch("node", 1);
  private S state;
  private Call call;
  private Instant wakeAt;

  VirtualCoordinator(TransactionProtocol<S> protocol, byte[] input) {
    this.protocol = protocol;
    apply(protocol.begin(new TxId("order-1"), input, epoch, now, Map.of()));
  }

  Instant now() {
    return now;
  }

  /** Returns the call in flight, or {@code null}. */
  Call call() {
    return call;
  }

  /** Returns when the timer is due, or {@code null} if there is none. */
  Instant wakeAt() {
    return wakeAt;
  }

  boolean hasEnded() {
    return history.getLast().kind() == LogRecord.Kind.END;
  }

  boolean hasUnforcedRecord() {
    return history.getLast().force() == LogRecord.Force.LAZY;
  }

  /** Returns whether the log has the time of the next call, so that memory need not. */
  boolean canEvict() {
    return call == null && wakeAt != null && wakeAt.equals(history.getLast().due());
  }

  Outcome<?> outcome() {
    return protocol.standing(state).outcome();
  }

  /** Runs the application's code for the call, which stays in flight. */
  Verdict perform() {
    return protocol.perform(state, call);
  }

  void reply(Verdict verdict) {
    Call returned = call;
    call = null;
    step(new Input.Reply(returned, verdict, now));
  }

  /** Moves the clock, and fires the timer if it is due. */
  void advanceTo(Instant time) {
    now = time;
    if (wakeAt != null && !wakeAt.isAfter(now)) {
      step(new Input.Tick(now));
    }
  }

  void cancel() {
    step(new Input.Cancel("by the customer", now));
  }

  /** Applies an operator's {@code RETRY}, unless the protocol rejects it. */
  void retry() {
    try {
      step(new Input.Resolve(new Resolution(BRANCH, Resolution.Action.RETRY, "ann", "-"), now));
    } catch (ResolutionRefusedException needsNoDecision) {
      // Nothing has changed.
    }
  }

  /** Closes the coordinator, which interrupts its call, and opens another at this time. */
  void restartAt(Instant time) {
    if (call != null) {
      apply(protocol.interrupted(state, call, now));
    }
    now = time;
    recover(/* afterCrash= */ true);
  }

  /** Stops the machine, which loses the records since the last fsync, and recovers. */
  void kill() {
    while (hasUnforcedRecord()) {
      history.removeLast();
    }
    recover(/* afterCrash= */ true);
  }

  /** Drops the transaction from memory, and loads it again. */
  void evict() {
    recover(/* afterCrash= */ false);
  }

  private void recover(boolean afterCrash) {
    call = null;
    wakeAt = null;
    epoch = afterCrash ? new Epoch("node", epoch.number() + 1) : epoch;
    try {
      apply(protocol.recover(new Recovery(history, epoch, now, afterCrash), Map.of()));
    } catch (UnreadableHistoryException unreadable) {
      throw new AssertionError(unreadable);
    }
  }

  private void step(Input input) {
    Transition<S> transition = protocol.step(state, input, Map.of());
    if (transition.next() != state) {
      wakeAt = null;
    }
    apply(transition);
  }

  private void apply(Transition<S> transition) {
    state = transition.next();
    history.addAll(transition.records());
    for (Effect effect : transition.effects()) {
      if (effect instanceof Effect.Start(Call started)) {
        call = started;
      } else if (effect instanceof Effect.WakeAt(Instant at)) {
        wakeAt = at;
      }
    }
  }
}
