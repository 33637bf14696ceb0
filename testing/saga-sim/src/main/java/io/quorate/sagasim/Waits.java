package io.quorate.sagasim;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.tx.console.TimelineEvent;
import io.quorate.core.internal.tx.console.TimelineEvent.EventType;
import io.quorate.sagasim.log.SimLog;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Checks timers, signal timeouts, reply timeouts and deadlines against the database's clock. */
final class Waits {
  private Waits() {}

  /** Describes how an event that was just committed starts too short a wait or ends one early. */
  static Optional<String> findEarly(
      TimelineEvent event,
      List<TimelineEvent> before,
      Scenario scenario,
      String items,
      EventLoop events,
      Replica writer) {
    String step = Release.baseName(event.step());
    Instant pickup =
        requireNonNull((before.isEmpty() ? event : before.getFirst()).at())
            .plus(Release.PICKUP_AFTER_START);
    if (startsWait(event) && step.equals("pickup")) {
      return pickup.equals(event.until())
          ? Optional.empty()
          : Optional.of("the pickup timer has the wrong due time; it should be " + pickup);
    }
    if (startsWait(event) && !writer.mayHaveReadStaleClock()) {
      Instant earliest =
          events.eventStart().plus(length(step, scenario, items)).minus(SimLog.CLOCK_LAG_MAX);
      return Optional.ofNullable(event.until())
          .filter(earliest::isAfter)
          .map(until -> "the wait is too short by " + Duration.between(until, earliest));
    }
    if (!endsWait(event) || (event.type() == EventType.DONE && !scenario.hasWaits())) {
      return Optional.empty();
    }
    return before.reversed().stream()
        .filter(start -> setsEnd(start) && Release.baseName(start.step()).equals(step))
        .findFirst()
        .map(TimelineEvent::until)
        .or(() -> step.equals("pickup") ? Optional.of(pickup) : Optional.empty())
        .filter(events.world.now()::isBefore)
        .map(until -> "the wait ended early by " + Duration.between(events.world.now(), until));
  }

  static boolean setsEnd(TimelineEvent event) {
    return startsWait(event) || event.type() == EventType.MOVE_TIMER;
  }

  private static boolean startsWait(TimelineEvent event) {
    return event.type() == EventType.WAITING || event.type() == EventType.STARTED;
  }

  private static boolean endsWait(TimelineEvent event) {
    return switch (event.type()) {
      case TIMED_OUT -> true;
      case DONE -> event.step().equals("cooling") || event.step().equals("pickup");
      case FAILED -> event.detail().startsWith("no reply within");
      case ROLLBACK -> event.detail().startsWith("deadline");
      default -> false;
    };
  }

  private static Duration length(String step, Scenario scenario, String items) {
    return switch (step) {
      case "" -> scenario.deadline();
      case "cooling" -> Release.COOLING;
      case "approval" -> Release.approvalTimeout(scenario, items);
      case Offer.STEP -> Offer.validity(scenario);
      case "charge" -> Release.REPLY_TIMEOUT;
      default -> scenario.signalTimeout();
    };
  }
}
