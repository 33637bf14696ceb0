package io.quorate.saga;

import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.RequestRefusedException;
import java.time.Duration;
import java.time.Instant;

/** Starts and completes the steps that call no participant: timers, signals and list ends. */
final class SagaWaits<I> {

  /** Starts the stored reason for parking a wait that continues when its signal is delivered. */
  static final String UNREADABLE_SIGNAL = "waiting for a release that can read the signal: ";

  private static final Duration PROBE_BACKOFF = Duration.ofMillis(500);

  private final SagaTransitionBuilder<I> turn;
  private final SagaPlan<I> plan;

  SagaWaits(SagaTransitionBuilder<I> turn, SagaPlan<I> plan) {
    this.turn = turn;
    this.plan = plan;
  }

  /**
   * Continues an unfinished step whose prerequisites are done.
   *
   * @param probes whether a signal may be committed but not yet delivered, so that a timeout must
   *     first be confirmed by {@link SignalPort#closeSlot}
   */
  void advance(Step<I, ?> step, boolean probes) {
    String name = step.name();
    StepFlow flow = turn.state().ledger().flow(name);
    byte[] signal = flow.signal();
    Instant until = flow.until();
    if (signal != null && step.role() == StepRole.AWAIT) {
      complete(name, signal);
    } else if (until == null && !step.waitTime().isZero()) {
      turn.note(new SagaFact.Waiting(name, turn.now().plus(step.waitTime())));
    } else if (plan.isReady(name)) {
      if (step.role() != StepRole.AWAIT) {
        complete(name, new byte[0]);
      } else if (probes) {
        turn.probe(name, step.timeout());
      } else {
        timeOut(step);
      }
    }
  }

  /** Applies the result of {@link SignalPort#closeSlot}. */
  void onProbed(Step<I, ?> step, Verdict verdict) {
    turn.forget(step.name());
    if (!turn.state().ledger().forward()) {
      return;
    }
    switch (verdict) {
      case Verdict.Ok(byte[] request) -> {
        try {
          boolean unused = new SagaRequests<>(turn, plan, true).take(request);
        } catch (RequestRefusedException undecodable) {
          turn.park(step.name(), Phase.TRY, 0, UNREADABLE_SIGNAL + undecodable.getMessage());
        }
      }
      case Verdict.No closed -> timeOut(step);
      default -> turn.pollAt(step.name(), turn.now().plus(PROBE_BACKOFF));
    }
  }

  private void complete(String step, byte[] result) {
    turn.forget(step);
    turn.note(new SagaFact.Done(step, result));
  }

  private void timeOut(Step<I, ?> step) {
    String name = step.name();
    String reason = "timed out: no signal by " + turn.state().ledger().flow(name).until();
    turn.note(new SagaFact.TimedOut(name));
    byte[] fallback = step.fallback();
    if (fallback != null) {
      complete(name, fallback);
    } else if (step.kind() == StepKind.RETRIABLE) {
      turn.park(name, Phase.TRY, 1, reason);
    } else {
      turn.note(new SagaFact.Refused(name, reason));
      plan.decide(name + " " + reason);
    }
  }
}
