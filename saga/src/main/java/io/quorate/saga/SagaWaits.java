package io.quorate.saga;

import io.quorate.core.internal.tx.call.CallbackFailures;
import io.quorate.core.internal.tx.call.Causes.Mark;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.RequestRefusedException;
import io.quorate.core.tx.machine.Resolution;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Starts and completes the steps that call no participant: timers, signals and list ends.
 *
 * <p>A wait for a signal that times out is parked if its step is retriable and has no fallback, or
 * if its choice no longer has the expiring option. An expired wait can be moved only if it is
 * parked. When an operator moves the timer of a choice, the option that was to expire first still
 * decides. If a timeout passes during the move, signals may stay refused.
 */
final class SagaWaits<I> {

  private static final Duration PROBE_BACKOFF = Duration.ofMillis(500);

  private final SagaTransitionBuilder<I> builder;
  private final SagaPlan<I> plan;

  SagaWaits(SagaTransitionBuilder<I> builder, SagaPlan<I> plan) {
    this.builder = builder;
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
    StepFlow flow = builder.state().ledger().flow(name);
    byte[] signal = flow.signal();
    Instant until = flow.until();
    if (signal != null && step.role() == StepRole.AWAIT) {
      complete(name, signal);
    } else if ((until != null || begin(step)) && plan.isReady(name)) {
      if (step.role() != StepRole.AWAIT) {
        complete(name, new byte[0]);
      } else if (probes) {
        builder.probe(name, step.timeout());
      } else {
        timeOut(step);
      }
    }
  }

  /** Records the end of the step's wait; returns false if the step was parked instead. */
  private boolean begin(Step<I, ?> step) {
    String name = step.name();
    WaitEnd.Expiry expiry;
    Instant until;
    try {
      expiry =
          step.expiry(
              builder.state().contextOf(name), builder.state().requireInput(), builder.now());
      until = requireInRange("time", expiry.at(), builder.now());
    } catch (Throwable failed) {
      builder.park(
          name, Phase.TRY, 0, Mark.NO_END_TIME.with(CallbackFailures.printable(failed).toString()));
      return false;
    }
    Choice choice = step.choice();
    if (choice != null) {
      builder.note(new SagaFact.Choosing(name, choice.signals(), expiry.option()));
    }
    if (until.isAfter(builder.now()) || step.role() == StepRole.AWAIT) {
      builder.note(new SagaFact.Waiting(name, until));
    }
    return true;
  }

  /** Rejects an end time that is too far ahead, and replaces one in the past with the present. */
  static Instant requireInRange(String field, Instant until, Instant now) {
    if (until.isAfter(now.plus(Step.DURABLE_WAIT_MAX))) {
      throw new IllegalArgumentException(
          "%s: %s (expected: at most 3650 days ahead)".formatted(field, until));
    }
    return until.isBefore(now) ? now : until;
  }

  /**
   * Returns whether a step was parked before its wait began, so that it still accepts its signal.
   */
  static boolean lacksEndTime(StepState step) {
    return step.is(StepState.Status.PARKED) && Mark.NO_END_TIME.isOn(step.detail());
  }

  /** Applies an operator's request, and returns whether it changed the saga. */
  boolean move(SagaFact.TimerMoved request) {
    SagaState<I> state = builder.state();
    String name = state.currentName(request.step());
    if (state.ledger().ended() == null && isParkedAfterTimeout(name)) {
      // A retry would compute the same end time again, which may be a fixed date in the past.
      new SagaResolution<>(builder, plan)
          .apply(new Resolution(name, Resolution.Action.RETRY, request.by(), request.why()));
      builder.note(new SagaFact.TimerMoved(name, request.until(), request.by(), request.why()));
      return true;
    }
    Instant until = state.ledger().ended() == null ? state.ledger().flow(name).until() : null;
    // An expired wait for a signal cannot be extended, because its timeout may already be stored
    // permanently in the signal's write-once slot.
    if (until == null
        || (state.definitionOf(name).role() == StepRole.AWAIT && !until.isAfter(builder.now()))) {
      throw new RequestRefusedException(
          "saga %s: step %.80s is not waiting; a timer can be moved only after its wait has begun and before it expires"
              .formatted(builder.tx(), name));
    }
    if (until.equals(request.until())) {
      return false;
    }
    builder.note(new SagaFact.TimerMoved(name, request.until(), request.by(), request.why()));
    return true;
  }

  /**
   * Skips the parked waits that a migration has retired: they have no effect, and nothing depends
   * on them.
   */
  void dropRetired() {
    for (Step<I, ?> step : builder.state().retired().values()) {
      if (!step.role().hasEffect()
          && builder.state().step(step.name()).is(StepState.Status.PARKED)) {
        builder.note(new SagaFact.Selected(step.name(), false));
      }
    }
  }

  /** Applies the result of {@link SignalPort#closeSlot}. */
  void onProbed(Step<I, ?> step, Verdict verdict) {
    builder.stopAwaitingCall(step.name());
    if (!builder.state().ledger().forward()) {
      return;
    }
    switch (verdict) {
      case Verdict.Ok(byte[] request) -> {
        try {
          new SagaRequests<>(builder, plan, true).apply(request);
        } catch (RequestRefusedException undecodable) {
          builder.park(
              step.name(),
              Phase.TRY,
              0,
              Mark.UNREADABLE_SIGNAL.with(String.valueOf(undecodable.getMessage())));
        }
      }
      case Verdict.No closed -> timeOut(step);
      default -> builder.pollAt(step.name(), builder.now().plus(PROBE_BACKOFF));
    }
  }

  private void complete(String step, byte[] result) {
    builder.stopAwaitingCall(step);
    builder.note(new SagaFact.Done(step, result));
  }

  private void timeOut(Step<I, ?> step) {
    String name = step.name();
    String reason =
        Mark.TIMED_OUT.with(String.valueOf(builder.state().ledger().flow(name).until()));
    builder.note(new SagaFact.TimedOut(name));
    Choice choice = step.choice();
    byte[] fallback = step.fallback();
    if (choice != null) {
      Optional<String> option = choice.expiring(builder.state().ledger().flow(name).choice());
      if (option.isEmpty()) {
        builder.park(
            name,
            Phase.TRY,
            1,
            reason + ", and the option that was to expire then is no longer in the definition");
        return;
      }
      fallback = choice.resultAtExpiry(option.get());
    }
    if (fallback != null) {
      complete(name, fallback);
    } else if (step.kind() == StepKind.RETRIABLE) {
      builder.park(name, Phase.TRY, 1, reason);
    } else {
      builder.note(new SagaFact.Refused(name, reason));
      plan.decide(name + " " + reason);
    }
  }

  private boolean isParkedAfterTimeout(String name) {
    StepState step = builder.state().step(name);
    return step.is(StepState.Status.PARKED) && Mark.TIMED_OUT.isOn(step.detail());
  }
}
