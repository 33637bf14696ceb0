package io.quorate.core.tx.remote.http;

import io.quorate.core.internal.tx.admin.AdminException;
import io.quorate.core.internal.tx.admin.Command;
import io.quorate.core.internal.tx.console.Timeline;
import io.quorate.core.internal.tx.console.Timeline.Action;
import io.quorate.core.internal.tx.console.Timeline.State;
import io.quorate.core.internal.tx.protocol.AuditText;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.runtime.Operator;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Runs a command, and fails unless the log has it under the operator's name. A coordinator accepts
 * a late cancellation, and a repeated signal or time, without recording it. The timeline shows
 * that, even for a transaction whose definition only another coordinator has.
 *
 * @param timeline reads the transaction; empty if it is unknown, or has ended and been purged
 */
record ConsoleAudit(Command command, Supplier<Optional<Timeline>> timeline) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** Outlasts the longest {@code lazyFlushAfter}, which is a minute. */
  private static final int POLLS_MAX = 1_300;

  void run(Operator operator) {
    switch (command.action()) {
      case CANCEL -> cancel(operator, before());
      case SIGNAL, MOVE_TIMER -> addEvent(operator, before());
      default -> command.run(operator);
    }
  }

  private Timeline before() {
    return timeline.get().orElseThrow(() -> AdminException.unknown(command.tx()));
  }

  private Optional<Timeline> after() {
    try {
      return timeline.get();
    } catch (LogUnavailableException unavailable) {
      throw new IndeterminateException(
          "its result cannot be read: " + unavailable.getMessage(), unavailable);
    }
  }

  private void cancel(Operator operator, Timeline before) {
    if (before.course() == State.UNREADABLE) {
      throw refusal(" cannot be read: " + before.reason());
    }
    if (!before.canCancel()) {
      throw tooLate(!before.reason().isEmpty());
    }
    boolean isRollingBack = command.run(operator).direction() == Outcome.Direction.BACKWARD;

    String own = command.why() + AuditText.signature(command.by());
    String reason =
        isRollingBack ? awaitReason().orElse(own) : after().map(Timeline::reason).orElse("");
    if (!reason.endsWith(own)) {
      throw tooLate(!reason.isEmpty());
    }
  }

  /**
   * Waits for the record of a rollback. TCC and two-phase commit write it in the background, so
   * that they can release their branches while the log is down.
   */
  private Optional<String> awaitReason() {
    for (int poll = 0; poll < POLLS_MAX; poll++) {
      Optional<String> reason = after().map(Timeline::reason);
      if (reason.filter(String::isEmpty).isEmpty()) {
        return reason;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    throw new IndeterminateException(
        "transaction " + command.tx() + " is rolling back, but the log has not recorded it yet",
        new TimeoutException());
  }

  /** Counts events instead of looking one up, because a migration may rename its step. */
  private void addEvent(Operator operator, Timeline before) {
    command.run(operator);
    Optional<Timeline> after = after();
    if (after.isPresent()
        && countOwnEvents(after.get()) == countOwnEvents(before)
        && !awaitsStoredSignal(after.get())) {
      throw refusal(": the step already has this value or time, so the action was not recorded");
    }
  }

  private long countOwnEvents(Timeline of) {
    return of.events().stream()
        .filter(event -> event.by().equals(command.by()) && event.detail().equals(command.why()))
        .count();
  }

  /** Returns whether the signal is still on its way from the database to its saga. */
  private boolean awaitsStoredSignal(Timeline after) {
    return command.action() == Action.SIGNAL
        && after.nodes().stream()
            .filter(node -> command.branch().orElseThrow().equals(node.name()))
            .anyMatch(node -> node.actions().contains(Action.SIGNAL));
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
