package io.quorate.sagasim;

import io.quorate.core.internal.tx.console.Timeline.State;
import io.quorate.core.internal.tx.console.TimelineEvent;
import io.quorate.core.internal.tx.console.TimelineEvent.EventType;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Compares the signals in the history of one saga with the responses that their senders got. */
final class SignalChecker {
  /**
   * One attempt to send a signal. {@code losses} counts the failovers that had lost records of the
   * saga before the attempt.
   */
  record Signal(String step, Payload value, int losses) {}

  /**
   * The deadline for delivering an accepted signal. It allows several redeliveries, and is far
   * shorter than the longest signal timeout.
   */
  private static final Duration DELIVERY_MAX = Duration.ofSeconds(60);

  private final SagaChecker saga;
  private final EventLoop events;
  private final Scenario scenario;
  private final Map<Signal, Instant> accepted = new LinkedHashMap<>();
  private final List<Signal> sent = new ArrayList<>();
  private final List<Signal> refused = new ArrayList<>();
  private int losses;

  SignalChecker(Simulation sim, SagaChecker saga) {
    this.saga = saga;
    events = sim.events;
    scenario = sim.scenario;
  }

  Signal newSignal(String step, Payload value) {
    sent.add(new Signal(step, value, losses));
    return sent.getLast();
  }

  void onSignalResult(Signal signal, boolean isAccepted) {
    if (signal.losses() < losses) {
      return;
    }
    if (isAccepted) {
      accepted.put(signal, events.world.now());
    } else {
      refused.add(signal);
    }
    check();
  }

  /** Forgets the responses, because a failover may have lost their signals. */
  void onRecordsLost() {
    losses++;
    accepted.clear();
    refused.clear();
  }

  /** Returns whether an accepted signal is still on its way. */
  boolean hasOutstanding() {
    return accepted.keySet().stream().anyMatch(this::isOutstanding);
  }

  /** The log and the responses to the senders must name the same winner. */
  private void checkChoice() {
    Set<Payload> winners = new LinkedHashSet<>(valuesOf(Offer.STEP));
    boolean hasExpired = saga.find(EventType.TIMED_OUT, Offer.STEP).findAny().isPresent();
    saga.require(
        hasExpired == winners.contains(Offer.EXPIRED)
            && saga.find(EventType.DONE, Offer.STEP).count() <= 1,
        Invariant.ONE_WINNER,
        "the choice completed twice, or its timeout disagrees with its winners: " + winners);
    for (Payload winner : winners) {
      Predicate<Signal> isWinner = signal -> signal.value().equals(winner);
      saga.require(
          winner.equals(Offer.EXPIRED)
              || (sent.stream().anyMatch(isWinner) && refused.stream().noneMatch(isWinner)),
          Invariant.ONE_WINNER,
          "signal " + winner + " won the choice, but was refused or never sent");
    }
    if (winners.stream().noneMatch(this::wasSentBeforeLoss)) {
      accepted.keySet().stream()
          .filter(signal -> signal.step().equals(Offer.STEP))
          .forEach(signal -> winners.add(signal.value()));
    }
    saga.require(
        winners.size() <= 1, Invariant.ONE_WINNER, "the choice has several winners: " + winners);
  }

  void check() {
    if (scenario.hasWaits()) {
      checkChoice();
    }
    for (Signal signal : refused) {
      saga.require(
          !valuesOf(signal.step()).contains(signal.value()),
          Invariant.REFUSED_SIGNAL,
          "signal " + signal.value() + " was refused, but took effect");
    }
    for (Signal signal : accepted.keySet()) {
      List<Payload> values = valuesOf(signal.step());
      saga.require(
          values.stream()
              .allMatch(value -> value.equals(signal.value()) || wasSentBeforeLoss(value)),
          Invariant.ACCEPTED_SIGNAL,
          "signal " + signal.value() + " was accepted, but its step recorded the values " + values);
      saga.require(
          // An operator can restart a wait that has timed out, which then takes a signal again.
          saga.find(EventType.TIMED_OUT, signal.step()).count()
              <= saga.find(EventType.RETRY, signal.step()).count(),
          Invariant.ACCEPTED_SIGNAL,
          "signal " + signal.value() + " was accepted, but its step timed out");
    }
  }

  /**
   * Returns whether the value was sent before a failover that lost records. Such a signal may still
   * be delivered, although the log has lost it and has accepted another value for the step.
   */
  private boolean wasSentBeforeLoss(Payload value) {
    return sent.stream()
        .anyMatch(signal -> signal.losses() < losses && signal.value().equals(value));
  }

  /** Checks that signals arrive while all replicas are healthy and can read them. */
  void checkDeliveries(Instant healthySince) {
    Instant overdue = events.world.now().minus(DELIVERY_MAX);
    if (healthySince.isBefore(overdue)) {
      accepted.forEach((signal, at) -> {
        if (at.isBefore(overdue) && isOutstanding(signal)) {
          saga.require(
              false,
              Invariant.ACCEPTED_SIGNAL,
              "signal " + signal.value() + " was accepted, but is not delivered");
        }
      });
    }
  }

  /**
   * Returns whether a signal still has to be delivered. It does not if the saga is rolling back, or
   * if its version lacks the step.
   */
  private boolean isOutstanding(Signal signal) {
    return saga.timeline().course() == State.RUNNING
        && saga.timeline().nodes().stream()
            .filter(node -> Release.baseName(node.name()).equals(signal.step()))
            .anyMatch(node -> node.state() == State.PARKED || valuesOf(signal.step()).isEmpty());
  }

  private List<Payload> valuesOf(String step) {
    return Stream.concat(saga.find(EventType.SIGNAL, step), saga.find(EventType.DONE, step))
        .map(TimelineEvent::payload)
        .map(step.equals(Offer.STEP) ? Offer::decode : Payload::decode)
        .toList();
  }
}
