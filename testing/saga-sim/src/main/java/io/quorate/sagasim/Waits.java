package io.quorate.sagasim;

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
      EventLoop events,
      Replica writer) {
    String step = Release.baseName(event.step());
    if (startsWait(event) && !writer.mayHaveReadStaleClock()) {
      Instant earliest =
          events.eventStart().plus(length(step, scenario)).minus(SimLog.CLOCK_LAG_MAX);
      return Optional.ofNullable(event.until())
          .filter(earliest::isAfter)
          .map(until -> "the wait is too short by " + Duration.between(until, earliest));
    }
    if (!endsWait(event)) {
      return Optional.empty();
    }
    return before.reversed().stream()
        .filter(start -> startsWait(start) && Release.baseName(start.step()).equals(step))
        .findFirst()
        .map(TimelineEvent::until)
        .filter(events.world.now()::isBefore)
        .map(until -> "the wait ended early by " + Duration.between(events.world.now(), until));
  }

  private static boolean startsWait(TimelineEvent event) {
    return event.type() == EventType.WAITING || event.type() == EventType.STARTED;
  }

  private static boolean endsWait(TimelineEvent event) {
    return switch (event.type()) {
      case TIMED_OUT -> true;
      case DONE -> event.step().equals("cooling");
      case FAILED -> event.detail().startsWith("no reply within");
      case ROLLBACK -> event.detail().startsWith("deadline");
      default -> false;
    };
  }

  private static Duration length(String step, Scenario scenario) {
    return switch (step) {
      case "" -> scenario.deadline();
      case "cooling" -> Release.COOLING;
      case "charge" -> Release.REPLY_TIMEOUT;
      default -> scenario.signalTimeout();
    };
  }
}
