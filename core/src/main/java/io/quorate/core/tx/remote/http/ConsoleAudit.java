package io.quorate.core.tx.remote.http;

import io.quorate.core.internal.tx.admin.AdminException;
import io.quorate.core.internal.tx.admin.Command;
import io.quorate.core.internal.tx.console.Timeline;
import io.quorate.core.internal.tx.console.Timeline.Action;
import io.quorate.core.internal.tx.console.Timeline.State;
import io.quorate.core.internal.tx.console.TimelineEvent;
import io.quorate.core.internal.tx.console.TimelineEvent.EventType;
import io.quorate.core.internal.tx.protocol.AuditText;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.runtime.Operator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Runs a command, and fails unless the log has it under the operator's name. A coordinator accepts
 * a late cancellation, and a repeated signal or time, without recording it. The timeline shows
 * that, even for a transaction whose definition only another coordinator has.
 *
 * @param timeline reads the transaction; empty if it is unknown, or has ended and been purged
 */
record ConsoleAudit(Command command, Supplier<Optional<Timeline>> timeline) {
  void run(Operator operator) {
    if (command.action() == Action.CANCEL) {
      cancel(operator);
      return;
    }
    command.run(operator);
    if (command.action() == Action.SIGNAL || command.action() == Action.MOVE_TIMER) {
      requireOwnEvent(EventType.valueOf(command.action().name()));
    }
  }

  private void cancel(Operator operator) {
    Timeline before = timeline.get().orElseThrow(() -> AdminException.unknown(command.tx()));
    if (before.course() == State.UNREADABLE) {
      throw refusal(" cannot be read: " + before.reason());
    }
    if (!before.canCancel()) {
      throw tooLate(!before.reason().isEmpty());
    }
    boolean isRollingBack = command.run(operator).direction() == Outcome.Direction.BACKWARD;

    // The reason is compared, because a replica of preview 11 stores the name nowhere else.
    String own = command.why() + AuditText.signature(command.by());
    String reason = timeline.get().map(Timeline::reason).orElse(isRollingBack ? own : "");
    if (!reason.endsWith(own)) {
      throw tooLate(isRollingBack || !reason.isEmpty());
    }
  }

  private void requireOwnEvent(EventType type) {
    List<TimelineEvent> events =
        timeline.get().map(Timeline::events).orElse(List.of()).stream()
            .filter(
                event ->
                    event.type() == type && command.branch().orElseThrow().equals(event.step()))
            .toList();

    // Without any event, the signal is stored, and its saga has yet to receive it.
    if (!events.isEmpty() && events.stream().noneMatch(this::isOwn)) {
      throw refusal(": an earlier request has done the same, so this one was not recorded");
    }
  }

  private boolean isOwn(TimelineEvent event) {
    return event.by().equals(command.by()) && event.detail().equals(command.why());
  }

  private AdminException tooLate(boolean isRollingBack) {
    return refusal(
        isRollingBack
            ? ": its rollback has already been decided"
            : " is past its point of no return");
  }

  private AdminException refusal(String ending) {
    return new AdminException(409, "transaction " + command.tx() + ending);
  }
}
