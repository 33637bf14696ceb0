package io.quorate.saga.scripts;

import java.time.Duration;

/**
 * A time in which every request has the same event, and lookups fail unless that is a 429. Each
 * outlasts the retry window, and the long ones also the default hour of retries.
 */
enum Outage {
  NONE(Event.WORKS, 0),
  UNREACHABLE_FOR_MINUTES(Event.UNREACHABLE, 10),
  UNREACHABLE_FOR_HOURS(Event.UNREACHABLE, 120),
  FAILING_FOR_MINUTES(Event.WORK_FAILS, 10),
  BUSY_FOR_MINUTES(Event.BUSY, 10),
  BUSY_FOR_HOURS(Event.BUSY, 120);

  private final Event event;
  private final int minutes;

  Outage(Event event, int minutes) {
    this.event = event;
    this.minutes = minutes;
  }

  Event event() {
    return event;
  }

  Duration length() {
    return Duration.ofMinutes(minutes);
  }
}
