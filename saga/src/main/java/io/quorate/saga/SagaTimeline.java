package io.quorate.saga;

import io.quorate.core.internal.Internal;
import io.quorate.core.internal.tx.console.Timeline;
import io.quorate.core.internal.tx.console.Timeline.State;
import io.quorate.core.internal.tx.console.TimelineEvent;
import io.quorate.core.internal.tx.console.TimelineEvent.EventType;
import io.quorate.core.internal.tx.console.TimelineReader;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Derives a saga's timeline from its records, without its definition.
 *
 * @hidden
 */
@Internal
public final class SagaTimeline implements TimelineReader {
  /** Called by the service loader. */
  public SagaTimeline() {}

  @Override
  public boolean reads(String family) {
    return family.equals(SagaDefinition.FAMILY);
  }

  @Override
  public Timeline read(List<LogRecord> records) throws UnreadableHistoryException {
    SagaLedger ledger = SagaHistory.read(records).ledger();
    List<TimelineEvent> events = new ArrayList<>();
    for (LogRecord record : records) {
      List<Instant> time = new ArrayList<>();
      for (SagaFact fact :
          record.seq() == 0
              ? SagaHistory.firstFacts(record)
              : FactCodec.decode(record.body(), 0, time::add)) {
        if (fact instanceof SagaFact.Began began) {
          time.add(began.startedAt());
        } else if (fact instanceof SagaFact.CancelledBy) {
          events.removeLast(); // Its event replaces that of the decision.
        }
        Optional.ofNullable(event(fact, ledger))
            .map(event -> event.at() != null || time.isEmpty() ? event : event.at(time.getFirst()))
            .ifPresent(events::add);
      }
    }

    // A rollback also records skipped steps as undone, although it calls nothing for them.
    events.removeIf(
        event -> event.type() == EventType.UNDONE && ledger.flow(event.step()).isSkipped());
    SagaGraph graph = new SagaGraph(ledger);
    return new Timeline(
        ledger.version(),
        course(ledger),
        Objects.requireNonNullElse(ledger.undoing(), ""),
        graph.canCancel(),
        graph.nodes(),
        events);
  }

  private static State course(SagaLedger ledger) {
    if (ledger.abandoned() != null) {
      return State.ABANDONED;
    }
    if (ledger.ended() == null) {
      return ledger.forward() ? State.RUNNING : State.UNDOING;
    }
    return ledger.forward() ? State.DONE : State.UNDONE;
  }

  /** Returns the completion of a step, whose detail is the winner if the step is a choice. */
  private static TimelineEvent done(String step, byte[] result, SagaLedger ledger) {
    String winner = ledger.flow(step).choice() == null ? null : Choice.winnerOf(result);
    return TimelineEvent.of(EventType.DONE, step, Objects.requireNonNullElse(winner, ""))
        .payload(result);
  }

  private static @Nullable TimelineEvent event(SagaFact fact, SagaLedger ledger) {
    return switch (fact) {
      case SagaFact.Began began ->
          TimelineEvent.of(EventType.STARTED, "")
              .at(began.startedAt())
              .until(began.deadline())
              .payload(began.input());
      case SagaFact.Traced traced -> null;
      case SagaFact.Locked(String step) -> TimelineEvent.of(EventType.LOCKED, step);
      case SagaFact.Tried tried when QueuedMark.includes(tried) -> null;
      case SagaFact.Tried(String step, Phase phase, int attempt, Instant next, String cause) ->
          TimelineEvent.tried(step, phase, attempt, next, cause);
      case SagaFact.Done(String step, byte[] result) -> done(step, result, ledger);
      case SagaFact.Refused(String step, String reason) ->
          TimelineEvent.of(EventType.REFUSED, step, reason);
      case SagaFact.Decided decided -> TimelineEvent.of(EventType.ROLLBACK, "", decided.why());
      case SagaFact.CancelledBy(String by) ->
          TimelineEvent.cancelled(Objects.requireNonNull(ledger.undoing()), by);
      case SagaFact.Undone(String step) -> TimelineEvent.of(EventType.UNDONE, step);
      case SagaFact.Parked(String step, Phase phase, int attempts, String why) ->
          TimelineEvent.of(EventType.PARKED, step, why).in(phase, attempts);
      case SagaFact.Conflicted(String step, Phase phase, String what) ->
          TimelineEvent.of(EventType.CONFLICT, step, what).in(phase, 0);
      case SagaFact.Resolved(Resolution resolution, Instant at) ->
          TimelineEvent.resolved(resolution, at);
      case SagaFact.Migrated migrated ->
          TimelineEvent.of(EventType.MIGRATED, "", "v" + migrated.from() + " → v" + migrated.to())
              .payload(migrated.input());
      case SagaFact.Resumed() -> TimelineEvent.of(EventType.RECOVERED, "");
      case SagaFact.Ended(boolean done) ->
          TimelineEvent.of(done ? EventType.ENDED_DONE : EventType.ENDED_UNDONE, "");
      case SagaFact.Selected(String step, boolean runs) ->
          runs ? null : TimelineEvent.of(EventType.SKIPPED, step);
      case SagaFact.Waiting(String step, Instant until) ->
          TimelineEvent.of(EventType.WAITING, step).until(until);
      case SagaFact.Signaled signal ->
          TimelineEvent.of(EventType.SIGNAL, signal.step(), signal.why())
              .by(signal.by())
              .at(signal.at())
              .payload(signal.value());
      case SagaFact.TimedOut(String step) -> TimelineEvent.of(EventType.TIMED_OUT, step);
      case SagaFact.Items list ->
          TimelineEvent.of(EventType.ITEMS, list.step(), String.valueOf(list.items().size()));
      case SagaFact.TimerMoved moved ->
          TimelineEvent.of(EventType.MOVE_TIMER, moved.step(), moved.why())
              .by(moved.by())
              .until(moved.until());
      case SagaFact.Abandoned(String by, String why, Instant at) ->
          TimelineEvent.of(EventType.ABANDON, "", why).by(by).at(at);
      case SagaFact.Expanded shownAsItems -> null;
      case SagaFact.Choosing shownAsWaiting -> null;
      case SagaFact.Applied partOfDone -> null;
      case SagaFact.KeysInDoubt partOfTheAttempt -> null;
      case SagaFact.Due partOfTheCall -> null;
      case SagaFact.KeyUsed partOfTheCall -> null;
      case SagaFact.Replied neverStored -> null;
    };
  }
}
