package io.quorate.core.internal.tx.console;

import io.quorate.core.internal.tx.protocol.AuditText;
import io.quorate.core.internal.tx.protocol.CrashCount;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.machine.Resolution;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One entry of a {@link Timeline}.
 *
 * @param step the step or branch; empty if the event concerns the whole transaction
 * @param attempt the number of the attempt; 0 if it does not apply
 * @param detail an error or a reason; may be empty
 * @param by the operator's name; empty for other events
 * @param at the time of the event, if its record stores one
 * @param until the end of the wait or backoff that the event starts
 * @param payload the application's data; may be empty
 */
public record TimelineEvent(
    EventType type,
    String step,
    @Nullable Phase phase,
    int attempt,
    String detail,
    String by,
    @Nullable Instant at,
    @Nullable Instant until,
    byte[] payload) {

  /** The kinds of event. Resolutions have the names of their actions. */
  public enum EventType {
    STARTED,
    ADDED,
    STAGED,
    LOCKED,
    FAILED,
    RECOVERED,
    DONE,
    REFUSED,
    HELD,
    COMMIT,
    ROLLBACK,
    CONFIRMED,
    UNDONE,
    PARKED,
    CONFLICT,
    MIGRATED,
    SKIPPED,
    WAITING,
    SIGNAL,
    TIMED_OUT,
    ITEMS,
    RETRY,
    TAKE_AS_DONE,
    TAKE_AS_UNDONE,
    UNDO,
    ENDED_DONE,
    ENDED_UNDONE,
    MOVE_TIMER,
    ABANDON
  }

  /** Returns an event without details. */
  public static TimelineEvent of(EventType type, String step) {
    return of(type, step, "");
  }

  /** Returns an event with an error or a reason. */
  public static TimelineEvent of(EventType type, String step, String detail) {
    return new TimelineEvent(type, step, null, 0, detail, "", null, null, new byte[0]);
  }

  /** Returns the event of a retry record, which may also be a marker of {@code CrashCount}. */
  public static TimelineEvent tried(
      String step, Phase phase, int attempt, Instant next, String cause) {
    return CrashCount.isForced(cause)
        ? of(EventType.RECOVERED, step, cause)
        : of(EventType.FAILED, step, cause).in(phase, attempt).until(next);
  }

  /** Returns the event of an operator's decision. */
  public static TimelineEvent resolved(Resolution resolution, Instant at) {
    return of(EventType.valueOf(resolution.action().name()), resolution.branch(), resolution.why())
        .by(resolution.by())
        .at(at);
  }

  /** Returns the event of a rollback that an operator has requested, with the name set apart. */
  public static TimelineEvent cancelled(String why, String by) {
    String signature = AuditText.signature(by);
    int end = why.length() - (why.endsWith(signature) ? signature.length() : 0);
    return of(EventType.ROLLBACK, "", why.substring(0, end)).by(by);
  }

  /** Returns a copy with this phase and attempt. */
  public TimelineEvent in(Phase phase, int attempt) {
    return new TimelineEvent(type, step, phase, attempt, detail, by, at, until, payload);
  }

  /** Returns a copy with this operator. */
  public TimelineEvent by(String by) {
    return new TimelineEvent(type, step, phase, attempt, detail, by, at, until, payload);
  }

  /** Returns a copy with this time. */
  public TimelineEvent at(Instant at) {
    return new TimelineEvent(type, step, phase, attempt, detail, by, at, until, payload);
  }

  /** Returns a copy with this end of its wait. */
  public TimelineEvent until(@Nullable Instant until) {
    return new TimelineEvent(type, step, phase, attempt, detail, by, at, until, payload);
  }

  /** Returns a copy with this payload. */
  public TimelineEvent payload(byte[] payload) {
    return new TimelineEvent(type, step, phase, attempt, detail, by, at, until, payload);
  }
}
