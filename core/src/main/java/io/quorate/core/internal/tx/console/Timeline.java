package io.quorate.core.internal.tx.console;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The graph and history of a transaction, as far as its records show them.
 *
 * <p>In TCC and two-phase commit, only the start, the end and resolutions have a timestamp. A
 * choice looks like a plain signal until it begins to wait, and stays so if its signal came
 * earlier; only its earliest timer is listed. A compensation appears once it has failed or
 * finished, and {@code onEnd} once the outcome is final. Failed attempts of a TCC try or a prepare
 * are not listed, nor are most of those of a confirm or cancel in a long outage, or of a saga step
 * on a file or Raft log. A transaction that wrote no record does not appear.
 *
 * @param version the version of the definition that it follows, after any migration
 * @param course {@code RUNNING}, {@code UNDOING}, {@code DONE}, {@code UNDONE} or {@code ABANDONED}
 * @param reason the reason for the rollback; otherwise empty
 * @param nodes its steps or branches, each after its prerequisites
 * @param events in the order of the log
 */
public record Timeline(
    int version,
    State course,
    String reason,
    boolean canCancel,
    List<Node> nodes,
    List<TimelineEvent> events) {

  /** The state of a step or of a whole transaction. */
  public enum State {
    IDLE,
    RUNNING,
    RETRYING,
    WAITING,
    CONFIRMING,
    SKIPPED,
    DONE,
    REFUSED,
    UNDOING,
    UNDONE,
    PARKED,
    CONFLICT,
    UNREADABLE,
    ABANDONED
  }

  /** An operator's action. The first four are resolutions, and have the same names. */
  public enum Action {
    RETRY,
    TAKE_AS_DONE,
    TAKE_AS_UNDONE,
    UNDO,
    SIGNAL,
    CANCEL,
    MOVE_TIMER,
    ABANDON
  }

  /**
   * The options of a choice.
   *
   * @param earliest the timer or signal that expires first; later timers cannot win and are not
   *     recorded
   * @param winner absent until an option has won
   */
  public record Options(List<String> signals, String earliest, @Nullable String winner) {}

  /**
   * A step or branch.
   *
   * @param kind its kind or role, as a key of the page's texts
   * @param after the names of its prerequisites
   * @param until the end of its wait or backoff
   * @param actions the actions to offer; the coordinator still validates each request
   * @param options present for a choice that has begun to wait
   */
  public record Node(
      String name,
      String kind,
      Set<String> after,
      State state,
      int attempts,
      String detail,
      @Nullable Instant until,
      List<Action> actions,
      @Nullable Options options) {}

  /** Returns the step that best explains why the transaction has not ended. */
  public Optional<Node> current() {
    return Stream.of(
            State.CONFLICT,
            State.PARKED,
            State.UNDOING,
            State.RETRYING,
            State.CONFIRMING,
            State.RUNNING,
            State.WAITING)
        .flatMap(state -> nodes.stream().filter(node -> node.state() == state))
        .findFirst();
  }

  /** Returns the state of the whole transaction. */
  public State state() {
    State step = current().map(Node::state).orElse(course);

    return course == State.RUNNING || step == State.PARKED || step == State.CONFLICT
        ? step
        : course;
  }
}
